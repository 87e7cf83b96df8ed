import { inspect } from 'node:util';
import { describe, expect, test } from 'vitest';
import { VaultError } from '../../../src/core/errors.ts';
import { errorFromResponse } from '../../../src/http/errors/error-from-response.ts';

function errorOf(status: number, ...errors: string[]) {
  return errorFromResponse({
    status,
    errors,
    warnings: ['w'],
    route: 'GET /sys/leader',
    node: 'http://node1:8200',
    requestId: 'id',
    attempts: 2,
  });
}

describe('errorFromResponse classifies by status and message', () => {
  test.each([
    [503, 'Vault is sealed', 'SealedError', 'SEALED', false],
    [500, 'core is sealed', 'SealedError', 'SEALED', false],
    [503, 'namespace is sealed', 'SealedError', 'NAMESPACE_SEALED', false],
    [503, undefined, 'NoActiveNodeError', 'NO_ACTIVE_NODE', true],
    [
      500,
      'local node not active but active cluster node not found',
      'NoActiveNodeError',
      'NO_ACTIVE_NODE',
      true,
    ],
    [500, 'no active Vault instance found', 'NoActiveNodeError', 'NO_ACTIVE_NODE', true],
    [500, 'node is not active', 'NoActiveNodeError', 'NO_ACTIVE_NODE', true],
    [500, 'leadership lost while committing log', 'NoActiveNodeError', 'NO_ACTIVE_NODE', true],
    [500, 'node is not the leader', 'NoActiveNodeError', 'NO_ACTIVE_NODE', true],
    [472, undefined, 'NoActiveNodeError', 'NO_ACTIVE_NODE', true],
    [473, undefined, 'NoActiveNodeError', 'NO_ACTIVE_NODE', true],
    [400, 'Vault is not initialized', 'InvalidRequestError', 'NOT_INITIALIZED', false],
    [400, 'Vault is already initialized', 'InvalidRequestError', 'ALREADY_INITIALIZED', false],
    [404, 'unsupported path', 'UnsupportedByServerError', 'UNSUPPORTED_BY_SERVER', false],
    [405, undefined, 'UnsupportedByServerError', 'UNSUPPORTED_BY_SERVER', false],
    [405, 'unsupported operation', 'UnsupportedByServerError', 'UNSUPPORTED_BY_SERVER', false],
    [404, "no handler for route 'x'", 'UnsupportedByServerError', 'UNSUPPORTED_BY_SERVER', false],
    [400, 'invalid role or secret ID', 'InvalidRequestError', 'CREDENTIALS_REJECTED', false],
    [400, 'invalid username or password', 'InvalidRequestError', 'CREDENTIALS_REJECTED', false],
    [
      400,
      'wrapping token is not valid or does not exist',
      'InvalidRequestError',
      'WRAPPING_TOKEN_INVALID',
      false,
    ],
    [
      400,
      'check-and-set parameter did not match the current version',
      'InvalidRequestError',
      'CHECK_AND_SET_FAILED',
      false,
    ],
    [400, 'error parsing check-and-set parameter', 'InvalidRequestError', 'INVALID_REQUEST', false],
    [400, 'anything else', 'InvalidRequestError', 'INVALID_REQUEST', false],
    [403, 'permission denied', 'PermissionDeniedError', 'PERMISSION_DENIED', false],
    [404, undefined, 'NotFoundError', 'NOT_FOUND', false],
    [412, 'required index state not present', 'RateLimitedError', 'STALE_INDEX', true],
    [413, 'request body too large', 'InvalidRequestError', 'PAYLOAD_TOO_LARGE', false],
    [429, 'rate limit quota exceeded', 'RateLimitedError', 'RATE_LIMITED', true],
    [429, undefined, 'RateLimitedError', 'RATE_LIMITED', true],
    [500, 'boom', 'ServerError', 'SERVER_ERROR', true],
    [501, undefined, 'ServerError', 'SERVER_ERROR', false],
    [502, undefined, 'ServerError', 'SERVER_ERROR', true],
    [418, undefined, 'InvalidRequestError', 'INVALID_REQUEST', false],
  ])('%i "%s" becomes a %s with the code %s, retryable: %s', (status, message, name, code, retryable) => {
    const error = message === undefined ? errorOf(status) : errorOf(status, message);
    expect(error).toBeInstanceOf(VaultError);
    expect(error).toMatchObject({ name, code, retryable, status });
  });
});

