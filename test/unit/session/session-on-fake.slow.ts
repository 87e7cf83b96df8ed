import { beforeEach, describe, expect, it } from 'vitest';
import { CredentialsError } from '../../../src/auth/credentials-error.ts';
import { VaultClient } from '../../../src/client.ts';
import { isVaultError } from '../../../src/core/errors.ts';
import { reveal } from '../../../src/core/secret.ts';
import { rotateSecretId } from '../../../src/lifecycle/credentials/rotate-secret-id.ts';
import { appRole } from '../../../src/session/methods/approle-method.ts';
import type { AuthMethod, GrantedToken } from '../../../src/session/methods/auth-method.ts';
import { wrappedSecretId } from '../../../src/session/methods/index.ts';
import { tokenMethod } from '../../../src/session/methods/token-method.ts';
import { openSession } from '../../../src/session/open-session.ts';
import type { Session } from '../../../src/session/session.ts';
import type { SessionEvent } from '../../../src/session/session-event.ts';
import type { SessionOptions } from '../../../src/session/session-options.ts';
import {
  createFakeVault,
  type FakeCluster,
  type FakeVault,
  type SeedRole,
} from '../../../src/testing/index.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

/** The example from the doc comment of `AuthMethod`. */
const userpass = (name: string, password: () => Promise<string>): AuthMethod => {
  let rejected: string | undefined;
  return {
    name: 'userpass',
    async login({ vault, signal, reason }) {
      const text = await password();
      if (text === rejected && reason !== 'asked') throw new CredentialsError('userpass: rejected already');
      try {
        const { body } = await vault.send({
          route: 'POST /auth/userpass/login/{name}',
          params: { name },
          body: { password: text },
          repeat: 'unsent',
          signal,
        });
        return (body as { auth: GrantedToken }).auth;
      } catch (error) {
        if (isVaultError(error, 'CREDENTIALS_REJECTED')) rejected = text;
        throw error;
      }
    },
  };
};

const hour = 3_600_000;
const day = 24 * hour;
const policy = 'path "secret/data/app" { capabilities = ["read"] }';

/** Months of virtual time take seconds on a busy machine. */
const timeout = 60_000;

