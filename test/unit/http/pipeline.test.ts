import { inspect } from 'node:util';
import { describe, expect, test, vi } from 'vitest';
import type { PipelineOptions } from '../../../src/http/context.ts';
import { Pipeline } from '../../../src/http/pipeline.ts';
import type { Call, HttpEvent } from '../../../src/http/request/call.ts';
import { TransportTimeout } from '../../../src/http/transport.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, type Step, scriptedTransport } from './scripted-transport.ts';

const one = 'http://node1:8200';
const two = 'http://node2:8200';
const three = 'http://node3:8200';
const circular: Record<string, unknown> = {};
circular['self'] = circular;
const ok = { body: { data: { a: 1 } } };
const sealed = { status: 503, body: { errors: ['Vault is sealed'] } };
const noLeader = {
  status: 500,
  body: { errors: ['local node not active but active cluster node not found'] },
};
const defaultRetry = { attempts: 4, baseDelayMs: 250, maxDelayMs: 5000 };
const refused = networkError('ECONNREFUSED', 'connect');
const reset = networkError('ECONNRESET');

function open(steps: readonly Step[], options: Partial<PipelineOptions> = {}) {
  const transport = scriptedTransport(...steps);
  const clock = manualClock();
  const events: HttpEvent[] = [];
  const pipeline = new Pipeline({
    transport,
    origins: [one],
    timeoutMs: 60_000,
    retry: defaultRetry,
    clock,
    random: () => 0.5,
    onEvent: event => events.push(event),
    ...options,
  });
  const send = (call: Partial<Call> = {}) => pipeline.send({ route: 'GET /sys/leader', ...call });
  return {
    send,
    clock,
    events,
    sent: transport.sent,
    nodes: () => transport.sent.map(request => request.origin),
  };
}

function fixed(token: string) {
  return { current: () => token };
}

describe('a request', () => {
  test('carries method, path, token, namespace and JSON', async () => {
    const { send, sent } = open([ok]);
    await send({
      route: 'POST /auth/{+approle}/role/{role}',
      params: { approle: 'approle', role: 'ci' },
      body: { token_ttl: '1h', period: 9007199254740993n },
      namespace: 'team',
      authority: fixed('hvs.token'),
      headers: { 'X-Vault-Wrap-TTL': '5m' },
      timeoutMs: 1000,
    });
    expect(sent.slice(-1)).toEqual([
      {
        method: 'POST',
        origin: one,
        path: '/v1/auth/approle/role/ci',
        headers: {
          'X-Vault-Request': 'true',
          'X-Vault-Namespace': 'team',
          'X-Vault-Token': 'hvs.token',
          'X-Vault-Wrap-TTL': '5m',
          'Content-Type': 'application/json',
        },
        body: '{"token_ttl":"1h","period":9007199254740993}',
        signal: undefined,
        streams: false,
        timeoutMs: 1000,
        maxTextBytes: 64 * 2 ** 20,
        totalTimeoutMs: 5000,
      },
    ]);
  });

  test('sends PATCH as a merge patch, and bytes unchanged', async () => {
    const { send, sent } = open([ok]);
    await send({ route: 'PATCH /x', body: { a: null } });
    await send({ route: 'POST /x', rawBody: Uint8Array.of(1, 2) });
    expect(sent[0]?.headers['Content-Type']).toBe('application/merge-patch+json');
    expect(sent[1]).toMatchObject({
      headers: { 'Content-Type': 'application/octet-stream', 'Content-Length': '2' },
      body: Uint8Array.of(1, 2),
    });
  });

  test.each([
    [{ route: 'GET /sys/../x' }, 'route: must be'],
    [{ route: 'GET /x/{+path}', params: { path: 'a/../b' } }, 'path: has a "." or ".." segment'],
    [{ body: 'text' }, 'body: must be an object'],
    [{ body: null }, 'body: must be an object'],
    [{ body: circular }, 'body: cannot be written as JSON'],
    [{ rawBody: () => 'text' }, 'body: must be bytes, or a function'],
    [{ headers: { 'X-Vault-Token': 'a' } }, 'headers.X-Vault-Token: cannot be set here'],
    [{ timeoutMs: Number.NaN }, 'timeoutMs: must be a number of milliseconds above 0'],
    [{ timeoutMs: 0 }, 'timeoutMs: must be a number'],
    [{ timeoutMs: '5' }, 'timeoutMs: must be a number'],
    [{ namespace: 'a\r\nX: b' }, 'namespace: contains a carriage return'],
    [{ namespace: 'team/../other' }, 'namespace: must be a path'],
    [{ authority: fixed('a\r\nX: b') }, 'token: contains a carriage return'],
    [{ authority: fixed('') }, 'token: must be a non-empty string'],
  ] as [object, string][])('with the invalid options %j is not sent (%#)', async (call, message) => {
    const { send, sent } = open([ok]);
    await expect(send(call as Partial<Call>)).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      message: expect.stringContaining(message),
    });
    expect(sent).toEqual([]);
  });
});

