import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  ApprovalPendingError,
  appRole,
  openSession,
  Secret,
  tokenMethod,
  type VaultClient,
} from '../../../src/index.ts';
import { rotateSecretId } from '../../../src/lifecycle/credentials/rotate-secret-id.ts';
import { wrappedSecretId } from '../../../src/session/methods/index.ts';
import { describeOnServers, showLogsOfFailedTests } from '../../servers/vitest/index.ts';
import { eventLog, pause, type SessionServer, startReaders, startSessionServer } from './session-setup.ts';

const timeout = 60_000;

describeOnServers('a session on one node', flavor => {
  let server: SessionServer;

  beforeAll(async () => {
    server = await startSessionServer({ flavor: flavor.id });
  }, 120_000);

  afterAll(async () => {
    await server?.[Symbol.asyncDispose]();
  });
  showLogsOfFailedTests(() => server?.cluster);

  /** Whether the server still knows a token by its accessor. */
  async function alive(accessor: string): Promise<boolean> {
    return await server.root.auth.token.lookupAccessor(accessor).then(
      () => true,
      () => false,
    );
  }

  async function accessorOf(vault: VaultClient): Promise<string> {
    return (await vault.auth.token.lookupSelf()).accessor;
  }

  it('replaces tokens at their max TTL without a failed read, and revokes each of them', {
    timeout,
  }, async () => {
    const { method } = await server.role('max', { token_ttl: '3s', token_max_ttl: '5s' });
    const log = eventLog();
    const session = await openSession(server.client(), method, { onEvent: log.onEvent });
    const readers = startReaders(session.vault, 5);
    await pause(16_000);
    await readers.stop();
    expect(readers.failures).toEqual([]);
    expect(readers.reads).toBeGreaterThan(500);
    expect(log.all).toContainEqual(expect.objectContaining({ type: 'renewed', capped: true }));
    expect(log.count('login')).toBeGreaterThanOrEqual(4);
    expect(log.count('login')).toBeLessThanOrEqual(6);
    expect(log.count('token-lost') + log.count('token-expired')).toBe(0);
    await session.close();
    expect(log.count('token-revoked')).toBe(log.count('login'));
  });

  it.each([
    [
      'all tokens of the auth method are revoked',
      async () => await server.root.sys.leases.revokePrefix('auth/approle/login'),
    ],
    [
      'its token is revoked by accessor',
      async (vault: VaultClient) => await server.root.auth.token.revokeAccessor(await accessorOf(vault)),
    ],
  ])('logs in again only once, and fails no read, after %s', { timeout }, async (_what, revoke) => {
    const { method } = await server.role('revoked', { token_ttl: '10m' });
    const log = eventLog();
    const session = await openSession(server.client(), method, { onEvent: log.onEvent });
    const readers = startReaders(session.vault, 50, 5);
    await pause(500);
    await revoke(session.vault);
    const burst = await Promise.allSettled(
      Array.from({ length: 500 }, () => session.vault.kv('secret').read('app')),
    );
    await pause(500);
    await readers.stop();
    expect(readers.failures).toEqual([]);
    expect(burst.filter(({ status }) => status === 'rejected')).toEqual([]);
    expect(log.all.map(({ type }) => type)).toEqual(['login', 'token-lost', 'login']);
    await session.close();
  });

  it('throws PERMISSION_DENIED for a denied path, and keeps its token', { timeout }, async () => {
    const { method } = await server.role('denied', { token_no_default_policy: true });
    const log = eventLog();
    const session = await openSession(server.client(), method, { onEvent: log.onEvent });
    for (let attempts = 0; attempts < 5; attempts++) {
      await expect(session.vault.sys.mounts.list()).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
    }
    await session.vault.kv('secret').read('app');
    expect(log.count('login')).toBe(1);
    await session.close();
    // Without the default policy, the token may not revoke itself.
    expect(log.count('revoke-failed')).toBe(1);
  });

  it('stops after one rejected login if its secret_id is destroyed, and recovers with a new one', {
    timeout,
  }, async () => {
    const { name, roleId, secretId } = await server.role('destroyed', { token_ttl: '10m' });
    let current = secretId;
    const log = eventLog();
    const method = appRole({ roleId, secretId: () => current });
    const session = await openSession(server.client(), method, { onEvent: log.onEvent });
    await server.root.auth.approle().destroySecretId(name, secretId);
    await session.vault.kv('secret').read('app'); // tokens outlive their secret_id
    await server.root.auth.token.revokeAccessor(await accessorOf(session.vault));
    await expect(session.vault.kv('secret').read('app')).rejects.toMatchObject({
      code: 'CREDENTIALS_REJECTED',
    });
    await pause(5000);
    await expect(session.vault.kv('secret').read('app')).rejects.toMatchObject({
      code: 'CREDENTIALS_REJECTED',
    });
    expect(session.health()).toMatchObject({ state: 'revoked', ready: false });
    const sent = log.all.filter(event => event.type === 'login-failed' && event.message.includes('400'));
    expect(sent.length).toBe(1);
    current = (await server.root.auth.approle().createSecretId(name)).secret_id;
    await expect.poll(() => session.health().state, { timeout: 31_000 }).toBe('fresh');
    await session.vault.kv('secret').read('app');
    await session.close();
  });

  it('uses its token until it expires if the role is deleted, then throws CREDENTIALS_REJECTED', {
    timeout,
  }, async () => {
    const { name, method } = await server.role('deleted', { token_ttl: '4s', token_max_ttl: '60s' });
    const log = eventLog();
    const session = await openSession(server.client(), method, { onEvent: log.onEvent });
    await server.root.auth.approle().deleteRole(name);
    await session.vault.kv('secret').read('app');
    await pause(6000);
    expect(session.health()).toMatchObject({ state: 'expired', reason: { code: 'CREDENTIALS_REJECTED' } });
    await expect(session.vault.kv('secret').read('app')).rejects.toMatchObject({
      code: 'CREDENTIALS_REJECTED',
    });
    await session.close();
  });

  it('recovers after a user lockout that another client caused', { timeout }, async () => {
    const lockout = { lockout_threshold: '3', lockout_duration: '6s', lockout_counter_reset_duration: '6s' };
    const tune = (settings: Record<string, unknown>): Promise<unknown> =>
      server.root.send({ route: 'POST /sys/auth/approle/tune', body: { user_lockout_config: settings } });
    await tune(lockout);
    const { method, roleId } = await server.role('locked', { token_ttl: '10m' });
    const log = eventLog();
    const session = await openSession(server.client(), method, {
      onEvent: log.onEvent,
      deniedBackoff: { minMs: 2000, maxMs: 2000 },
    });
    for (let attempts = 0; attempts < 3; attempts++) {
      const wrong = { role_id: roleId, secret_id: 'wrong' };
      await expect(server.client().auth.approle().login(wrong)).rejects.toMatchObject({
        code: 'CREDENTIALS_REJECTED',
      });
    }
    await server.root.auth.token.revokeAccessor(await accessorOf(session.vault));
    await expect(session.vault.kv('secret').read('app')).rejects.toThrow('denies logins');
    await expect.poll(() => session.health().state, { timeout: 15_000 }).toBe('fresh');
    // Login attempts during the lockout do not extend it.
    expect(log.count('login-failed')).toBeGreaterThanOrEqual(2);
    await session.close();
    await tune({ lockout_threshold: '5', lockout_duration: '15m', lockout_counter_reset_duration: '15m' });
  });

  it('replaces batch tokens and never renews them', { timeout }, async () => {
    const { method } = await server.role('batch', { token_type: 'batch', token_ttl: '6s' });
    const log = eventLog();
    const session = await openSession(server.client(), method, { onEvent: log.onEvent });
    const readers = startReaders(session.vault, 5);
    await pause(13_000);
    await readers.stop();
    await session.close();
    expect(readers.failures).toEqual([]);
    expect(new Set(log.all.map(({ type }) => type))).toEqual(new Set(['login', 'closed']));
    expect(log.count('login')).toBeGreaterThanOrEqual(3);
  });

  it('keeps renewing a periodic token without a new login', { timeout }, async () => {
    const { method } = await server.role('periodic', { token_period: '2s' });
    const log = eventLog();
    const session = await openSession(server.client(), method, { onEvent: log.onEvent });
    await pause(9000);
    await session.vault.kv('secret').read('app');
    expect(log.count('login')).toBe(1);
    expect(log.count('renewed')).toBeGreaterThanOrEqual(5);
    await session.close();
  });

  it('replaces a token with num_uses before it is used up, so that no read fails', { timeout }, async () => {
    const { method } = await server.role('uses', { token_num_uses: 10 });
    const log = eventLog();
    const session = await openSession(server.client(), method, { onEvent: log.onEvent });
    for (let reads = 0; reads < 50; reads++) await session.vault.kv('secret').read('app');
    await Promise.all(Array.from({ length: 50 }, () => session.vault.kv('secret').read('app')));
    expect(log.count('token-lost')).toBe(0);
    expect(log.count('login')).toBeLessThanOrEqual(16);
    await session.close();
  });

  it('renews a token that the caller supplied, and does not revoke it on close', { timeout }, async () => {
    const { client_token, accessor } = await server.root.auth.token.create({ policies: ['app'], ttl: '3s' });
    const session = await openSession(server.client(), tokenMethod(new Secret(client_token)));
    await pause(5000);
    await session.vault.kv('secret').read('app');
    await session.close();
    expect(await alive(accessor)).toBe(true);
  });

  it('warns about a root token', { timeout }, async () => {
    const log = eventLog();
    const { client_token } = await server.root.auth.token.create({ policies: ['root'] });
    const session = await openSession(server.client(), tokenMethod(client_token), { onEvent: log.onEvent });
    expect(log.all[0]).toMatchObject({ type: 'login', warning: expect.stringContaining('root token') });
    await session.close();
  });

  it('unwraps a wrapped secret_id once, and reuses it for later logins', { timeout }, async () => {
    const { name, roleId } = await server.role('wrapped', { token_ttl: '2s', token_max_ttl: '2s' });
    const wrap = await server.root.auth.approle().createWrappedSecretId(name, {}, { ttl: '5m' });
    const secretId = wrappedSecretId({ wrappingToken: wrap.token, role: name });
    const log = eventLog();
    const session = await openSession(server.client(), appRole({ roleId, secretId }), {
      onEvent: log.onEvent,
    });
    await pause(4000);
    await session.vault.kv('secret').read('app');
    expect(log.count('login')).toBeGreaterThanOrEqual(2);
    await session.close();
    const second = appRole({ roleId, secretId: wrappedSecretId({ wrappingToken: wrap.token, role: name }) });
    await expect(openSession(server.client(), second)).rejects.toMatchObject({
      code: 'WRAPPING_TOKEN_INVALID',
    });
  });

  it('throws WRAP_TAMPERED for a secret_id that was unwrapped and wrapped again', { timeout }, async () => {
    const { name, roleId } = await server.role('tampered');
    const stolen = await server.root.auth.approle().createSecretId(name);
    const wrap = await server.root.sys.wrapping.wrap({ secret_id: stolen.secret_id }, { ttl: '5m' });
    const secretId = wrappedSecretId({ wrappingToken: wrap.token, role: name });
    await expect(openSession(server.client(), appRole({ roleId, secretId }))).rejects.toMatchObject({
      code: 'WRAP_TAMPERED',
      message: expect.stringContaining('was created at sys/wrapping/wrap'),
    });
    // The client only looked the token up, so it can still be unwrapped.
    const other = await server.root.sys.wrapping.unwrap<{ secret_id: string }>(wrap.token);
    expect(other.data.secret_id).toBe(stolen.secret_id);
  });

  it('rotateSecretId verifies and stores the new secret_id before it destroys the old one', {
    timeout,
  }, async () => {
    const { name, secretId, roleId } = await server.role('rotated');
    const api = server.root.auth.approle();
    let stored = '';
    const rotated = await rotateSecretId(server.root, {
      role: name,
      old: { secretId },
      store: async next => {
        expect(await api.lookupSecretId(name, secretId)).toBeDefined();
        stored = next.reveal();
      },
    });
    expect(rotated).toMatchObject({ provedBy: 'login', oldDestroyed: true });
    expect(await api.lookupSecretId(name, secretId)).toBeUndefined();
    const session = await openSession(server.client(), appRole({ roleId, secretId: stored }));
    await session.close();

    const before = await api.listSecretIdAccessors(name);
    const failing = rotateSecretId(server.root, {
      role: name,
      old: { accessor: rotated.accessor },
      store: () => Promise.reject(new Error('the disk is full')),
    });
    await expect(failing).rejects.toThrow('the disk is full');
    expect(await api.listSecretIdAccessors(name)).toEqual(before);
  });

  // No other server has control groups without a licence.
  it.skipIf(!flavor.id.startsWith('openbao-2.7.'))(
    'throws APPROVAL_PENDING, without a new login, for a read that needs control group approval',
    { timeout },
    async () => {
      const factor =
        'factor "ops" { controlled_capabilities = ["read"] identity { group_names = ["g"] approvals = 1 } }';
      const held = `path "secret/data/app" { capabilities = ["read"] control_group = { ttl = "10m" ${factor} } }`;
      await server.root.sys.policies.write('held', held);
      const { method } = await server.role('held', { token_policies: ['held'] });
      const log = eventLog();
      const session = await openSession(server.client(), method, { onEvent: log.onEvent });
      const error: unknown = await session.vault
        .kv('secret')
        .read('app')
        .catch((thrown: unknown) => thrown);
      expect(error).toBeInstanceOf(ApprovalPendingError);
      expect(error).toMatchObject({ code: 'APPROVAL_PENDING', retryable: false, ttlSeconds: 600 });
      const { token, accessor } = error as ApprovalPendingError;
      expect(accessor).not.toBe('');
      // Not approved yet.
      await expect(server.client().sys.wrapping.unwrap(token)).rejects.toMatchObject({
        code: 'WRAPPING_TOKEN_INVALID',
      });
      expect(log.count('login')).toBe(1);
      await session.close();
    },
  );
});
