import { getEventListeners } from 'node:events';
import { inspect } from 'node:util';
import { beforeEach, describe, expect, it } from 'vitest';
import { VaultClient, type VaultClientOptions } from '../../../src/client.ts';
import { reveal } from '../../../src/core/secret.ts';
import { abortable } from '../../../src/core/wait.ts';
import { ApprovalPendingError } from '../../../src/http/errors/approval-pending.ts';
import type { Transport } from '../../../src/http/transport.ts';
import {
  type CacheEvent,
  type SecretCache,
  type SecretCacheOptions,
  secretCache,
} from '../../../src/secrets/index.ts';
import { appRole } from '../../../src/session/methods/approle-method.ts';
import { openSession } from '../../../src/session/open-session.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ScriptedServer } from '../session/scripted-server.ts';

let clock: VirtualClock;
let server: ScriptedServer;
let events: CacheEvent[];

beforeEach(() => {
  clock = new VirtualClock();
  server = new ScriptedServer(clock);
  events = [];
});

async function client(options?: Partial<VaultClientOptions>) {
  const login = { role_id: server.roleId, secret_id: 'canary-secret-id-1' };
  Object.assign(server.role, { ttl: 0, maxTtl: 0 });
  const { client_token } = await server.client().auth.approle().login(login);
  return server.client(options).withToken(client_token);
}

async function cache(options: SecretCacheOptions = {}): Promise<SecretCache> {
  return secretCache(await client(), { onEvent: event => events.push(event), ...options });
}

function reads(): number {
  return server.count('GET secret/data/app');
}

const sealed = { status: 503, errors: ['Vault is sealed'] } as const;