describe('a response', () => {
  test('is decoded without rounding 64-bit integers', async () => {
    const { send } = open([
      { body: '{"index":18446744073709551615}', headers: { 'content-type': 'application/json', 'x-a': 'b' } },
    ]);
    const reply = await send();
    expect(reply).toMatchObject({ status: 200, node: one, body: { index: 18446744073709551615n } });
    expect(reply.header('x-a')).toBe('b');
  });

  test('without a body is undefined', async () => {
    const { send } = open([{ status: 204 }]);
    expect((await send()).body).toBeUndefined();
  });

  test("is a stream with expect: 'stream', but a 403 still throws PERMISSION_DENIED", async () => {
    const { send } = open([{ body: 'bytes' }, { status: 403, body: { errors: ['permission denied'] } }]);
    const reply = await send({ expect: 'stream' });
    expect(await new Response(reply.stream).text()).toBe('bytes');
    await expect(send({ expect: 'stream' })).rejects.toMatchObject({
      code: 'PERMISSION_DENIED',
      message: expect.stringContaining('GET /sys/leader: 403 permission denied (no token was sent;'),
    });
  });

  test.each([
    [
      { body: '<html>login</html>', headers: { 'content-type': 'text/html; charset=utf-8' } },
      'responded with status 200 and text/html',
    ],
    [
      { body: 'hello' },
      "responded with status 200 and an untyped body, which is not Vault's JSON; is there a proxy",
    ],
    [
      { body: '{"data":{"a":', headers: { 'content-type': 'application/json' } },
      'responded with status 200 and incomplete JSON',
    ],
    [
      { body: '5', headers: { 'content-type': 'application/json' } },
      'incomplete JSON, or JSON that is not an object',
    ],
    [
      { status: 403, body: '<html>', headers: { 'content-type': 'text/html' } },
      'responded with status 403 and text/html',
    ],
    [
      { status: 404, body: 'not here', headers: { 'content-type': 'text/plain' } },
      'responded with status 404 and text/plain',
    ],
    [
      { status: 400, body: 'Client sent an HTTP request to an HTTPS server.\n' },
      'its address must begin with https://',
    ],
    [{ status: 304 }, 'responded with status 304, which Vault never sends'],
    [{ status: 303, headers: { location: '/ui' } }, 'responded with status 303'],
    [{ status: 0 }, 'responded with status 0'],
  ])('that is not from Vault throws PROTOCOL: %j', async (response, message) => {
    const { send, sent, events } = open([response]);
    await expect(send()).rejects.toMatchObject({
      code: 'PROTOCOL',
      retryable: false,
      message: expect.stringContaining(`GET /sys/leader: ${one} `),
    });
    await expect(send()).rejects.toThrow(message);
    expect(sent).toHaveLength(2);
    expect(events[0]).toMatchObject({ type: 'failure', code: 'PROTOCOL', node: one });
  });

  test.each([
    [502, 'SERVER_ERROR'],
    [503, 'NO_ACTIVE_NODE'],
    [504, 'SERVER_ERROR'],
    [429, 'RATE_LIMITED'],
    [413, 'PAYLOAD_TOO_LARGE'],
  ])("with a proxy's %i page is classified by its status: %s", async (status, code) => {
    const page = { status, body: '<html>bad gateway</html>', headers: { 'content-type': 'text/html' } };
    const { send } = open([page], { retry: { ...defaultRetry, attempts: 1 } });
    await expect(send()).rejects.toMatchObject({ code, status });
  });

  test('without a required field throws PROTOCOL', async () => {
    for (const body of [{}, { data: null }, { data: {} }, { data: 'x' }, [], { data: { keys: null } }]) {
      const { send } = open([{ body }]);
      await expect(send({ needs: ['data.keys'] })).rejects.toMatchObject({
        code: 'PROTOCOL',
        message: `GET /sys/leader: ${one} responded without "data.keys"; is there another service at this address?`,
      });
    }
    const { send } = open([{ status: 204 }, { body: { data: { keys: [] } } }]);
    await expect(send({ needs: ['data.keys'] })).rejects.toMatchObject({ code: 'PROTOCOL' });
    await expect(send({ needs: ['data.keys'] })).resolves.toMatchObject({ status: 200 });
  });

  test.each([
    ['data', 'INVALID_INPUT', 0],
    ['data.keys', 'INVALID_INPUT', 0],
    ['auth.client_token', 'INVALID_INPUT', 0],
    ['database', 'PROTOCOL', 1],
    ['wrap_info.token', 'PROTOCOL', 1],
  ])(
    'cannot supply the required field "%s" to a call with wrapTtl, which throws %s (requests sent: %i)',
    async (field, code, requests) => {
      const { send, sent } = open([{ body: {} }]);
      await expect(send({ needs: [field], wrapTtl: '5m' })).rejects.toMatchObject({ code });
      expect(sent).toHaveLength(requests);
    },
  );
});

