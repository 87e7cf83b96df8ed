import { inspect } from 'node:util';
import { describe, expect, test } from 'vitest';
import { Secret, VaultClient, type VaultClientOptions } from '../../../src/index.ts';
import { failure } from '../../support/failure.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, type Step, scriptedTransport } from './scripted-transport.ts';

const [one, two] = ['http://node1:8200', 'http://node2:8200'];
const secret = { body: { data: { data: { colour: 'blue' }, metadata: { version: 1 } } } };

function open(steps: readonly Step[], options: Partial<VaultClientOptions> = {}) {
  const [transport, clock] = [scriptedTransport(...steps), manualClock()];
  const vault = new VaultClient({
    address: one,
    token: 'example',
    transport,
    clock,
    random: () => 0.5,
    ...options,
  });
  return { vault, clock, sent: transport.sent, get: () => vault.kv('secret').get('app') };
}

describe.each([401, 403, 404, 405])("a gateway's %i response", status => {
  test.each([
    '',
    '<html>',
    { message: 'no route' },
    { errors: [{ code: 1 }] },
    { request_id: '1', data: null },
  ])('with the body %j throws PROTOCOL, not NOT_FOUND or PERMISSION_DENIED', async body => {
    const { vault, get } = open([{ status, body }]);
    for (const call of [
      get,
      () => vault.kv('secret').list(),
      () => vault.secrets('old').get('app'),
      () => vault.auth.token.lookupSelf(),
    ])
      await expect(call()).rejects.toMatchObject({ code: 'PROTOCOL' });
  });
});

test.each(['no-store', 'no-store, max-age=0'])(
  'an empty 404 with Cache-Control: %s is NOT_FOUND for a PATCH, and PROTOCOL for a read',
  async value => {
    const { vault } = open([
      { status: 404, headers: { 'content-type': 'application/json', 'cache-control': value } },
    ]);
    await expect(vault.patch('secret/data/app', {})).rejects.toMatchObject({ code: 'NOT_FOUND' });
    await expect(vault.read('secret/data/app')).rejects.toMatchObject({ code: 'PROTOCOL' });
  },
);

describe.each([
  ...[408, 502, 503, 504, 521, 530].map(status => ({ status, body: '<html>' })),
  { status: 500, body: { errors: ['failed to get the response: connection refused'] } },
])("after a proxy's $status", page => {
  test('a read fails over at once, and the next read starts at the new node', async () => {
    const { get, sent, clock } = open([page, secret], { nodes: [two] });
    await get();
    await get();
    const reads = sent.filter(({ path }) => path !== '/v1/sys/leader');
    expect([reads.map(({ origin }) => origin), clock.delays]).toEqual([[one, two, two], []]);
  });

  test('a health check fails over too', async () => {
    const { vault } = open([page, { body: { initialized: true } }], { nodes: [two] });
    expect((await vault.sys.health()).state).toBe('active');
  });

  test('a read is retried for retry.forMs', async () => {
    const { get, clock } = open([page], { retry: { forMs: 20_000 } });
    await expect(get()).rejects.toMatchObject({ status: page.status, retryable: true });
    expect(clock.monotonicMs()).toBe(20_000);
  });

  test('a write is not retried, and the next write goes to the next node', async () => {
    const { vault, sent } = open([page, secret], { nodes: [two], reads: 'any' });
    await expect(vault.write('auth/token/create')).rejects.toMatchObject({ unsent: false });
    await vault.write('auth/token/create');
    expect(sent.map(({ origin }) => origin)).toEqual([one, two]);
  });
});

describe('when the client has a single address, which may be a load balancer', () => {
  const sealed = { status: 503, body: { errors: ['Vault is sealed'] } };

  test('a read is retried at that address after "Vault is sealed", or after a redirect to an unlisted node', async () => {
    const redirect = { status: 307, headers: { location: `${two}/v1/secret/data/app` } };
    const { get, sent } = open([secret, sealed, sealed, redirect, secret]);
    await get();
    await get();
    expect(sent.map(({ origin }) => origin)).toEqual([one, one, one, one, one]);
  });

  test('a read is retried after "Vault is sealed" even if the previous request got a 403', async () => {
    const { get } = open([secret, { status: 403, body: { errors: ['permission denied'] } }, sealed, secret]);
    await get();
    await expect(get()).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    await expect(get()).resolves.toBeDefined();
  });

  test('a KV write is retried after two sealed responses, but not if the node applied it just before it was sealed', async () => {
    const mount = { body: { data: { options: { version: '2' } } } };
    const twice = open([mount, sealed, sealed, { body: { data: { version: 1 } } }]);
    expect(await twice.vault.kv('secret').write('app', {})).toEqual({ version: 1 });
    const midway = open([mount, { ...sealed, status: 500 }, secret]);
    expect(await midway.vault.kv('secret').write('app', { colour: 'blue' })).toEqual({ version: 1 });
    expect(midway.sent.filter(({ method }) => method === 'POST')).toHaveLength(1);
  });

  test('if the server stays sealed, the first read throws SEALED after 12 immediate attempts, and the next after one', async () => {
    const { get, clock } = open([secret, sealed]);
    await get();
    await expect(get()).rejects.toMatchObject({ code: 'SEALED', attempts: 12 });
    await expect(get()).rejects.toMatchObject({ code: 'SEALED', attempts: 1 });
    expect(clock.delays).toEqual([]);
  });
});

