import { describe, expect, it } from 'vitest';
import type { FakeVault } from '../../../../src/testing/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';

const init = '{"secret_shares":1,"secret_threshold":1}';

function health(vault: FakeVault): Promise<Response> {
  return vault.fetch('/v1/sys/health');
}

describe('an injected fault', () => {
  it('with skip(1) and times(2) replaces only the second and third response', async () => {
    const vault = createFakeVault();
    const fault = vault.faults
      .on({ path: 'sys/health' })
      .respond(503, { errors: ['maintenance'] })
      .skip(1)
      .times(2);
    const statuses: number[] = [];
    for (let turn = 0; turn < 4; turn++) statuses.push((await health(vault)).status);
    expect(statuses).toEqual([200, 503, 503, 200]);
    expect(fault.struck).toBe(2);
  });

  it('resets the connection before the request is applied', async () => {
    const vault = createFakeVault({ state: 'uninitialized' });
    vault.faults.on({ path: 'sys/init', method: 'PUT' }).reset('before').times(1);
    await expect(vault.fetch('/v1/sys/init', { method: 'PUT', body: init })).rejects.toMatchObject({
      message: 'fetch failed',
      cause: { code: 'ECONNRESET' },
    });
    expect(await (await vault.fetch('/v1/sys/init')).json()).toEqual({ initialized: false });
  });

  it('resets the connection after the request was applied, so that the response is lost', async () => {
    const vault = createFakeVault({ state: 'uninitialized' });
    vault.faults.on({ path: 'sys/init', method: 'POST' }).reset('after-commit').times(1);
    await expect(vault.fetch('/v1/sys/init', { method: 'PUT', body: init })).rejects.toThrow('fetch failed');
    expect(await (await vault.fetch('/v1/sys/init')).json()).toEqual({ initialized: true });
    expect(vault.requests.match({ path: 'sys/init', method: 'PUT' })[0]?.status).toBeUndefined();
  });

  it('resets the connection in the middle of the response body', async () => {
    const vault = createFakeVault();
    vault.faults.on({ path: 'sys/health' }).reset({ midBody: 10 });
    const response = await health(vault);
    expect(response.status).toBe(200);
    await expect(response.text()).rejects.toThrow('terminated');
  });

  it('corrupts the bytes of a response', async () => {
    const vault = createFakeVault();
    vault.faults.on({ path: 'sys/health' }).corrupt(body => body.fill(0x20, 0, 1));
    expect((await (await health(vault)).text()).startsWith(' "initialized"')).toBe(true);
  });

  it('delays a response until the clock has advanced by the delay', async () => {
    const vault = createFakeVault();
    vault.clock.freeze();
    vault.faults.on({ path: 'sys/health' }).delay('30s');
    let responded = false;
    const pending = health(vault).then(() => {
      responded = true;
    });
    await new Promise(resolve => setImmediate(resolve));
    vault.clock.advance('29s');
    await new Promise(resolve => setImmediate(resolve));
    expect(responded).toBe(false);
    vault.clock.advance('1s');
    await pending;
    expect(responded).toBe(true);
  });

  it('with delay() holds back only the response: the write is applied at once, and fake.reset() undoes it', async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    const headers = { 'X-Vault-Token': 'root' };
    const mark = vault.mark();
    vault.faults.on({ method: 'POST' }).delay('5s');
    const late = vault.fetch('/v1/secret/data/a', { method: 'POST', headers, body: '{"data":{}}' });
    await new Promise(resolve => setImmediate(resolve));
    vault.reset(mark);
    vault.clock.advance('5s');
    expect((await late).status).toBe(200);
    expect((await vault.fetch('/v1/secret/data/a', { headers })).status).toBe(404);
  });

  it('hangs a request until the caller aborts', async () => {
    const vault = createFakeVault();
    vault.faults.on({ path: 'sys/health' }).hang();
    const controller = new AbortController();
    const pending = vault.fetch('/v1/sys/health', { signal: controller.signal });
    controller.abort(new Error('enough'));
    await expect(pending).rejects.toThrow('enough');
  });

  it('expires after the duration given to until(), and stops when it is removed', async () => {
    const vault = createFakeVault();
    const short = vault.faults.on({ path: 'sys/health' }).respond(500).until('1m');
    expect((await health(vault)).status).toBe(500);
    vault.clock.advance('1m');
    expect((await health(vault)).status).toBe(200);
    short.remove();
    const other = vault.faults.on({ path: 'sys/*' }).respond(500);
    other.remove();
    expect((await health(vault)).status).toBe(200);
  });

  it('triggers with a probability, reproducibly for a seed', async () => {
    const run = async (seed: number): Promise<string> => {
      const vault = createFakeVault({ seed });
      vault.faults.on({}).respond(500).probability(0.5);
      let text = '';
      for (let turn = 0; turn < 40; turn++) text += (await health(vault)).status === 500 ? 'x' : '.';
      return text;
    };
    expect(await run(7)).toBe(await run(7));
    expect(await run(7)).not.toBe(await run(8));
    expect(await run(7)).toMatch(/x.*\..*x/);
  });

  it('in an audit device gives 500; the write is applied if auditing the response failed, but not if auditing the request failed', async () => {
    const vault = createFakeVault({
      audit: [{ type: 'file', path: 'file', options: { file_path: 'a.log' } }],
    });
    const headers = { 'X-Vault-Token': vault.keys.root };
    const write = (name: string): Promise<Response> =>
      vault.fetch(`/v1/secret/data/${name}`, { method: 'POST', headers, body: '{"data":{"n":1}}' });
    vault.faults.auditFailure('all', 'request').times(1);
    const rejected = await write('before');
    expect([rejected.status, await rejected.json()]).toEqual([500, { errors: ['internal error'] }]);
    vault.faults.auditFailure('file', 'response').times(1);
    expect((await write('after')).status).toBe(500);
    const statusOf = async (name: string): Promise<number> =>
      (await vault.fetch(`/v1/secret/data/${name}`, { headers })).status;
    expect([await statusOf('before'), await statusOf('after')]).toEqual([404, 200]);
  });
});