describe('a redirect', () => {
  const to = (location: string, status = 307) => ({ status, headers: { location } });

  test.each([307, 308, 301, 302])('%i inside the cluster keeps method, body and token', async status => {
    const { send, sent, events } = open([to(`${two}/v1/sys/leader`, status), ok], { origins: [one, two] });
    await send({ route: 'PUT /sys/leader', body: { a: 1 }, authority: fixed('hvs.token') });
    expect(sent[1]).toEqual({ ...sent[0], origin: two });
    expect(events.map(event => event.type)).toEqual(['redirect', 'response']);
  });

  test('reopens a streamed body for each hop', async () => {
    const opened = vi.fn(async function* () {
      yield Uint8Array.of(1);
    });
    const { send, sent } = open([to(`${two}/v1/x`), ok], { origins: [one, two] });
    await send({ route: 'POST /x', rawBody: opened });
    expect(opened).toHaveBeenCalledTimes(2);
    expect(sent[0]?.body).not.toBe(sent[1]?.body);
  });

  test('to a relative URL stays on the node', async () => {
    const { send, sent } = open([to('/v1/other?list=true'), ok]);
    await send();
    expect(sent[1]).toMatchObject({ origin: one, path: '/v1/other?list=true' });
  });

  test.each([
    ['https://evil.example/v1/sys/leader', 'redirects to https://evil.example, which is not among the nodes'],
    ['//evil.example/v1/x', 'redirects to http://evil.example'],
    ['http://node1:8201/v1/x', 'redirects to http://node1:8201'],
    ['http://node1:8200@evil.example/', 'outside the API, at http://evil.example'],
    ['file:///etc/passwd', 'redirects to a page outside the API'],
    ['http://[', 'redirects to an invalid URL'],
    ['', 'without a Location'],
  ])('to %j throws REDIRECT_REFUSED, and nothing is sent there', async (location, message) => {
    const { send, sent, events } = open([to(location)]);
    const error = await send({ authority: fixed('hvs.CANARY') }).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ name: 'RedirectRefusedError', code: 'REDIRECT_REFUSED' });
    expect(String(error)).toContain(message);
    expect(new Set(sent.map(({ origin }) => origin))).toEqual(new Set([one]));
    expect(events.at(-1)).toMatchObject({ type: 'failure', code: 'REDIRECT_REFUSED' });
  });

  test('without a Location is rejected', async () => {
    const { send } = open([{ status: 307 }]);
    await expect(send()).rejects.toThrow('redirects without a Location');
  });

  test('from https to http is rejected, even to a node of the cluster', async () => {
    const secure = 'https://node1:8200';
    const { send, sent } = open([to(`${two}/v1/sys/leader`), ok], { origins: [secure, two] });
    await expect(send({ origins: [secure], repeat: 'never' })).rejects.toThrow(
      'a redirect from https to http://node2:8200 was not followed',
    );
    expect(sent).toHaveLength(1);
  });

  test('is followed at most three times in a row', async () => {
    const { send, sent } = open([to(`${one}/v1/sys/leader`)]);
    await expect(send()).rejects.toMatchObject({
      code: 'REDIRECT_REFUSED',
      message: 'GET /sys/leader: more than 3 redirects in a row',
    });
    expect(sent).toHaveLength(4);
  });

  test('to a dead leader counts as NO_ACTIVE_NODE, and fails over to the next node', async () => {
    const script = (request: { origin: string }) =>
      request.origin === three ? ok : request.origin === two ? refused : to(`${two}/v1/sys/leader`);
    const { send, nodes, events } = open([script], { origins: [one, two, three] });
    await send({ repeat: 'unsent' });
    expect(nodes()).toEqual([one, two, two, three]);
    expect(events[1]).toMatchObject({ type: 'failure', code: 'NO_ACTIVE_NODE', node: two });
  });

  test('from a unix socket to localhost stays on the socket', async () => {
    const socket = 'unix:///run/bao.sock';
    const { send, nodes } = open([to('http://localhost/v1/x'), ok], { origins: [socket] });
    await send();
    expect(nodes()).toEqual([socket, socket]);
  });
});

