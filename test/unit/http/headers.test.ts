import { expect, test } from 'vitest';
import { InvalidInputError } from '../../../src/core/errors.ts';
import { checkCallHeaders, checkNamespace, checkToken } from '../../../src/http/request/headers.ts';

test('checkToken returns a token of printable characters unchanged', () => {
  expect(checkToken('hvs.CAESIJ-_=')).toBe('hvs.CAESIJ-_=');
});

test.each([
  '',
  ' ',
  'a b',
  'hvs.CANARY\n',
  'hvs.CANARY\r\nX: y',
  '\u0000',
  'hvs.CANARYé',
  undefined,
  null,
  5,
  {},
])('checkToken rejects %j without echoing it', token => {
  expect(() => checkToken(token)).toThrow(InvalidInputError);
  expect(() => checkToken(token)).toThrow(
    /^token: (?:must be a non-empty string of printable characters|.*; remove it$)/,
  );
  expect(() => checkToken(token)).not.toThrow(/CANARY/);
});

test.each([
  ['team', 'team'],
  ['org/team/', 'org/team'],
  ['/org/team', 'org/team'],
  ['', ''],
  ['/', ''],
  ['v1.2', 'v1.2'],
])('the namespace %j is sent as %j', (namespace, sent) => {
  expect(checkNamespace(namespace)).toBe(sent);
});

test.each(['..', 'a/../b', 'a/.', 'a//b', undefined, null, 5])('checkNamespace rejects %j', namespace => {
  expect(() => checkNamespace(namespace)).toThrow(/^namespace: must be a path such as "team"/);
});

test.each([
  ['a\r\nX: y', 'contains a carriage return'],
  ['ü', 'must contain only ASCII characters'],
])('the namespace %j is rejected because it %s', (namespace, problem) => {
  expect(() => checkNamespace(namespace)).toThrow(`namespace: ${problem}`);
});

test('checkCallHeaders accepts valid headers', () => {
  expect(() => checkCallHeaders({ 'X-Vault-Wrap-TTL': '5m', 'X-Request-Id': 'a b' })).not.toThrow();
});

test.each([
  [{ 'X A': 'b' }, 'headers: has a name with characters that a header cannot contain'],
  [{ '': 'b' }, 'headers: has a name with characters that a header cannot contain'],
  [{ 'X:A': 'b' }, 'headers: has a name with characters that a header cannot contain'],
  [{ 'X\r\nY': 'b' }, 'headers: has a name with characters that a header cannot contain'],
  [
    { 'X-A': 'CANARY\r\nX-Vault-Token: c' },
    'headers.X-A: has a value with characters that a header cannot contain',
  ],
  [{ 'X-A': 'CANARY\0' }, 'headers.X-A: has a value with characters that a header cannot contain'],
  [{ 'X-A': 5 }, 'headers.X-A: must be a string'],
  [{ 'X-A': undefined }, 'headers.X-A: must be a string'],
  [{ 'x-vault-token': 'CANARY' }, 'headers.x-vault-token: cannot be set here; pass the token to withToken'],
  [{ Authorization: 'Bearer CANARY' }, 'headers.Authorization: cannot be set here'],
  [{ 'X-Vault-Namespace': 'a' }, 'headers.X-Vault-Namespace: cannot be set here'],
  [{ Host: 'evil' }, 'headers.Host: cannot be set here'],
  [{ 'Content-Length': '0' }, 'headers.Content-Length: cannot be set here'],
  [{ 'Transfer-Encoding': 'chunked' }, 'headers.Transfer-Encoding: cannot be set here'],
])('checkCallHeaders rejects %j without echoing the value', (headers, message) => {
  expect(() => checkCallHeaders(headers as never)).toThrow(message);
  expect(() => checkCallHeaders(headers as never)).not.toThrow(/CANARY/);
});