test.each([
  [500, 'failed to write: put failed due to value being too large; got 1200103 bytes, max: 1048576 bytes'],
  [500, 'put failed due to value being too large; got 156 bytes, max 1048576 bytes'],
  [500, 'put failed due to value being too large, max value size for key logical/1/big is 1048576, got 2'],
  [400, 'failed to persist policy: put failed due to value being too large; got 1200299 bytes'],
  [500, 'JSON string value exceeds allowed length'],
  [500, 'JSON object exceeds allowed entry count'],
  [500, 'JSON array exceeds allowed element count'],
  [500, 'JSON input exceeds allowed nesting depth'],
  [400, 'refused JSON input due to high complexity: exceeded maximum number of strings'],
  [413, 'http: request body too large'],
])('the response %i "%s" becomes a PAYLOAD_TOO_LARGE error that is not retryable', (status, message) => {
  expect(errorOf(status, message)).toMatchObject({
    name: 'InvalidRequestError',
    code: 'PAYLOAD_TOO_LARGE',
    retryable: false,
  });
});

test('errorFromResponse sets unsent only if the server rejected the request before processing it', () => {
  const unsent = (status: number, ...message: string[]) => errorOf(status, ...message).unsent;
  expect(unsent(429)).toBe(true);
  expect(unsent(412)).toBe(true);
  expect(unsent(500, 'active cluster node not found')).toBe(true);
  expect(unsent(500, 'leadership lost while committing log')).toBe(false);
  expect(unsent(500, 'node is not active')).toBe(false);
  expect(unsent(503)).toBe(false);
  expect(unsent(500, 'boom')).toBe(false);
});

test("the message of errorFromResponse has the route, the server's errors and a hint", () => {
  expect(errorOf(503, 'Vault is sealed').message).toBe(
    'GET /sys/leader: 503 Vault is sealed (unseal this node, or use another)',
  );
  expect(errorOf(400).message).toBe('GET /sys/leader: 400 w'); // some reasons come as a warning
  expect(errorOf(400, 'a', 'b').message).toBe('GET /sys/leader: 400 a; b');
});

test('errorFromResponse joins a multi-line server error into one line', () => {
  expect(errorOf(403, '2 errors occurred:\n\t* permission denied\n\t* bad token\n\n').message).toBe(
    'GET /sys/leader: 403 permission denied; bad token (the token needs "read" on this path, or it has expired)',
  );
});

test('the JSON of a response error has exactly its public fields, and inspect shows its code', () => {
  const error = errorOf(403, 'permission denied');
  expect(JSON.parse(JSON.stringify(error))).toEqual({
    name: 'PermissionDeniedError',
    code: 'PERMISSION_DENIED',
    message:
      'GET /sys/leader: 403 permission denied (the token is probably expired, revoked or not valid here; log in again. A valid token needs "read" on this path)',
    retryable: false,
    status: 403,
    errors: ['permission denied'],
    warnings: ['w'],
    route: 'GET /sys/leader',
    node: 'http://node1:8200',
    requestId: 'id',
    attempts: 2,
  });
  expect(inspect(error)).toContain("code: 'PERMISSION_DENIED'");
});

test("errorFromResponse picks the right error code even if redaction removed a word of the server's message", () => {
  const fields = {
    route: 'POST /auth/{+approle}/login',
    node: 'http://127.0.0.1:8200',
    attempts: 1,
    status: 400,
    errors: ['invalid [not shown] or secret ID'],
    warnings: [],
    requestId: undefined,
    retryAfterMs: undefined,
  };
  const error = errorFromResponse(fields, ['invalid role or secret ID']);
  expect(error.code).toBe('CREDENTIALS_REJECTED');
  expect(error.message).toContain('invalid [not shown] or secret ID');
});

test.each([
  ['one long text', ['x'.repeat(6_000_000)]],
  ['many texts', Array<string>(100_000).fill('too many')],
  ['a long run of spaces', [`a${' '.repeat(6_000_000)}b`]],
])("a server's error with %s is shortened in the message, which keeps its advice", (_, errors) => {
  const fields = { status: 503, warnings: [], route: 'GET /a', node: 'n', requestId: undefined, attempts: 1 };
  const { message } = errorFromResponse({ ...fields, errors: [...errors, 'Vault is sealed'] });
  expect(message.length).toBeLessThan(4300);
  expect(message).toMatch(/….*Vault is sealed \(unseal this node/);
});