describe('retries', () => {
  test('use exponential backoff with jitter, and stop after the fourth attempt', async () => {
    const { send, clock, sent, events } = open([reset]);
    await expect(send()).rejects.toMatchObject({ code: 'NETWORK', attempts: 4 });
    expect(sent).toHaveLength(4);
    expect(clock.delays).toEqual([125, 250, 500]);
    expect(events.map(event => event.type)).toEqual([
      'failure',
      'retry',
      'failure',
      'retry',
      'failure',
      'retry',
      'failure',
    ]);
  });

  test.each([
    ['safe', reset, 4],
    ['safe', refused, 4],
    ['safe', new TransportTimeout(5), 4],
    ['unsent', reset, 1],
    ['unsent', new TransportTimeout(5), 1],
    ['unsent', new TransportTimeout(5, true), 4],
    ['unsent', refused, 4],
    ['unsent', networkError('ENOENT', 'connect'), 4],
    ['unsent', networkError('EHOSTUNREACH'), 1],
    ['unsent', networkError('EHOSTUNREACH', 'connect'), 4],
    ['never', reset, 1],
    ['never', refused, 1],
    ['never', new TransportTimeout(5, true), 1],
  ] as const)("with repeat: '%s', the failure %s leads to %i attempts", async (repeat, failure, times) => {
    const { send, sent } = open([failure]);
    await expect(send({ repeat })).rejects.toMatchObject({ retryable: true });
    expect(sent).toHaveLength(times);
  });

  test.each([
    ['safe', { status: 500, body: { errors: ['boom'] } }, 4],
    ['safe', { status: 501 }, 1],
    ['safe', noLeader, 4],
    ['safe', { status: 412, body: { errors: ['required index state not present'] } }, 4],
    ['safe', { status: 429, body: { errors: ['rate limit quota exceeded'] } }, 4],
    ['safe', { status: 400, body: { errors: ['bad'] } }, 1],
    ['safe', { status: 403, body: { errors: ['permission denied'] } }, 1],
    ['safe', sealed, 1],
    ['unsent', { status: 500, body: { errors: ['boom'] } }, 1],
    ['unsent', { status: 502 }, 1],
    ['unsent', noLeader, 4],
    ['unsent', { status: 429, body: { errors: ['rate limit quota exceeded'] } }, 4],
    ['never', noLeader, 1],
    ['never', { status: 429, body: { errors: ['rate limit quota exceeded'] } }, 1],
  ] as const)("with repeat: '%s', a response %j causes %i attempts", async (repeat, response, times) => {
    const { send, sent } = open([response]);
    await expect(send({ repeat })).rejects.toThrow();
    expect(sent).toHaveLength(times);
  });

  test('follow a connection reset for GET and LIST, but not for POST, PUT or DELETE, unless "repeat" is set', async () => {
    for (const [route, times] of [
      ['GET /x', 4],
      ['LIST /x', 4],
      ['POST /x', 1],
      ['PUT /x', 1],
      ['DELETE /x', 1],
    ]) {
      const { send, sent } = open([reset]);
      await expect(send({ route: route as string })).rejects.toThrow();
      expect(sent.filter(({ path }) => path.startsWith('/v1/x'))).toHaveLength(times as number);
    }
  });

  test('wait for Retry-After in seconds, up to maxDelayMs', async () => {
    const busy = (retryAfter: string) => ({ status: 429, headers: { 'retry-after': retryAfter } });
    const { send, clock } = open([busy('2'), busy('3600'), ok]);
    await send();
    expect(clock.delays).toEqual([2000, 5000]);
  });

  test('wait until a Retry-After date', async () => {
    const busy = { status: 503, headers: { 'retry-after': 'Thu, 01 Jan 1970 00:00:03 GMT' } };
    const { send, clock } = open([busy, busy, ok]);
    await send();
    expect(clock.delays).toEqual([3000, 250]);
  });

  test('are disabled when attempts is 1', async () => {
    const { send, sent } = open([reset], { retry: { ...defaultRetry, attempts: 1 } });
    await expect(send()).rejects.toMatchObject({ attempts: 1 });
    expect(sent).toHaveLength(1);
  });

  test('fetch the token again, because it may have been replaced', async () => {
    let count = 0;
    const { send, sent } = open([reset, ok]);
    await send({ authority: { current: () => `token-${++count}` } });
    expect(sent.map(request => request.headers['X-Vault-Token'])).toEqual(['token-1', 'token-2']);
  });
});