describe.each(['openbao-2.7', 'openbao-2.6', 'vault-1.21'] as const)(
  'a session on the fake %s',
  {
    timeout,
  },
  flavor => {
    let clock: VirtualClock;
    let fake: FakeVault;
    let root: VaultClient;
    let events: SessionEvent[];

    beforeEach(() => {
      clock = new VirtualClock();
      fake = createFakeVault({ flavor, now: () => clock.nowMs(), seed: 7, rootToken: 'root' });
      clock.onMove = () => fake.clock.advance(0);
      root = client({ token: 'root' });
      events = [];
    });

    function client(options: { token?: string } = {}): VaultClient {
      return new VaultClient({
        address: fake.url,
        transport: fake.transport,
        clock,
        random: () => 0.5,
        ...options,
      });
    }

    function role(settings: SeedRole = {}): void {
      fake.seed({
        policies: { app: policy },
        kv: { 'secret/app': { password: 'first' } },
        approle: {
          app: {
            role_id: 'role-1',
            secret_id: 'secret-1',
            token_policies: ['app'],
            token_ttl: '1h',
            ...settings,
          },
        },
      });
    }

    async function open(
      method: AuthMethod = appRole({ roleId: 'role-1', secretId: 'secret-1' }),
      options: SessionOptions = {},
    ): Promise<Session<VaultClient>> {
      return await openSession(client(), method, { onEvent: event => events.push(event), ...options });
    }

    function count(type: SessionEvent['type']): number {
      return events.filter(event => event.type === type).length;
    }

    async function read(session: Session<VaultClient>): Promise<void> {
      await session.vault.kv('secret').read('app');
    }

    async function accessorOf(session: Session<VaultClient>): Promise<string> {
      return (await session.vault.auth.token.lookupSelf()).accessor;
    }

    it('reads without a failure for three months with a token_max_ttl of 4 h, and leaves no replaced token valid', async () => {
      role({ token_max_ttl: '4h' });
      const session = await open();
      for (let hours = 0; hours < 90 * 24; hours++) {
        await clock.advance(hour);
        await read(session);
      }
      expect(count('token-lost') + count('token-expired') + count('login-failed')).toBe(0);
      expect(count('login')).toBeGreaterThan(530);
      expect(count('login')).toBeLessThan(720);
      const alive = fake.inspect.tokens().filter(({ policies }) => policies.includes('app'));
      expect(alive.length).toBe(1);
      await session.close();
      expect(fake.inspect.tokens().filter(({ policies }) => policies.includes('app'))).toEqual([]);
    });

    it('renews a periodic token for a year', async () => {
      role({ token_period: '24h' });
      const session = await open();
      for (let days = 0; days < 365; days++) await clock.advance(day);
      await read(session);
      expect(count('login')).toBe(1);
      await session.close();
    });

    it.each([-7, 7])('never loses its token when the server clock is %i hours off', async hoursOff => {
      fake = createFakeVault({
        flavor,
        now: () => clock.nowMs() + hoursOff * hour,
        seed: 7,
        rootToken: 'root',
      });
      role({ token_max_ttl: '4h' });
      const session = await open();
      const leftMs = (session.expiresAt?.getTime() ?? 0) - clock.nowMs();
      expect(leftMs).toBe(hour);
      for (let hours = 0; hours < 48; hours++) {
        await clock.advance(hour);
        await read(session);
      }
      expect(count('token-lost') + count('token-expired') + count('clock-jumped')).toBe(0);
      await session.close();
    });

    it('logs in once for 1000 readers whose token has expired, and none of them fails', async () => {
      role();
      const session = await open();
      fake.faults.on({ path: 'auth/token/renew-self' }).respond(500, { errors: ['internal error'] });
      fake.faults.on({ path: 'auth/approle/login' }).respond(500, { errors: ['internal error'] });
      await clock.advance(1.1 * hour);
      expect(session.health()).toMatchObject({ state: 'expired', ready: false });
      fake.faults.clear();
      const before = fake.requests
        .match({ path: 'auth/approle/login' })
        .filter(({ status }) => status === 200);
      const reads = Promise.allSettled(Array.from({ length: 1000 }, () => read(session)));
      await clock.advance(2000);
      expect((await reads).filter(({ status }) => status === 'rejected')).toEqual([]);
      const after = fake.requests
        .match({ path: 'auth/approle/login' })
        .filter(({ status }) => status === 200);
      expect(after.length - before.length).toBe(1);
      await session.close();
    });

    it('logs in once for 1000 readers whose tokens were all revoked, and none of them fails', async () => {
      role();
      const session = await open();
      await root.sys.leases.revokePrefix('auth/approle/login');
      const reads = await Promise.allSettled(Array.from({ length: 1000 }, () => read(session)));
      expect(reads.filter(({ status }) => status === 'rejected')).toEqual([]);
      expect(events.map(({ type }) => type)).toEqual(['login', 'token-lost', 'login']);
      await session.close();
    });

    it('logs in again when its token was revoked by its accessor', async () => {
      role();
      const session = await open();
      await root.auth.token.revokeAccessor(await accessorOf(session));
      await read(session);
      expect(count('login')).toBe(2);
      await session.close();
    });

    it('throws PERMISSION_DENIED for a denied path without a new login, even if the token may not call lookup-self', async () => {
      role({ token_no_default_policy: true });
      const session = await open();
      await expect(session.vault.sys.mounts.list()).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
      expect(count('login')).toBe(1);
      await session.close();
      expect(count('revoke-failed')).toBe(1);
    });

    it('sends a destroyed secret_id only once, so the role is not locked, and picks up a new one', async () => {
      role();
      let secretId = 'secret-1';
      const session = await open(appRole({ roleId: 'role-1', secretId: () => secretId }));
      await root.auth.approle().destroySecretId('app', 'secret-1');
      await root.auth.token.revokeAccessor(await accessorOf(session));
      await expect(read(session)).rejects.toMatchObject({ code: 'CREDENTIALS_REJECTED' });
      await clock.advance(6 * hour);
      const sent = fake.requests.match({ path: 'auth/approle/login' });
      expect(sent.map(({ status }) => status)).toEqual([200, 400]);
      secretId = (await root.auth.approle().createSecretId('app')).secret_id;
      await clock.advance(60_000);
      await read(session);
      await session.close();
    });

    it('logs in again after a lockout', async () => {
      role();
      const session = await open();
      for (let attempt = 0; attempt < 5; attempt++) {
        const wrong = client().auth.approle().login({ role_id: 'role-1', secret_id: 'wrong' });
        await expect(wrong).rejects.toMatchObject({ code: 'CREDENTIALS_REJECTED' });
      }
      await root.auth.token.revokeAccessor(await accessorOf(session));
      await expect(read(session)).rejects.toMatchObject({ code: 'LOGIN_FAILED', retryable: true });
      expect(events.at(-1)).toMatchObject({
        type: 'login-failed',
        message: expect.stringContaining(
          'five rejected logins lock the role for 15 minutes; the next attempt is at',
        ),
      });
      await clock.advance(16 * 60_000 + 300_000);
      await read(session);
      expect(count('login-failed')).toBeLessThan(10);
      await session.close();
    });

    it('with the custom userpass AuthMethod from the docs sends an outdated password only once, and then picks up the new one', async () => {
      const user = async (password: string): Promise<void> => {
        const body = { password, token_ttl: '1m', token_max_ttl: '2m' };
        await root.send({ route: 'POST /auth/userpass/users/{name}', params: { name: 'app' }, body });
      };
      await root.sys.auth.enable('userpass', { type: 'userpass' });
      await user('first');
      let known = 'first';
      const session = await open(userpass('app', async () => known));
      await user('second');
      await clock.advance(hour);
      expect(fake.requests.match({ path: 'auth/userpass/login/app' })).toHaveLength(2);
      known = 'second';
      await clock.advance(30_000);
      expect(session.health().ready).toBe(true);
      await session.close();
    });

    it('uses a token until it expires when the role was deleted', async () => {
      role();
      const session = await open();
      await root.auth.approle().deleteRole('app');
      await clock.advance(0.5 * hour);
      await read(session);
      await clock.advance(hour);
      await expect(read(session)).rejects.toMatchObject({ code: 'CREDENTIALS_REJECTED' });
      await session.close();
    });

    it('keeps reading without a "token-lost" event when its role issues batch tokens or limited-use tokens', async () => {
      role({ token_type: 'batch' });
      const batch = await open();
      for (let hours = 0; hours < 48; hours++) {
        await clock.advance(hour);
        await read(batch);
      }
      await batch.close();
      expect(new Set(events.map(({ type }) => type))).toEqual(new Set(['login', 'closed']));

      events.length = 0;
      await root.auth.approle().writeRole('app', { token_type: 'service', token_num_uses: 5 });
      const limited = await open();
      for (let reads = 0; reads < 100; reads++) await read(limited);
      expect(count('token-lost')).toBe(0);
      await limited.close();
    });

    it('does not revoke an externally issued token', async () => {
      role();
      const { client_token, accessor } = await root.auth.token.create({ policies: ['app'], ttl: '1h' });
      const session = await open(tokenMethod(client_token));
      await clock.advance(3 * hour);
      await read(session);
      await session.close();
      expect((await root.auth.token.lookupAccessor(accessor)).ttl).toBeGreaterThan(0);
    });

    it('unwraps a secret_id once, and rejects a used or forged wrapping token', async () => {
      role();
      const wrap = await root.auth.approle().createWrappedSecretId('app', {}, { ttl: '5m' });
      const session = await open(
        appRole({ roleId: 'role-1', secretId: wrappedSecretId({ wrappingToken: wrap.token, role: 'app' }) }),
      );
      await session.login();
      await session.close();
      const again = wrappedSecretId({ wrappingToken: wrap.token, role: 'app' });
      await expect(open(appRole({ roleId: 'role-1', secretId: again }))).rejects.toMatchObject({
        code: 'WRAPPING_TOKEN_INVALID',
      });
      const forged = await root.sys.wrapping.wrap({ secret_id: 'secret-1' }, { ttl: '5m' });
      const tampered = wrappedSecretId({ wrappingToken: forged.token, role: 'app' });
      await expect(open(appRole({ roleId: 'role-1', secretId: tampered }))).rejects.toMatchObject({
        code: 'WRAP_TAMPERED',
      });
    });

    it('retries the unwrap of a secret_id after an election', async () => {
      role();
      const { token } = await root.auth.approle().createWrappedSecretId('app', {}, { ttl: '5m' });
      const unwrapping = fake.faults.on({ path: 'sys/wrapping/unwrap' });
      unwrapping.respond(500, { errors: ['local node not active but active cluster node not found'] });
      const secretId = wrappedSecretId({ wrappingToken: token, role: 'app' });
      const opening = open(appRole({ roleId: 'role-1', secretId }));
      opening.catch(() => {});
      await clock.advance(1000);
      fake.faults.clear();
      await clock.advance(10_000);
      await (await opening).close();
    });

    it('unwraps a secret_id once for all logins, even if the unwrap outlasts the login timeout', async () => {
      role();
      const { token } = await root.auth.approle().createWrappedSecretId('app', {}, { ttl: '5m' });
      fake.faults.on({ path: 'sys/wrapping/unwrap' }).delay('15s');
      const secretId = wrappedSecretId({ wrappingToken: token, role: 'app' });
      const opening = [1, 2].map(() => open(appRole({ roleId: 'role-1', secretId })));
      for (const each of opening) each.catch(() => {});
      await clock.advance(29_000);
      for (const session of await Promise.all(opening)) await session.close();
    });

    it.each([
      ['create', { path: 'auth/approle/role/app/secret-id', method: 'POST' }],
      ['login', { path: 'auth/approle/login' }],
      ['role-id', { path: 'auth/approle/role/app/role-id' }],
    ])('keeps the old secret_id when the "%s" request of rotateSecretId fails', async (_step, match) => {
      role();
      fake.faults.on(match).respond(500, { errors: ['internal error'] });
      const store = (): void => {
        throw new Error('store must not be called');
      };
      const rotating = rotateSecretId(client({ token: 'root' }), {
        role: 'app',
        old: { secretId: 'secret-1' },
        store,
      }).catch((error: unknown) => error);
      await clock.advance(60_000);
      expect(await rotating).toMatchObject({ code: 'SERVER_ERROR' });
      fake.faults.clear();
      expect((await root.auth.approle().listSecretIdAccessors('app')).length).toBe(1);
      await (await open()).close();
    });

    it('keeps the old secret_id valid when rotateSecretId cannot store the new one', async () => {
      role();
      const store = async (): Promise<void> => await Promise.reject(new Error('the disk is full'));
      const rotating = rotateSecretId(root, { role: 'app', old: { secretId: 'secret-1' }, store });
      await expect(rotating).rejects.toThrow('the disk is full');
      expect((await root.auth.approle().listSecretIdAccessors('app')).length).toBe(1);
      await (await open()).close();
    });

    it('lets rotateSecretId store the real secret_id in KV, not the redacted form of a Secret', async () => {
      role();
      const kv = root.kv('secret');
      await rotateSecretId(root, {
        role: 'app',
        old: { secretId: 'secret-1' },
        store: async secretId => void (await kv.write('ci/app', { secret_id: secretId })),
      });
      const { data } = await kv.read<{ secret_id: string }>('ci/app');
      await (await open(appRole({ roleId: 'role-1', secretId: data?.secret_id ?? '' }))).close();
    });

    it('logs in with the secret_id from rotateSecretId, which verifies a single-use one by a lookup instead of a login', async () => {
      role();
      const stored: string[] = [];
      const store = (secretId: Parameters<Parameters<typeof rotateSecretId>[1]['store']>[0]): void => {
        stored.push(reveal(secretId));
      };
      const first = await rotateSecretId(root, { role: 'app', old: { secretId: 'secret-1' }, store });
      expect(first).toMatchObject({ provedBy: 'login', oldDestroyed: true });
      await expect(open()).rejects.toMatchObject({ code: 'CREDENTIALS_REJECTED' });
      await (await open(appRole({ roleId: 'role-1', secretId: stored[0] ?? '' }))).close();
      const once = await rotateSecretId(root, {
        role: 'app',
        old: { accessor: first.accessor },
        request: { num_uses: 1 },
        store,
      });
      expect(once.provedBy).toBe('lookup');
      await (await open(appRole({ roleId: 'role-1', secretId: stored[1] ?? '' }))).close();
    });

    it.each([
      ['returns 502 pages', () => fake.faults.on({}).respond(502, 'Bad Gateway')],
      ['limits the rate', () => fake.faults.on({}).respond(429, { errors: ['rate limit quota exceeded'] })],
      ['resets every connection', () => fake.faults.on({}).reset('before')],
      ['truncates responses', () => fake.faults.on({}).reset({ midBody: 10 })],
      ['applies requests and then resets the connection', () => fake.faults.on({}).reset('after-commit')],
      ['never responds', () => fake.faults.on({}).hang()],
      ['has no audit device that works', () => fake.faults.auditFailure('all')],
    ])('keeps its token while the server %s, and recovers afterwards', async (_how, injectFault) => {
      role();
      if (flavor === 'vault-1.21') {
        await root.sys.audit.enable('file', { type: 'file', options: { file_path: 'stdout' } });
      }
      const session = await open();
      injectFault();
      await clock.advance(0.8 * hour);
      expect(session.health().ready).toBe(true);
      fake.faults.clear();
      await clock.advance(60_000);
      await read(session);
      expect(session.health().state).toBe('fresh');
      expect(count('token-lost') + count('token-expired')).toBe(0);
      await session.close();
    });
  },
);