const flavors = ['openbao-2.7', 'vault-1.21'] as const;

interface Reply {
  readonly status: number;
  readonly errors: unknown;
}

function sender(vault: FakeVault): (method: string, path: string, body?: unknown) => Promise<Reply> {
  return async (method, path, body) => {
    const response = await vault.fetch(`/v1/${path}`, {
      method,
      headers: { 'X-Vault-Token': vault.keys.root },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    return { status: response.status, errors: text === '' ? undefined : JSON.parse(text).errors };
  };
}

const noLeader = {
  status: 500,
  errors: ['local node not active but active cluster node not found'],
};

const noLog = (why: string): string =>
  `unable to store logs within log store, err: "write /vault/data/raft/raft.db: ${why}"`;

describe.each(flavors)('a disk fault on a single raft node (%s)', flavor => {
  function setUp() {
    const vault = createFakeVault({ flavor, storage: 'raft', seed: 5 });
    vault.clock.freeze();
    vault.seed({ kv: { 'secret/app': { n: 1 } } });
    return { vault, send: sender(vault) };
  }

  it('fails the first write on a full disk, and leaves no leader until there is space', async () => {
    const { vault, send } = setUp();
    const fault = vault.faults.storage('full');
    expect((await send('GET', 'secret/data/app')).status).toBe(200);
    expect(fault.struck).toBe(0);
    expect(await send('POST', 'secret/data/new', { data: { n: 2 } })).toEqual({
      status: 500,
      errors: [`1 error occurred:\n\t* ${noLog('no space left on device')}\n\n`],
    });
    expect((await health(vault)).status).toBe(429);
    expect(await send('POST', 'secret/data/new', { data: { n: 2 } })).toEqual(noLeader);
    const read = await send('GET', 'secret/data/app');
    if (flavor === 'openbao-2.7') expect(read.status).toBe(200);
    else expect(read).toEqual(noLeader);
    vault.clock.advance('1m');
    expect((await health(vault)).status).toBe(429);
    fault.remove();
    vault.clock.advance('10s');
    expect((await health(vault)).status).toBe(200);
    expect((await send('GET', 'secret/data/new')).status).toBe(404);
    expect((await send('POST', 'secret/data/new', { data: { n: 2 } })).status).toBe(200);
  });

  it('crashes the process at the next election on a read-only disk', async () => {
    const { vault, send } = setUp();
    vault.faults.storage('read-only');
    expect(await send('POST', 'secret/data/new', { data: { n: 2 } })).toEqual({
      status: 500,
      errors: [`1 error occurred:\n\t* ${noLog('read-only file system')}\n\n`],
    });
    vault.clock.advance('4s');
    expect((await health(vault)).status).toBe(429);
    vault.clock.advance('6s');
    await expect(health(vault)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
    expect(vault.trace().map(event => event.kind)).toContain('killed');
  });

  it('fails each kind of write with the status and message specific to that endpoint', async () => {
    const { vault, send } = setUp();
    await send('POST', 'sys/mounts/kv', { type: 'kv' });
    await send('POST', 'sys/mounts/transit', { type: 'transit' });
    await send('POST', 'transit/keys/k', {});
    await send('POST', 'kv/a', { n: 1 });
    await send('POST', 'sys/policies/acl/old', { policy: 'path "a" { capabilities = ["read"] }' });
    const mark = vault.mark();
    const full = async (method: string, path: string, body?: unknown): Promise<unknown[]> => {
      vault.reset(mark);
      const fault = vault.faults.storage('full');
      const { status, errors } = await send(method, path, body);
      fault.remove();
      return [status, fault.struck, ...((errors ?? []) as unknown[])];
    };
    const text = noLog('no space left on device');
    const multi = (inner: string): string => `1 error occurred:\n\t* ${inner}\n\n`;
    expect(await full('POST', 'kv/b', { n: 1 })).toEqual([500, 1, multi(`failed to write: ${text}`)]);
    expect(await full('DELETE', 'kv/a')).toEqual([500, 1, multi(text)]);
    expect(await full('POST', 'cubbyhole/c', { n: 1 })).toEqual([500, 1, multi(`failed to write: ${text}`)]);
    expect(await full('POST', 'transit/keys/other', {})).toEqual([500, 1, multi(text)]);
    expect(await full('POST', 'transit/encrypt/k', { plaintext: 'YQ==' })).toEqual([200, 0]);
    expect(await full('POST', 'sys/mounts/more', { type: 'kv' })).toEqual([
      400,
      1,
      'failed to update mount table',
    ]);
    expect(
      await full('POST', 'sys/policies/acl/p', { policy: 'path "a" { capabilities = ["read"] }' }),
    ).toEqual([400, 1, `failed to persist policy: ${text}`]);
    expect(await full('DELETE', 'sys/policies/acl/old')).toEqual([
      400,
      1,
      `failed to delete policy: ${text}`,
    ]);
    expect(await full('DELETE', 'sys/mounts/kv')).toEqual([
      400,
      1,
      'failed to remove entry from mounts table',
    ]);
    expect(await full('POST', 'auth/token/create', {})).toEqual([
      400,
      1,
      `failed to persist accessor index entry: ${text}`,
    ]);
  });

  it('fails a login with "internal error", or on OpenBao with the storage error if the user never logged in before', async () => {
    const { vault, send } = setUp();
    await send('POST', 'sys/auth/userpass', { type: 'userpass' });
    await send('POST', 'auth/userpass/users/u', { password: 'p' });
    const login = (): Promise<Reply> => send('POST', 'auth/userpass/login/u', { password: 'p' });
    const fault = vault.faults.storage('full').times(1);
    const first = flavor === 'openbao-2.7' ? 'failed to persist packed storage entry: ' : 'internal error';
    expect(await login()).toEqual({
      status: 500,
      errors: [flavor === 'openbao-2.7' ? first + noLog('no space left on device') : first],
    });
    expect(fault.struck).toBe(1);
    vault.clock.advance('10s');
    expect((await login()).status).toBe(200);
    vault.faults.storage('full');
    expect(await login()).toEqual({ status: 500, errors: ['internal error'] });
  });

  it('fails reads that must write to storage: a wrapped read, and a read with a limited-use token', async () => {
    const { vault } = setUp();
    const created = await vault.fetch('/v1/auth/token/create', {
      method: 'POST',
      headers: { 'X-Vault-Token': vault.keys.root },
      body: JSON.stringify({ num_uses: 5 }),
    });
    const token: string = (await created.json()).auth.client_token;
    const mark = vault.mark();
    vault.faults.storage('full');
    const read = async (headers: Record<string, string>): Promise<unknown[]> => {
      vault.reset(mark);
      const response = await vault.fetch('/v1/secret/data/app', { headers });
      return [response.status, ...(await response.json()).errors];
    };
    expect(await read({ 'X-Vault-Token': vault.keys.root, 'X-Vault-Wrap-TTL': '60' })).toEqual([
      500,
      'internal error',
    ]);
    expect(await read({ 'X-Vault-Token': token })).toEqual([
      500,
      '1 error occurred:\n\t* internal error\n\n',
    ]);
  });

  it('makes the fake throw for an identity write, whose real response on a full disk is unknown', async () => {
    const { vault, send } = setUp();
    vault.faults.storage('full');
    await expect(send('POST', 'identity/entity', { name: 'e' })).rejects.toThrow(
      'POST /identity/entity on a disk that is full',
    );
  });

  it('obeys skip(), times() and until(), and is removed by faults.clear()', async () => {
    const { vault, send } = setUp();
    const fault = vault.faults.storage('full').skip(1).times(1);
    const write = async (): Promise<number> => (await send('POST', 'secret/data/a', { data: {} })).status;
    expect([await write(), await write()]).toEqual([200, 500]);
    vault.clock.advance('10s');
    expect(await write()).toBe(200);
    expect(fault.struck).toBe(1);
    vault.faults.storage('full').until('1s');
    vault.clock.advance('1s');
    expect(await write()).toBe(200);
    vault.faults.storage('full');
    vault.faults.clear();
    expect(await write()).toBe(200);
  });
});

describe('injecting a full or read-only disk', () => {
  it('is rejected for a server with in-memory storage', () => {
    const { faults } = createFakeVault();
    expect(() => faults.storage('full')).toThrow('mode: "full" needs raft storage');
    expect(() => faults.storage('read-only')).toThrow("storage: 'raft'");
  });
});

describe('a slow disk', () => {
  it('delays the response to a write, but not to a read', async () => {
    const vault = createFakeVault();
    vault.clock.freeze();
    const send = sender(vault);
    const fault = vault.faults.storage('slow', '3s');
    let status = 0;
    const pending = send('POST', 'secret/data/a', { data: { n: 1 } }).then(limitedResponse => {
      status = limitedResponse.status;
    });
    await new Promise(resolve => setImmediate(resolve));
    expect((await send('GET', 'secret/data/a')).status).toBe(200);
    vault.clock.advance('2999ms');
    await new Promise(resolve => setImmediate(resolve));
    expect(status).toBe(0);
    vault.clock.advance(1);
    await pending;
    expect([status, fault.struck]).toEqual([200, 1]);
    fault.remove();
    expect((await send('POST', 'secret/data/a', { data: { n: 2 } })).status).toBe(200);
  });
});

describe('faults.rateLimit', () => {
  it('responds with 429 to requests over the limit, and exempts sys/health, as a rate limit quota does', async () => {
    const vault = createFakeVault();
    vault.clock.freeze();
    const send = sender(vault);
    const fault = vault.faults.rateLimit(2);
    const statuses = async (): Promise<number[]> => {
      const found: number[] = [];
      for (let turn = 0; turn < 3; turn++) found.push((await send('GET', 'auth/token/lookup-self')).status);
      return found;
    };
    expect(await statuses()).toEqual([200, 200, 429]);
    expect(await send('POST', 'secret/data/a', { data: {} })).toEqual({
      status: 429,
      errors: ['request path "secret/data/a": rate limit quota exceeded'],
    });
    expect((await health(vault)).status).toBe(200);
    vault.clock.advance('1s');
    expect(await statuses()).toEqual([200, 200, 429]);
    expect(fault.struck).toBe(3);
    fault.remove();
    expect(await statuses()).toEqual([200, 200, 200]);
  });

  it('responds like a configured quota, byte for byte', async () => {
    const limitedResponse = async (limit: (vault: FakeVault) => Promise<unknown>): Promise<unknown[]> => {
      const vault = createFakeVault({ now: () => Date.UTC(2026, 0) });
      vault.clock.freeze();
      await limit(vault);
      const send = (): Promise<Response> =>
        vault.fetch('/v1/secret/data/a', { headers: { 'X-Vault-Token': vault.keys.root } });
      await send();
      const rejected = await send();
      return [rejected.status, [...rejected.headers], await rejected.text()];
    };
    const quota = await limitedResponse(vault =>
      sender(vault)('POST', 'sys/quotas/rate-limit/all', { rate: 1 }),
    );
    expect(quota[0]).toBe(429);
    expect(await limitedResponse(async vault => vault.faults.rateLimit(1))).toEqual(quota);
  });

  it('obeys skip() and times(), and rejects a rate that is not greater than 0', async () => {
    const vault = createFakeVault();
    vault.clock.freeze();
    const send = sender(vault);
    vault.faults.rateLimit(1).skip(1).times(1);
    const statuses: number[] = [];
    for (let turn = 0; turn < 4; turn++) statuses.push((await send('GET', 'secret/data/a')).status);
    expect(statuses).toEqual([404, 404, 429, 404]);
    vault.faults.rateLimit(1);
    vault.faults.clear();
    expect((await send('GET', 'secret/data/a')).status).toBe(404);
    expect((await send('GET', 'secret/data/a')).status).toBe(404);
    expect(() => vault.faults.rateLimit(0)).toThrow('perSecond: must be a number greater than 0');
  });
});