describe('failover', () => {
  test('is immediate if a node is unreachable, and later requests stay at the new node', async () => {
    const script = (request: { origin: string }) => (request.origin === one ? refused : ok);
    const { send, clock, nodes } = open([script], { origins: [one, two, three] });
    expect((await send({ repeat: 'unsent' })).node).toBe(two);
    expect((await send()).node).toBe(two);
    expect(nodes()).toEqual([one, two, two]);
    expect(clock.delays).toEqual([]);
  });

  test('is immediate if a node is sealed, and throws SEALED if all nodes are', async () => {
    const { send, nodes } = open([sealed, sealed, ok], { origins: [one, two, three] });
    expect((await send({ repeat: 'unsent' })).node).toBe(three);
    expect(nodes()).toEqual([one, two, three]);
    const all = open([sealed], { origins: [one, two, three] });
    await expect(all.send()).rejects.toMatchObject({ code: 'SEALED', name: 'SealedError' });
    expect(all.nodes()).toEqual([one, two, three]);
  });

  test("does not happen with repeat: 'never'", async () => {
    for (const failure of [refused, sealed]) {
      const { send, sent } = open([failure], { origins: [one, two] });
      await expect(send({ repeat: 'never' })).rejects.toThrow();
      expect(sent).toHaveLength(1);
    }
  });

  test('does not happen if the node sealed during a write, which may have been applied', async () => {
    const broken = { status: 500, body: { errors: ['core is sealed'] } };
    const { send, sent } = open([broken], { origins: [one, two] });
    await expect(send({ repeat: 'unsent' })).rejects.toMatchObject({ code: 'SEALED' });
    expect(sent).toHaveLength(1);
  });

  test('does not return to an earlier node when a slow request to that node fails late', async () => {
    let release = () => {};
    const gate = new Promise<void>(resolve => {
      release = resolve;
    });
    let calls = 0;
    const script = async (request: { origin: string }) => {
      if (calls++ === 0) await gate;
      return request.origin === three ? ok : refused;
    };
    const { send, nodes } = open([script], { origins: [one, two, three] });
    const slow = send();
    await send();
    release();
    await slow;
    expect(nodes()).toEqual([one, one, two, three, three]);
  });

  test('happens only after a backoff delay if the first node reports that there is no leader', async () => {
    const { send, clock, nodes } = open([noLeader, ok], { origins: [one, two] });
    await send();
    expect(nodes()).toEqual([one, two]);
    expect(clock.delays).toEqual([125]);
  });

  test('moves 100 requests that fail together to the same next node', async () => {
    let release = () => {};
    const gate = new Promise<void>(resolve => {
      release = resolve;
    });
    const script = async (request: { origin: string }) => {
      if (request.origin !== one) return ok;
      await gate;
      return refused;
    };
    const { send, nodes } = open([script], { origins: [one, two, three] });
    const all = Promise.all(Array.from({ length: 100 }, () => send()));
    release();
    await all;
    expect(nodes().filter(node => node === one)).toHaveLength(100);
    expect(nodes().filter(node => node === two)).toHaveLength(100);
    expect(nodes()).not.toContain(three);
  });

  test('does not happen if the call is pinned to one node with the origins option', async () => {
    const { send, nodes } = open([refused], { origins: [one, two] });
    await expect(send({ origins: [two] })).rejects.toMatchObject({ code: 'NETWORK', node: two });
    expect(new Set(nodes())).toEqual(new Set([two]));
  });

  test('is not triggered by a request that the caller aborts', async () => {
    const controller = new AbortController();
    const script = () => {
      controller.abort();
      return new DOMException('aborted', 'AbortError');
    };
    const { send } = open([script, ok], { origins: [one, two] });
    await expect(send({ signal: controller.signal })).rejects.toMatchObject({ code: 'ABORTED' });
    expect((await send()).node).toBe(one);
    expect((await send()).node).toBe(one);
  });
});