describe.each(['openbao-2.7', 'openbao-2.6', 'vault-1.21'] as const)(
  'a session on a fake cluster %s',
  { timeout },
  flavor => {
    let clock: VirtualClock;
    let cluster: FakeCluster;
    let keys: readonly string[];
    let events: SessionEvent[];

    async function open(ttl: string): Promise<Session<VaultClient>> {
      clock = new VirtualClock();
      const unsealed = unsealedCluster(
        { flavor, now: () => clock.nowMs(), seed: 7 },
        { shares: 1, threshold: 1 },
      );
      ({ fake: cluster, shares: keys } = unsealed);
      clock.onMove = () => cluster.clock.advance(0);
      events = [];
      cluster.seed({
        mounts: { secret: { type: 'kv', options: { version: '2' } } },
        policies: { app: policy },
        kv: { 'secret/app': { password: 'first' } },
        approle: {
          app: {
            role_id: 'role-1',
            secret_id: 'secret-1',
            token_policies: ['app'],
            token_ttl: ttl,
            token_max_ttl: ttl,
          },
        },
      });
      const vault = unsealed.connect({ token: undefined, clock });
      return await openSession(vault, appRole({ roleId: 'role-1', secretId: 'secret-1' }), {
        onEvent: event => events.push(event),
      });
    }

    async function reads(session: Session<VaultClient>, timeoutMs = 2000): Promise<boolean> {
      let good = false;
      const reading = session.vault.kv('secret').read('app', { timeoutMs });
      reading.then(
        () => {
          good = true;
        },
        () => {},
      );
      await clock.advance(timeoutMs);
      return good;
    }

    it('keeps its token when the leader dies, and reads again after the election', async () => {
      const session = await open('1h');
      cluster.kill(cluster.leader()?.id ?? '');
      await clock.advanceUntil(() => cluster.leader() !== undefined, 60_000);
      expect(await reads(session)).toBe(true);
      expect(events.map(({ type }) => type)).toEqual(['login']);
      await session.close();
    });

    it('reads again after the leader hung for 30 s, longer than the token TTL of 20 s', async () => {
      const session = await open('20s');
      const leader = cluster.leader()?.id ?? '';
      cluster.pause(leader);
      await clock.advance(30_000);
      cluster.resume(leader);
      await clock.advance(15_000);
      expect(await reads(session)).toBe(true);
      expect(events.filter(({ type }) => type === 'login').length).toBeLessThanOrEqual(5);
      const closing = session.close();
      await clock.advance(10_000);
      await closing;
    });

    it('recovers within two seconds when all nodes were sealed for 60 seconds', async () => {
      const session = await open('20s');
      for (const { id } of cluster.nodes) cluster.restart(id);
      await clock.advance(60_000);
      expect(session.health()).toMatchObject({ state: 'expired', ready: false });
      const [address = '', ...nodes] = cluster.nodes.map(({ url }) => url);
      const plain = new VaultClient({ address, nodes, transport: cluster.transport, clock });
      const waiting = session.vault.kv('secret').read('app');
      waiting.catch(() => {});
      for (const { url } of cluster.nodes) {
        await plain.withNode(url).sys.unseal({ key: keys[0] ?? '' });
      }
      await clock.advanceUntil(() => cluster.leader() !== undefined, 60_000);
      expect(await reads(session)).toBe(true);
      await session.close();
    });
  },
);