describe('a secret cache', () => {
  it('sends one request while a secret is fresh, and reports whether each result is from the server or the cache', async () => {
    const kv = (await cache({ ttlMs: 1000 })).kv('secret');
    expect(await kv.read('app')).toMatchObject({ from: 'server', ageMs: 0, data: { password: 'first' } });
    await clock.advance(900);
    expect(await kv.read('app')).toMatchObject({ from: 'cache', ageMs: 900, metadata: { version: 1 } });
    expect(await kv.read('/app/')).toMatchObject({ from: 'cache' });
    await clock.advance(200);
    expect(await kv.read('app')).toMatchObject({ from: 'server' });
    expect(reads()).toBe(2);
  });

  it('throws NOT_FOUND from get() for a deleted version, but returns data: null from read()', async () => {
    const fake = createFakeVault();
    const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
    await using secrets = secretCache(vault);
    const kv = secrets.kv('secret');
    await kv.write('app', { password: 'first' });
    const { data, from } = await kv.get<{ password: string }>('app');
    expect([data.password, from, (await kv.get('app')).from]).toEqual(['first', 'server', 'cache']);
    await kv.delete('app');
    expect((await kv.read('app')).data).toBeNull();
    await expect(kv.get('app')).rejects.toMatchObject({
      code: 'NOT_FOUND',
      message: expect.stringContaining('version 1 was deleted at'),
    });
    await vault.kv('secret').undelete('app', [1]);
    expect(await kv.get('app')).toMatchObject({ data: { password: 'first' }, from: 'server' });
  });

  it('sends one request for many simultaneous reads', async () => {
    const kv = (await cache()).kv('secret');
    const all = await Promise.all(Array.from({ length: 100 }, () => kv.read('app')));
    expect(all.every(({ data }) => data?.['password'] === 'first')).toBe(true);
    expect(reads()).toBe(1);
  });

  it('completes a shared request for the other readers when one reader aborts', async () => {
    const transport: Transport = async request => {
      const response = await server.transport(request);
      await abortable<void>({ signal: request.signal }, resolve => clock.schedule(100, resolve));
      return response;
    };
    const kv = secretCache(await client({ transport })).kv('secret');
    const controller = new AbortController();
    const leaving = kv.read('app', { signal: controller.signal });
    const staying = Promise.all([kv.read('app'), kv.read('app')]);
    await clock.advance(50);
    controller.abort();
    await expect(leaving).rejects.toMatchObject({ code: 'ABORTED' });
    await clock.advance(50);
    expect((await staying).map(({ data }) => data)).toEqual([{ password: 'first' }, { password: 'first' }]);
    expect(reads()).toBe(1);
  });

  it('adds at most one listener to a signal that many reads share', async () => {
    const kv = (await cache()).kv('secret');
    const { signal } = new AbortController();
    const all = Array.from({ length: 20 }, () => kv.read('app', { signal }));
    expect(getEventListeners(signal, 'abort').length).toBeLessThan(2);
    await Promise.all(all);
  });

  it('throws in an outage instead of returning an expired secret, unless the read has stale: true', async () => {
    const kv = (await cache({ ttlMs: 1000, maxAgeMs: 60_000 })).kv('secret');
    await kv.read('app');
    server.fault = () => sealed;
    await clock.advance(1001);
    await expect(kv.read('app')).rejects.toMatchObject({ code: 'SEALED' });
  });

  it('returns a stale secret at once with stale: true, and reads it again in the background', async () => {
    const kv = (await cache({ ttlMs: 1000, maxAgeMs: 60_000 })).kv('secret');
    await kv.read('app');
    server.secrets.set('app', { version: 2, data: { password: 'second' } });
    await clock.advance(5000);
    expect(await kv.read('app', { stale: true })).toMatchObject({
      from: 'stale',
      ageMs: 5000,
      data: { password: 'first' },
    });
    await clock.settle();
    expect(await kv.read('app')).toMatchObject({ from: 'cache', data: { password: 'second' } });
    expect(events.map(({ type }) => type)).toEqual(['read', 'stale', 'read']);
  });

  it('does not replace a version by an older one from a standby that lags behind', async () => {
    const kv = (await cache({ ttlMs: 1000, maxAgeMs: 600_000 })).kv('secret');
    server.secrets.set('app', { version: 2, data: { password: 'second' } });
    await kv.read('app');
    server.secrets.set('app', { version: 1, data: { password: 'first' } });
    await clock.advance(5000);
    await kv.read('app', { stale: true });
    await clock.settle();
    expect(await kv.read('app', { stale: true })).toMatchObject({ from: 'stale', metadata: { version: 2 } });
    await clock.settle();
    // After a restored snapshot the older version is the newest one.
    await clock.advance(60_000);
    await kv.read('app', { stale: true });
    await clock.settle();
    expect(await kv.read('app')).toMatchObject({ from: 'cache', metadata: { version: 1 } });
  });

  it('never returns anything older than maxAgeMs', async () => {
    const kv = (await cache({ ttlMs: 1000, maxAgeMs: 60_000 })).kv('secret');
    await kv.read('app');
    server.fault = () => sealed;
    await clock.advance(60_000);
    expect(await kv.read('app', { stale: true })).toMatchObject({ from: 'stale', ageMs: 60_000 });
    await clock.settle();
    await clock.advance(1);
    await expect(kv.read('app', { stale: true })).rejects.toMatchObject({ code: 'SEALED' });
  });

  it('counts the time that the machine slept towards maxAgeMs', async () => {
    const kv = (await cache({ ttlMs: 1000, maxAgeMs: 60_000 })).kv('secret');
    await kv.read('app');
    clock.sleepMachine(3_600_000);
    server.fault = () => sealed;
    await expect(kv.read('app', { stale: true })).rejects.toMatchObject({ code: 'SEALED' });
  });

  it('counts the age of a secret from before its request was sent', async () => {
    const slow = server.client({
      transport: async request => {
        const response = await server.transport(request);
        await clock.advance(700);
        return response;
      },
    });
    const { client_token } = await slow.auth
      .approle()
      .login({ role_id: server.roleId, secret_id: 'canary-secret-id-1' });
    const kv = secretCache(slow.withToken(client_token), { ttlMs: 1000 }).kv('secret');
    await kv.read('app');
    expect(await kv.read('app')).toMatchObject({ from: 'cache', ageMs: 700 });
  });

  it('does not cache a denial, and evicts the secret after one', async () => {
    const kv = (await cache({ ttlMs: 1000, maxAgeMs: 60_000 })).kv('secret');
    await expect(kv.read('denied')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    await expect(kv.read('denied')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    expect(server.count('GET secret/data/denied')).toBe(2);

    await kv.read('app');
    await clock.advance(2000);
    server.fault = () => ({ status: 403, errors: ['1 error occurred:\n\t* permission denied\n\n'] });
    await expect(kv.read('app')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    server.fault = () => sealed;
    await expect(kv.read('app', { stale: true })).rejects.toMatchObject({ code: 'SEALED' });
  });

  it('evicts a secret when a background refresh returns NOT_FOUND', async () => {
    const kv = (await cache({ ttlMs: 1000, maxAgeMs: 60_000 })).kv('secret');
    await kv.read('app');
    await clock.advance(2000);
    server.secrets.delete('app');
    await kv.read('app', { stale: true });
    await clock.settle();
    await expect(kv.read('app', { stale: true })).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  describe('with a read that needs control group approval', () => {
    let requests: number;

    beforeEach(() => {
      requests = 0;
    });

    function holdBack(): void {
      server.fault = what => (what === 'GET secret/data/app' ? { held: ++requests } : undefined);
    }

    it('throws the same APPROVAL_PENDING to all readers, until the wrapping token expires', async () => {
      const secrets = await cache({ ttlMs: 1000, maxAgeMs: 60_000 });
      const kv = secrets.kv('secret');
      holdBack();
      for (let reads = 0; reads < 10; reads++) {
        await expect(kv.read('app', { stale: reads % 2 === 0, fallback: { a: 1 } })).rejects.toMatchObject({
          code: 'APPROVAL_PENDING',
          accessor: 'approval-1',
        });
        await clock.advance(59_000);
      }
      expect(requests).toBe(1);
      await clock.advance(20_000);
      expect([secrets.size, clock.timers]).toEqual([0, 0]);
      await expect(kv.read('app')).rejects.toMatchObject({ accessor: 'approval-2' });
      kv.forget('app');
      await expect(kv.read('app')).rejects.toMatchObject({ accessor: 'approval-3' });
      secrets.clear();
      server.fault = () => undefined;
      expect(await kv.read('app')).toMatchObject({ from: 'server' });
    });

    it.each([
      [
        'was denied',
        { status: 403, errors: ['1 error occurred:\n\t* permission denied\n\n'] },
        'PERMISSION_DENIED',
      ],
      ['got no response', { code: 'ECONNRESET' }, 'NETWORK'],
    ] as const)(
      'keeps throwing the same APPROVAL_PENDING after an older read that %s settles late',
      async (_, fault, code) => {
        let reads = 0;
        let release = (): void => {};
        const released = new Promise<void>(resolve => {
          release = resolve;
        });
        const transport: Transport = async request => {
          if (request.method !== 'GET' || !request.path.includes('secret/data/app'))
            return server.transport(request);
          if (reads++ > 0) return server.transport(request);
          const older = server.transport(request);
          older.catch(() => {});
          await released;
          return older;
        };
        server.fault = what => {
          if (what !== 'GET secret/data/app') return undefined;
          return ++requests === 1 ? fault : { held: requests };
        };
        const login = { role_id: server.roleId, secret_id: 'canary-secret-id-1' };
        const vault = server.client({ transport, retry: { attempts: 1 } });
        const { client_token } = await vault.auth.approle().login(login);
        const kv = secretCache(vault.withToken(client_token), {}).kv('secret');
        const older = kv.read('app', { stale: true }).catch((error: unknown) => error);
        await clock.settle();
        await kv.write('app', { password: 'second' });
        await expect(kv.read('app')).rejects.toMatchObject({ accessor: 'approval-2' });
        release();
        expect(await older).toMatchObject({ code });
        await expect(kv.read('app')).rejects.toMatchObject({ accessor: 'approval-2' });
        expect(requests).toBe(2);
      },
    );

    it('reports a background APPROVAL_PENDING in an event and in the error of the next read', async () => {
      const kv = (await cache({ ttlMs: 1000, maxAgeMs: 60_000 })).kv('secret');
      await kv.read('app');
      holdBack();
      await clock.advance(2000);
      expect(await kv.read('app', { stale: true })).toMatchObject({ from: 'stale' });
      await clock.settle();
      expect(events.at(-1)).toMatchObject({
        type: 'refresh-failed',
        code: 'APPROVAL_PENDING',
        approval: { accessor: 'approval-1', ttlSeconds: 600 },
      });
      expect(inspect(events, { depth: 9 })).not.toContain('canary');
      const error = await kv.read('app', { stale: true }).catch((thrown: unknown) => thrown);
      expect(error).toBeInstanceOf(ApprovalPendingError);
      expect(reveal((error as ApprovalPendingError).token)).toBe('s.canary-wrapping-token-1');
      expect(requests).toBe(1);
    });

    it('still evicts other secrets when their ttlMs has passed', async () => {
      const secrets = await cache({ ttlMs: 1000 });
      server.secrets.set('other', { version: 1, data: {} });
      holdBack();
      await expect(secrets.kv('secret').read('app')).rejects.toMatchObject({ code: 'APPROVAL_PENDING' });
      await clock.advance(500);
      await secrets.kv('secret').read('other');
      expect(secrets.size).toBe(2);
      await clock.advance(1002);
      expect(secrets.size).toBe(1);
      secrets.clear();
      expect(clock.timers).toBe(0);
    });
  });

  it('reads a secret from the server again after it was written or deleted through the cache', async () => {
    const kv = (await cache()).kv('secret');
    await kv.read('app');
    await kv.read('app', { version: 1 });
    await kv.write('app', { password: 'mine' });
    expect(await kv.read('app')).toMatchObject({ from: 'server', data: { password: 'mine' } });
    expect(await kv.read('app', { version: 1 })).toMatchObject({ from: 'server' });
    await kv.delete('app');
    await expect(kv.read('app')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  it('does not cache the response to a read that began before a write to that secret', async () => {
    let release: () => void = () => {};
    let slow = true;
    const vault = server.client({
      transport: async request => {
        const response = await server.transport(request);
        if (slow && request.method === 'GET') await new Promise<void>(resolve => (release = resolve));
        return response;
      },
    });
    const { client_token } = await vault.auth
      .approle()
      .login({ role_id: server.roleId, secret_id: 'canary-secret-id-1' });
    const kv = secretCache(vault.withToken(client_token)).kv('secret');
    const old = kv.read('app');
    await clock.settle();
    slow = false;
    await kv.write('app', { password: 'mine' });
    release();
    expect(await old).toMatchObject({ data: { password: 'first' } });
    expect(await kv.read('app')).toMatchObject({ from: 'server', data: { password: 'mine' } });
  });

  it('evicts a secret after a failed write, which the server may have applied', async () => {
    const kv = (await cache()).kv('secret');
    await kv.read('app');
    server.fault = what => (what.startsWith('POST') ? { code: 'ECONNRESET' } : undefined);
    await expect(kv.write('app', { password: 'perhaps' })).rejects.toMatchObject({ code: 'NETWORK' });
    expect(await kv.read('app')).toMatchObject({ from: 'server' });
  });

  it('returns the data of the fallback option only while the server is unavailable, and emits a fallback event each time', async () => {
    const kv = (await cache()).kv('secret');
    const fallback = { password: 'from-the-file' };
    expect(await kv.read('app', { fallback })).toMatchObject({ from: 'server' });
    server.fault = () => sealed;
    await expect(kv.read('other')).rejects.toMatchObject({ code: 'SEALED' });
    for (let times = 0; times < 2; times++) {
      expect(await kv.read('other', { fallback: async () => fallback })).toEqual({
        data: fallback,
        metadata: undefined,
        from: 'fallback',
        ageMs: 0,
      });
    }
    expect(events.filter(({ type }) => type === 'fallback')).toMatchObject([
      { mount: 'secret', path: 'other', code: 'SEALED' },
      { mount: 'secret', path: 'other', code: 'SEALED' },
    ]);
    server.fault = () => undefined;
    await expect(kv.read('denied', { fallback })).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    await expect(kv.read('other', { fallback })).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  it.each([
    ['throws', () => Promise.reject(new Error('canary-secret in here'))],
    ['returns nothing', () => undefined as never],
  ])("throws the server's error and emits an event if fallback() %s", async (_how, fallback) => {
    const kv = (await cache()).kv('secret');
    server.fault = () => sealed;
    await expect(kv.read('app', { fallback })).rejects.toMatchObject({ code: 'SEALED' });
    expect(events.map(({ type }) => type)).toEqual(['refresh-failed', 'fallback-failed']);
    expect(JSON.stringify(events)).not.toContain('canary');
  });

  it('lets a reader abort a read whose fallback function hangs', async () => {
    const kv = (await cache()).kv('secret');
    server.fault = () => sealed;
    const controller = new AbortController();
    const reading = kv.read('app', {
      fallback: () => new Promise<never>(() => {}),
      signal: controller.signal,
    });
    reading.catch(() => {});
    await clock.settle();
    controller.abort();
    await expect(reading).rejects.toMatchObject({ code: 'ABORTED' });
  });

  it('keeps at most maxEntries secrets, and evicts unused ones first', async () => {
    const kept = await cache({ maxEntries: 3 });
    const kv = kept.kv('secret');
    for (const name of ['a', 'b', 'c', 'd']) server.secrets.set(name, { version: 1, data: { name } });
    await kv.read('a');
    await kv.read('b');
    await kv.read('c');
    await kv.read('a');
    await kv.read('d');
    expect(kept.size).toBe(3);
    expect(await kv.read('a')).toMatchObject({ from: 'cache' });
    expect(await kv.read('b')).toMatchObject({ from: 'server' });
  });

  it.each(['objects', 'bytes'] as const)(
    'caches a new secret at maxEntries even if every entry was used recently (keep: %s)',
    async keep => {
      const kept = await cache({ maxEntries: 2, keep });
      const kv = kept.kv('secret');
      for (const name of ['a', 'b', 'c']) server.secrets.set(name, { version: 1, data: { name } });
      for (const name of ['a', 'b', 'a', 'b']) await kv.read(name);
      expect(await kv.read('c')).toMatchObject({ from: 'server', data: { name: 'c' } });
      expect(await kv.read('c')).toMatchObject({ from: 'cache', data: { name: 'c' } });
      expect(kept.size).toBe(2);
    },
  );

  it('evicts expired secrets with one timer, and has no timer when it is empty', async () => {
    const kept = await cache({ ttlMs: 1000, maxAgeMs: 5000 });
    await kept.kv('secret').read('app');
    expect(clock.timers).toBe(1);
    await clock.advance(5001);
    expect(kept.size).toBe(0);
    expect(clock.timers).toBe(0);
  });

  it('with keep: "bytes" overwrites its secrets with zeros on clear()', async () => {
    const seen: Uint8Array[] = [];
    const fill = Uint8Array.prototype.fill;
    Uint8Array.prototype.fill = function (this: Uint8Array, ...filling: Parameters<typeof fill>) {
      seen.push(this);
      return fill.apply(this, filling);
    } as typeof fill;
    try {
      const kept = await cache({ keep: 'bytes' });
      const kv = kept.kv('secret');
      expect(await kv.read('app')).toMatchObject({ data: { password: 'first' } });
      expect(await kv.read('app')).toMatchObject({ from: 'cache', data: { password: 'first' } });
      kept.clear();
    } finally {
      Uint8Array.prototype.fill = fill;
    }
    const wiped = seen.filter(bytes => bytes.length === '{"password":"first"}'.length);
    expect(wiped.length).toBe(1);
    expect(wiped[0]?.every(byte => byte === 0)).toBe(true);
  });

  it('shares frozen objects, so that no reader can change them for other readers', async () => {
    const kv = (await cache()).kv('secret');
    const { data } = await kv.read('app');
    expect(() => Object.assign(data as object, { password: 'x' })).toThrow(TypeError);
  });

  it('caches a path separately for each namespace, secret version and KV engine version', async () => {
    const kept = await cache();
    await kept.kv('secret').read('app');
    expect(await kept.kv('secret', { namespace: 'team' }).read('app')).toMatchObject({ from: 'server' });
    expect(await kept.kv('secret').read('app', { version: 1 })).toMatchObject({ from: 'server' });
    await kept.kv1('secret').read('data/app');
    expect(kept.size).toBe(4);
  });

  it("does not serve a secret from its client's namespace to a read in the root namespace", async () => {
    const kept = secretCache((await client()).withNamespace('team'));
    await kept.kv('secret').read('app');
    expect(await kept.kv('secret', { namespace: '' }).read('app')).toMatchObject({ from: 'server' });
  });

  it('of a session keeps separate entries for each logged-in identity, and is cleared when the session closes', async () => {
    const session = await openSession(
      server.client(),
      appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' }),
    );
    let identity = 'one';
    const { vault, signal } = session;
    const kept = secretCache({
      vault,
      signal,
      get identity() {
        return identity;
      },
    });
    const kv = kept.kv('secret');
    await kv.read('app');
    identity = 'two';
    expect(await kv.read('app')).toMatchObject({ from: 'server' });
    identity = 'one';
    expect(await kv.read('app')).toMatchObject({ from: 'cache' });
    await session.close();
    expect(kept.size).toBe(0);
    await expect(kv.read('app')).rejects.toMatchObject({ code: 'SESSION_CLOSED' });
  });

  it('of a session aborts a refresh in the background when the session closes', async () => {
    const session = await openSession(
      server.client(),
      appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' }),
    );
    const codes: unknown[] = [];
    const onEvent = ({ code }: { code?: unknown }) => codes.push(code);
    const kv = secretCache(session, { ttlMs: 1000, maxAgeMs: 60_000, onEvent }).kv('secret');
    await kv.read('app');
    server.fault = what => (what.includes('secret/') ? 'hang' : undefined);
    await clock.advance(2000);
    await kv.read('app', { stale: true });
    const closing = session.close();
    await clock.settle();
    expect([codes.at(-1), server.alive()]).toEqual(['ABORTED', []]);
    await closing;
  });

  it.each([
    ['is sealed', sealed],
    ['denies logins', { status: 403, errors: ['permission denied'] }],
  ] as const)(
    'of a session returns stale secrets when the token has expired and the server %s',
    async (_how, fault) => {
      const session = await openSession(
        server.client(),
        appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' }),
        { waitMs: 1000 },
      );
      const kv = secretCache(session, { ttlMs: 1000, maxAgeMs: 86_400_000 }).kv('secret');
      await kv.read('app');
      server.fault = what => (what.includes('auth/') ? fault : undefined);
      await clock.advance(2 * 3_600_000);
      expect(session.health().ready).toBe(false);
      expect(await kv.read('app', { stale: true })).toMatchObject({ from: 'stale' });
      await clock.advance(2000);
      expect(await kv.read('app', { stale: true })).toMatchObject({ from: 'stale' });
      await session.close();
    },
  );

  it.each([
    [{ ttlMs: -1 }, 'ttlMs: must be a number, 0 or more'],
    [{ ttlMs: 100, maxAgeMs: 50 }, 'maxAgeMs: must be a number, 100 or more'],
    [{ maxEntries: 0 }, 'maxEntries: must be a number, 1 or more'],
    [{ ttlMs: Number.NaN }, 'ttlMs: must be a number, 0 or more'],
  ])('rejects the options %j', async (options, message) => {
    await expect(cache(options)).rejects.toThrow(message);
  });
});