test.each([
  ['<html>', "nothing was restored; raise the proxy's limit"],
  [{ errors: ['http: request body too large'] }, 'nothing was restored; raise max_request_size'],
])(
  'a snapshot restore that gets a 413 with the body %j says which size limit to raise',
  async (body, advice) => {
    const { vault } = open([{ status: 413, body }]);
    await expect(
      vault.send({ route: 'POST /sys/storage/raft/snapshot', rawBody: new Uint8Array(1) }),
    ).rejects.toThrow(advice);
  },
);

describe('the headers option of a client', () => {
  test('applies to health probes and to clients from withNodes or withNamespace, and call headers override it', async () => {
    const { vault, sent } = open([secret], {
      headers: { Authorization: new Secret('Bearer CANARY'), 'x-team': 'a' },
    });
    await vault
      .withNodes([two])
      .withNamespace('team')
      .send({ route: 'GET /kv/a', headers: { 'X-Team': 'b' } });
    expect(sent).toMatchObject([
      { path: '/v1/sys/health?standbyok=true', headers: { Authorization: 'Bearer CANARY', 'x-team': 'a' } },
      { headers: { Authorization: 'Bearer CANARY', 'X-Team': 'b', 'X-Vault-Token': 'example' } },
    ]);
    expect(sent[1]?.headers).not.toHaveProperty('x-team');
    expect(inspect(vault, { showHidden: true, depth: 9 })).not.toContain('CANARY');
  });

  test('has its credentials redacted when a gateway echoes them', async () => {
    const { get } = open([{ status: 401, body: { errors: ['bad: CANARY-1, CANARY-2 of billing'] } }], {
      headers: { Authorization: 'Bearer CANARY-1', 'X-Api-Key': 'CANARY-2', 'X-Team': 'billing' },
    });
    await expect(get()).rejects.toThrow('bad: [not shown], [not shown] of billing');
  });

  test.each([
    { 'x-vault-token': 'a' },
    { 'X-Vault-Wrap-TTL': '5m' },
    { a: 'b\r\n' },
    { a: undefined },
    new Map(),
    'a: b',
  ])('rejects the value %o', headers => {
    expect(() => open([], { headers: headers as never })).toThrow(/^headers/);
  });
});

test.each([302, 307])(
  "a gateway's %i redirect to its login page throws REDIRECT_REFUSED, and is not followed",
  async status => {
    const { vault, sent } = open([
      { status, headers: { location: '/login?next=/v1/kv/a' } },
      { status: 200 },
    ]);
    await expect(vault.kv1('kv').write('a', {})).rejects.toMatchObject({ code: 'REDIRECT_REFUSED' });
    expect(sent).toHaveLength(1);
  },
);

test('a write that got a 502 fails with unsent: false even if its retry could not connect', async () => {
  const { vault } = open([{ status: 502 }, networkError('ECONNREFUSED', 'connect')]);
  await expect(vault.kv1('kv').write('a', {})).rejects.toMatchObject({ status: 502, unsent: false });
});

describe.each(['application/json; charset=utf-8', 'Application/JSON;charset=UTF-8'])(
  'with the type %s',
  type => {
    const headers = { 'content-type': type, 'cache-control': 'no-store', server: 'nginx' };

    test.each([204, 200])('an empty %i needs no probe', async status => {
      const { vault, sent } = open([{ status, headers }]);
      await vault.write('kv/app');
      expect(sent).toHaveLength(1);
    });

    test('a PATCH of a missing secret is NOT_FOUND', async () => {
      const { vault } = open([{ status: 404, headers }]);
      await expect(vault.patch('secret/data/app', {})).rejects.toMatchObject({ code: 'NOT_FOUND' });
    });

    test("a CDN's own error is not taken for Vault's", async () => {
      const { get } = open([{ status: 521, headers, body: { message: 'origin is down' } }]);
      await expect(get()).rejects.toThrow('not from Vault');
    });

    test("a gateway's own 200 for some paths is no success", async () => {
      const status = { headers, body: { sealed: false } };
      const { vault } = open([
        ({ path }) => (path === '/v1/sys/seal-status' ? status : { headers, body: { ok: true } }),
      ]);
      await expect(vault.delete('kv/app')).rejects.toMatchObject({ code: 'PROTOCOL' });
    });
  },
);

test.each([
  ['patch', { status: 405, body: '<html>' }, 'PATCH'],
  ['patch', { status: 403 }, 'PATCH'],
  ['patch', { status: 501, body: '<html>' }, 'PATCH'],
  ['patch', { status: 405, body: { errors: ['unsupported operation'] } }, undefined],
  ['patch', { status: 502, body: '<html>' }, undefined],
  ['write', { status: 405, body: '<html>' }, undefined],
  ['write', { status: 505, body: '<html>' }, 'HTTP/2'],
  ['write', networkError('ERR_SSL_TLSV1_ALERT_NO_APPLICATION_PROTOCOL'), 'HTTP/2'],
  ['write', Object.assign(new Error('tlsv1 alert no application protocol'), { code: 'EPROTO' }), 'HTTP/2'],
  ['write', networkError('EPROTO'), undefined],
] as const)('the error of a %s that gets %j has a workaround for: %s', async (method, step, limit) => {
  const { message } = await failure(open([step]).vault[method]('secret/data/app', {}));
  expect(/(?:rejects|speaks only) (PATCH|HTTP\/2)/.exec(message)?.[1]).toBe(limit);
});