describe('aborting a request', () => {
  test('before it is sent throws ABORTED with unsent: true', async () => {
    const { send, sent } = open([ok]);
    const reason = new Error('shutdown');
    await expect(send({ signal: AbortSignal.abort(reason) })).rejects.toMatchObject({
      code: 'ABORTED',
      unsent: true,
      cause: reason,
      message: 'GET /sys/leader: aborted by the caller before it was sent',
    });
    expect(sent).toEqual([]);
  });

  test.each([
    ['PUT /sys/step-down', `aborted by the caller while waiting for ${one}; the server may still apply it`],
    ['GET /sys/leader', `aborted by the caller while waiting for ${one}`],
  ])('while %s is in flight throws ABORTED with "%s"', async (route, message) => {
    const controller = new AbortController();
    const { send } = open([
      () => {
        controller.abort();
        return reset;
      },
    ]);
    await expect(send({ route, signal: controller.signal })).rejects.toMatchObject({
      code: 'ABORTED',
      unsent: false,
      retryable: false,
      message: `${route}: ${message}`,
    });
  });

  test('during the backoff cancels the retry', async () => {
    const controller = new AbortController();
    const clock = { ...manualClock(), schedule: () => () => {} };
    const { send, sent } = open([reset], {
      clock,
      onEvent: event => event.type === 'retry' && setTimeout(() => controller.abort()),
    });
    await expect(send({ signal: controller.signal })).rejects.toMatchObject({ code: 'ABORTED' });
    expect(sent).toHaveLength(1);
  });

  test('after the response has no effect', async () => {
    const controller = new AbortController();
    const { send } = open([ok]);
    const reply = await send({ signal: controller.signal });
    controller.abort();
    expect(reply.body).toEqual(ok.body);
  });
});

describe('the token provider (TokenAuthority) of a client', () => {
  const denied = { status: 403, body: { errors: ['permission denied'] } };

  function renewing(hasNewToken: boolean) {
    let token = 'old';
    const deniedTokens: string[] = [];
    return {
      deniedTokens,
      current: () => token,
      refused: async (used: string) => {
        deniedTokens.push(used);
        token = 'new';
        return hasNewToken;
      },
    };
  }

  test('is notified once of a denied token, and the request is retried with its new token', async () => {
    const authority = renewing(true);
    const { send, sent } = open([denied, ok]);
    await send({ authority, repeat: 'never' });
    expect(sent.map(request => request.headers['X-Vault-Token'])).toEqual(['old', 'new']);
    expect(authority.deniedTokens).toEqual(['old']);
  });

  test('is not notified again if the new token is denied too', async () => {
    const authority = renewing(true);
    const { send, sent } = open([denied]);
    await expect(send({ authority })).rejects.toMatchObject({ code: 'PERMISSION_DENIED', attempts: 2 });
    expect(sent).toHaveLength(2);
    expect(authority.deniedTokens).toEqual(['old']);
  });

  test('that has no new token lets the request fail with PERMISSION_DENIED', async () => {
    const { send, sent } = open([denied]);
    await expect(send({ authority: renewing(false) })).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(sent).toHaveLength(1);
  });

  test('does not use up a retry attempt by replacing the token', async () => {
    const { send, sent } = open([denied, reset, reset, reset, ok]);
    await send({ authority: renewing(true) });
    expect(sent).toHaveLength(5);
  });

  test('has its settled() hook called with the token of every finished attempt, whatever the outcome', async () => {
    const settled: string[] = [];
    const authority = { ...renewing(true), settled: (token: string) => settled.push(token) };
    await open([denied, reset, ok]).send({ authority });
    expect(settled).toEqual(['old', 'new', 'new']);
  });

  test('that has no token lets the request go without X-Vault-Token', async () => {
    const { send, sent } = open([denied]);
    await expect(send({ authority: { current: () => undefined } })).rejects.toThrow('403 permission denied');
    expect(sent[0]?.headers).not.toHaveProperty('X-Vault-Token');
  });
});

