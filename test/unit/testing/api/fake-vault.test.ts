import { describe, expect, it } from 'vitest';
import { isVaultError } from '../../../../src/core/errors.ts';
import type { FakeFlavor, FakeVault } from '../../../../src/testing/index.ts';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';
import { wrongShare } from '../../../support/wrong-share.ts';
import { turns } from '../turns.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

type Reply = {
  status: number;
  body: Record<string, unknown> & { errors?: string[]; data?: Record<string, unknown> };
};

async function send(
  vault: FakeVault,
  method: string,
  path: string,
  body?: unknown,
  token = vault.keys.root,
): Promise<Reply> {
  const response = await vault.fetch(`/v1/${path}`, {
    method,
    headers: token === '' ? {} : { 'X-Vault-Token': token },
    ...(body !== undefined && { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  return { status: response.status, body: text === '' ? {} : JSON.parse(text) };
}

describe.each(flavors)('a fake of %s', flavor => {
  it('starts as a dev server: unsealed, with KV v2 at secret/', async () => {
    const vault = createFakeVault({ flavor, rootToken: 'root' });
    expect(vault.keys).toEqual({ unseal: [expect.stringMatching(/^[0-9a-f]{64}$/)], root: 'root' });
    expect((await send(vault, 'GET', 'sys/health')).status).toBe(200);
    expect((await send(vault, 'POST', 'secret/data/a', { data: { n: 1 } })).status).toBe(200);
    expect((await send(vault, 'GET', 'secret/data/a')).body.data).toMatchObject({ data: { n: 1 } });
    const self = await send(vault, 'GET', 'auth/token/lookup-self');
    expect(self.body.data).toMatchObject({
      path: 'auth/token/create',
      display_name: 'token',
      policies: ['root'],
      ttl: 0,
    });
  });

  it('unseals with the shares in keys.unseal after each reset, and reports the progress', async () => {
    const vault = createFakeVault({ flavor, state: 'sealed', shares: 4, threshold: 3 });
    const [a = '', b = '', c = '', d = ''] = vault.keys.unseal;
    for (const chosen of [
      [a, b, c],
      [d, b, a],
      [c, d, b],
    ]) {
      vault.reset();
      for (const [index, key] of chosen.entries()) {
        const { status, body } = await send(vault, 'PUT', 'sys/unseal', { key });
        expect(status).toBe(200);
        expect(body).toMatchObject({ sealed: index < 2, progress: index < 2 ? index + 1 : 0, t: 3, n: 4 });
      }
      expect(vault.sealed).toBe(false);
    }
  });

  it('rejects wrong shares at the threshold, and resets the unseal progress', async () => {
    const vault = createFakeVault({ flavor, state: 'sealed', shares: 3, threshold: 2 });
    const [key = ''] = vault.keys.unseal;
    expect((await send(vault, 'PUT', 'sys/unseal', { key })).status).toBe(200);
    const rejected = await send(vault, 'PUT', 'sys/unseal', { key: wrongShare(key) });
    expect(rejected.status).toBe(400);
    expect(rejected.body.errors?.[0]).toContain('message authentication failed');
    expect((await send(vault, 'GET', 'sys/seal-status')).body).toMatchObject({
      progress: 0,
      nonce: '',
      sealed: true,
    });
  });

  it('responds with 503 while it is sealed, except on status endpoints', async () => {
    const vault = createFakeVault({ flavor, state: 'sealed' });
    for (const path of ['secret/data/a', 'sys/mounts', 'no/such/path', 'auth/token/lookup-self']) {
      expect(await send(vault, 'GET', path)).toEqual({ status: 503, body: { errors: ['Vault is sealed'] } });
    }
    expect((await send(vault, 'GET', 'sys/health')).status).toBe(503);
    expect((await send(vault, 'GET', 'sys/init')).body).toEqual({ initialized: true });
  });

  it('expires a token and its children on its own clock', async () => {
    const vault = createFakeVault({ flavor });
    const make = async (token: string, body: object): Promise<string> => {
      const { body: created } = await send(vault, 'POST', 'auth/token/create', body, token);
      return (created['auth'] as { client_token: string }).client_token;
    };
    const parent = await make(vault.keys.root, { policies: ['root'], ttl: '10m' });
    const child = await make(parent, { policies: ['root'], ttl: '1h' });
    vault.clock.advance('9m59s');
    expect((await send(vault, 'GET', 'auth/token/lookup-self', undefined, child)).status).toBe(200);
    vault.clock.advance('2s');
    expect((await send(vault, 'GET', 'auth/token/lookup-self', undefined, parent)).status).toBe(403);
    expect((await send(vault, 'GET', 'auth/token/lookup-self', undefined, child)).status).toBe(403);
    expect(vault.inspect.tokens()).toHaveLength(1);
  });

  it('returns the same responses for the same seed and time', async () => {
    const run = async (): Promise<string> => {
      const vault = createFakeVault({
        flavor,
        seed: 'again',
        now: () => 1_800_000_000_000,
        state: 'uninitialized',
      });
      const init = await send(vault, 'PUT', 'sys/init', { secret_shares: 1, secret_threshold: 1 }, '');
      const { keys, root_token } = init.body as unknown as { keys: string[]; root_token: string };
      const responses = [init, await send(vault, 'PUT', 'sys/unseal', { key: keys[0] }, '')];
      responses.push(await send(vault, 'POST', 'auth/token/create', { policies: ['p'] }, root_token));
      responses.push(await send(vault, 'GET', 'sys/mounts', undefined, root_token));
      return JSON.stringify(responses);
    };
    expect(await run()).toBe(await run());
  });

  it('restores its initial state on reset, which invalidates later tokens', async () => {
    const vault = createFakeVault({ flavor });
    const { body } = await send(vault, 'POST', 'auth/token/create', {});
    const { client_token } = body['auth'] as { client_token: string };
    await send(vault, 'POST', 'secret/data/a', { data: { n: 1 } });
    vault.reset();
    expect((await send(vault, 'GET', 'auth/token/lookup-self', undefined, client_token)).status).toBe(403);
    expect((await send(vault, 'GET', 'secret/data/a')).status).toBe(404);
    expect((await send(vault, 'GET', 'auth/token/lookup-self')).status).toBe(200);
  });

  it('allows a token exactly the operations that capabilities-self lists', async () => {
    const vault = createFakeVault({ flavor });
    vault.seed({
      mounts: { kv: { type: 'kv', options: { version: '1' } } },
      policies: {
        some: 'path "kv/a" { capabilities = ["read", "update"] } path "kv/b/*" { capabilities = ["create", "delete", "list"] } path "kv/b/no" { capabilities = ["deny"] }',
      },
      tokens: { 'some-token': { policies: ['some'] } },
      kv: { 'kv/a': { n: 1 }, 'kv/b/old': { n: 1 } },
    });
    const methods = { read: 'GET', update: 'PUT', create: 'PUT', delete: 'DELETE', list: 'LIST' } as const;
    for (const path of ['kv/a', 'kv/b/new', 'kv/b/old', 'kv/b/no', 'kv/c']) {
      const { body } = await send(vault, 'POST', 'sys/capabilities-self', { paths: [path] }, 'some-token');
      const granted = body.data?.['capabilities'] as string[];
      const exists = path === 'kv/a' || path === 'kv/b/old';
      for (const operation of ['read', 'update', 'create', 'delete'] as const) {
        if ((operation === 'create') === exists && methods[operation] === 'PUT') continue;
        const mark = vault.mark();
        const { status } = await send(
          vault,
          methods[operation],
          path,
          operation === 'read' ? undefined : { n: 2 },
          'some-token',
        );
        vault.reset(mark);
        expect([path, operation, status !== 403]).toEqual([path, operation, granted.includes(operation)]);
      }
    }
    expect(vault.inspect.explain('some-token', 'read', 'kv/b/no')).toMatchObject({ allowed: false });
  });

  it('has audit entries for every request, with the hashes from sys/audit-hash', async () => {
    const device = { type: 'file', path: 'file', options: { file_path: '/var/log/audit.log' } };
    const vault = createFakeVault({
      flavor,
      audit: flavor === 'vault-1.21' ? [] : [device],
      unsafeAllowApiAudit: true,
    });
    if (flavor === 'vault-1.21')
      await send(vault, 'PUT', 'sys/audit/file', { type: 'file', options: device.options });
    vault.audit.clear();
    await send(vault, 'POST', 'secret/data/a', { data: { word: 'canary-word' } });
    await send(vault, 'GET', 'secret/data/none', undefined, 'nobody');
    const entries = vault.audit.entries() as {
      type: string;
      request: { data?: { data: { word: string } } };
    }[];
    expect(entries.map(({ type }) => type)).toEqual(['request', 'response', 'request', 'response']);
    const { body } = await send(vault, 'POST', 'sys/audit-hash/file', { input: 'canary-word' });
    expect(entries[0]?.request.data?.data.word).toBe(body.data?.['hash']);
    expect(vault.audit.lines().join('')).not.toContain('canary-word');
  });
});

describe('a route that the fake does not support', () => {
  it('throws UNSUPPORTED_BY_FAKE instead of returning 404', async () => {
    const vault = createFakeVault();
    vault.seed({ mounts: { totp: 'totp' } });
    await expect(send(vault, 'GET', 'totp/code/app')).rejects.toSatisfy(error =>
      isVaultError(error, 'UNSUPPORTED_BY_FAKE'),
    );
    await expect(send(vault, 'GET', 'sys/pprof/heap')).rejects.toThrow(
      'GET /sys/pprof/heap: the fake does not support this; use a real server for this test, or stub the engine',
    );
  });

  it('returns 501 with the option unsupported: "respond-501"', async () => {
    const vault = createFakeVault({ unsupported: 'respond-501' });
    expect((await send(vault, 'GET', 'sys/pprof/heap')).status).toBe(501);
  });

  it('returns 404 if the route does not exist on real servers either', async () => {
    const vault = createFakeVault();
    expect(await send(vault, 'GET', 'sys/no-such-thing')).toEqual({
      status: 404,
      body: { errors: ['1 error occurred:\n\t* unsupported path\n\n'] },
    });
  });

  it.each([
    ['openbao-2.7', 'cert', 'ldap'],
    ['openbao-2.6', 'ldap', 'github'],
    ['vault-1.21', 'github', 'nonsense'],
  ] as const)('does not keep %s from enabling its auth method: %s', async (flavor, real, none) => {
    const vault = createFakeVault({ flavor });
    expect(await send(vault, 'POST', `sys/auth/${real}`, { type: real })).toMatchObject({ status: 204 });
    expect(await send(vault, 'POST', `sys/auth/${none}`, { type: none })).toMatchObject({
      status: 400,
      body: { errors: [`plugin not found in the catalog: ${none}`] },
    });
  });
});

describe('fake.seed()', () => {
  it('creates state without entries in the request log or the audit log', async () => {
    const vault = createFakeVault({
      audit: [{ type: 'file', path: 'file', options: { file_path: 'a.log' } }],
    });
    vault.audit.clear();
    vault.seed({
      policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' },
      kv: { 'secret/app': { word: 'seen' } },
      approle: { app: { token_policies: ['app'], token_ttl: '10m', role_id: 'role', secret_id: 'secret' } },
    });
    expect(vault.requests.all()).toEqual([]);
    expect(vault.audit.lines()).toEqual([]);
    const login = await send(
      vault,
      'POST',
      'auth/approle/login',
      { role_id: 'role', secret_id: 'secret' },
      '',
    );
    const { client_token, lease_duration } = login.body['auth'] as {
      client_token: string;
      lease_duration: number;
    };
    expect(lease_duration).toBe(600);
    expect((await send(vault, 'GET', 'secret/data/app', undefined, client_token)).body.data).toMatchObject({
      data: { word: 'seen' },
    });
    expect(vault.inspect.tokens()).toHaveLength(2);
  });

  it("throws with the server's error for an invalid policy", () => {
    const vault = createFakeVault();
    expect(() => vault.seed({ policies: { bad: 'path "x" {' } })).toThrow(
      'seed: sys/policies/acl/bad: the server responded with 400 failed to parse policy: At 1:12: object expected closing RBRACE got: EOF',
    );
  });

  it('rejects a KV path that includes "data/"', () => {
    const vault = createFakeVault();
    expect(() => vault.seed({ kv: { 'secret/data/app': { data: { n: 1 } } } })).toThrow(
      'seed.kv["secret/data/app"]: leave out "data/"; use "secret/app"',
    );
  });
});

describe('fake.seed() on a running fake', () => {
  it('succeeds despite injected faults and rate limits, and does not count against them', async () => {
    const vault = createFakeVault({ rootToken: 'root', storage: 'raft' });
    vault.clock.freeze();
    vault.faults.rateLimit(1);
    const full = vault.faults.storage('full').times(1);
    vault.seed({ kv: { 'secret/a': { n: 1 }, 'secret/b': { n: 2 } } });
    expect(full.struck).toBe(0);
    full.remove();
    expect((await send(vault, 'GET', 'secret/data/b')).status).toBe(200);
    expect((await send(vault, 'GET', 'secret/data/b')).status).toBe(429);
  });

  it('writes to the current leader of a cluster', async () => {
    const cluster = createFakeCluster({ seed: 1 });
    const { rootToken } = cluster.initAndUnseal();
    cluster.kill('node1');
    cluster.clock.advance('1m');
    const policy = 'path "a" { capabilities = ["read"] }';
    cluster.seed({ policies: { app: policy } });
    const response = await cluster.leader()?.fetch('/v1/sys/policies/acl/app', {
      headers: { 'X-Vault-Token': rootToken },
    });
    expect(await response?.json()).toMatchObject({ data: { policy } });
  });

  it('throws an error that names a misspelt field or an unknown engine', () => {
    const vault = createFakeVault();
    const misspelt = { approle: { app: { tokenTtl: '10m' } } };
    expect(() => vault.seed(misspelt)).toThrow(
      'seed: auth/approle/role/app: the fake has no field "tokenTtl"',
    );
    expect(() => vault.seed({ mounts: { pki: 'pkl' } })).toThrow('plugin not found in the catalog: pkl');
  });
});

describe('the request log', () => {
  it('makes assertNeverSent throw for a secret in a body or path, without showing the secret', async () => {
    const vault = createFakeVault({ state: 'sealed' });
    const [share = ''] = vault.keys.unseal;
    await send(vault, 'PUT', 'sys/unseal', { key: share }, '');
    vault.requests.assertNeverSent(share, { path: 'sys/unseal' });
    expect(() => vault.requests.assertNeverSent(share)).toThrow(
      'the secret was sent: PUT /v1/sys/unseal on node1, in the body',
    );
    await send(vault, 'GET', `secret/data/${share}`, undefined, '');
    expect(() => vault.requests.assertNeverSent(share, { path: 'sys/unseal' })).toThrow(
      'the secret was sent: GET … on node1, in the path',
    );
    expect(vault.requests.match({ method: 'POST', path: 'sys/*' })).toHaveLength(1);
  });
});

it('the request log lists a request as soon as it is sent, before the response arrives', async () => {
  const vault = createFakeVault({ rootToken: 'root' });
  vault.faults.on({ path: 'cubbyhole/first' }).delay('1s');
  const first = send(vault, 'PUT', 'cubbyhole/first', { key: 'a secret' });
  await turns(1);
  await send(vault, 'GET', 'cubbyhole/second');
  expect(() => vault.requests.assertNeverSent('a secret')).toThrow('the secret was sent');
  const log = () => vault.requests.all().map(({ path, status }) => [path, status]);
  expect(log()).toEqual([
    ['/v1/cubbyhole/first', undefined],
    ['/v1/cubbyhole/second', 404],
  ]);
  vault.clock.advance('1s');
  await first;
  expect(log()[0]).toEqual(['/v1/cubbyhole/first', 204]);
});

it('request log entries are plain objects, so that tests can copy and compare them', async () => {
  const vault = createFakeVault({ rootToken: 'root' });
  await send(vault, 'PUT', 'cubbyhole/é?x=1', { key: 'value' });
  const [{ atMs: _atMs, headers: _headers, ...rest } = {}] = vault.requests.all();
  expect(rest).toStrictEqual({
    node: 'node1',
    method: 'PUT',
    path: '/v1/cubbyhole/é',
    query: 'x=1',
    body: '{"key":"value"}',
    status: 204,
  });
});

it('createFakeVault rejects a file device without file_path in its audit option, as the server does', () => {
  const audit = [{ type: 'file', path: 'file' }];
  expect(() => createFakeVault({ flavor: 'openbao-2.7', audit })).toThrow(
    'audit file/: the server rejects this device: file_path is required',
  );
});

describe('fake.seal()', () => {
  it.each(['inmem', 'raft'] as const)(
    'seals a server with %s storage, which keeps its data',
    async storage => {
      const fake = createFakeVault({ rootToken: 'root', storage });
      fake.seed({ kv: { 'secret/a': { n: 1 } } });
      fake.seal();
      expect(fake.sealed).toBe(true);
      expect(await send(fake, 'GET', 'secret/data/a')).toMatchObject({
        status: 503,
        body: { errors: ['Vault is sealed'] },
      });
      await send(fake, 'POST', 'sys/unseal', { key: fake.keys.unseal[0] });
      fake.clock.advance('30s');
      expect((await send(fake, 'GET', 'secret/data/a')).status).toBe(200);
    },
  );

  it.each(['sealed', 'uninitialized'] as const)('does nothing to a server that is %s', state => {
    const fake = createFakeVault({ state });
    const before = [...fake.trace()];
    fake.seal();
    expect(fake.trace()).toEqual(before);
  });
});