describe('an onEvent listener', () => {
  const raise = () => {
    throw new Error('observer');
  };

  test.each([
    ['throws', () => raise()],
    ['rejects', async () => raise()], // An unhandled rejection would end the process.
  ])('that %s changes neither the response nor the error', async (_, onEvent) => {
    expect((await open([ok], { onEvent }).send()).body).toEqual(ok.body);
    await expect(open([sealed], { onEvent }).send()).rejects.toMatchObject({ code: 'SEALED' });
  });

  test('receives routes, nodes, statuses and times, but no path, token or body', async () => {
    const { send, events, clock } = open([
      { body: {} }, // The health response for the namespace check.
      reset,
      { body: { warnings: ['old'], data: { password: 'CANARY-body' } } },
    ]);
    await send({
      route: 'GET /{+kv2}/data/{+path}',
      params: { kv2: 'secret', path: 'CANARY-path' },
      authority: fixed('hvs.CANARY-token'),
      namespace: 'CANARY-namespace',
    });
    expect(clock.delays).toEqual([125]);
    const shared = { route: 'GET /{+kv2}/data/{+path}', node: one, durationMs: 0 };
    expect(events).toEqual([
      { type: 'failure', ...shared, at: new Date(0), attempt: 1, code: 'NETWORK' },
      { type: 'retry', route: shared.route, at: new Date(0), attempt: 1, delayMs: 125, code: 'NETWORK' },
      { type: 'response', ...shared, at: new Date(125), attempt: 2, status: 200, warnings: ['old'] },
    ]);
  });
});

describe('errors and events contain no secret', () => {
  const canaries = {
    token: 'hvs.CANARYtoken',
    key: 'CANARYsharesharesharesharesharesharesharesh',
    secret_id: 'CANARY-secret-id',
    path: 'hvs.CANARYpath',
    body: 'CANARYbody',
  };
  const echo = `refused '${canaries.token}' and ${canaries.key}, expected type 'string', got x, value: '${canaries.secret_id}'`;
  const withBytes = Object.assign(networkError('HPE_INVALID_CONSTANT'), {
    rawPacket: Buffer.from(canaries.body),
    data: canaries.body,
  });
  const withPath = new TypeError('fetch failed', {
    cause: new Error(`error sending request for url (http://node1/v1/secret/data/${canaries.path})`),
  });

  test.each([
    ['a server error that echoes the request', { status: 400, body: { errors: [echo], warnings: [echo] } }],
    ['a warning that echoes the request', { status: 500, body: { errors: [], warnings: [echo] } }],
    ['broken JSON', { body: `{"data":${canaries.body}`, headers: { 'content-type': 'application/json' } }],
    ['an HTML page', { body: `<html>${canaries.body}</html>` }],
    ['a parse error that holds the bytes', withBytes],
    ['a fetch error that names the path', withPath],
    [
      'a redirect that names the path',
      { status: 307, headers: { location: `https://evil/v1/${canaries.path}?${canaries.body}` } },
    ],
    ['a timeout', new TransportTimeout(5)],
    ['a status that Vault never sends', { status: 304, body: canaries.body }],
  ] as const)('after %s', async (_what, step) => {
    const { send, events } = open([step]);
    const error = await send({
      route: 'PUT /{+kv2}/data/{+path}',
      params: { kv2: 'secret', path: canaries.path },
      body: { key: canaries.key, data: { secret_id: canaries.secret_id } },
      headers: { 'X-A': canaries.body },
      authority: fixed(canaries.token),
    }).catch((thrown: unknown) => thrown as Error);
    expect(error).toBeInstanceOf(Error);
    const { message, stack } = error as Error;
    const everything = [
      message,
      stack,
      String(error),
      JSON.stringify(error),
      inspect(error, { depth: 20, showHidden: true, getters: true }),
      JSON.stringify(events),
    ].join('\n');
    expect(everything).not.toMatch(/CANARY/);
    expect(everything).not.toContain(
      Buffer.from(canaries.body)
        .toString('hex')
        .replace(/..(?=.)/g, '$& '),
    );
  });
});
