import { expect } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { type Clock, systemClock } from '../../src/core/clock.ts';
import type { Transport } from '../../src/http/transport.ts';
import { appRole, openSession, type Session } from '../../src/index.ts';
import { sysKeys } from '../../src/sys/sys-keys.ts';
import { type ReadySubject, startReady } from './shared.ts';
import { target } from './target.ts';

/** Throws unless something that a client holds still works. */
type Check = () => Promise<unknown>;

/** The time for which a token counts as being issued. Real servers usually need a few milliseconds. */
const issuingMs = 900;

/** Starts three members and a spare node. Its AppRole `admin` may do everything, and `pki` issues leases. */
export async function startBusyCluster(): Promise<ReadySubject> {
  const subject = await startReady({ nodes: 4, members: 3, allowApiAudit: true });
  const root = subject.root.withReads('leader');
  const everything = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';
  await root.sys.policies.write('admin', everything);
  await root.sys.audit.enable('file', { type: 'file', options: { file_path: 'discard' } });
  await root.sys.auth.enable('approle', { type: 'approle' });
  await root.auth.approle().writeRole('admin', { token_policies: ['admin'], token_ttl: '1h' });
  await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
  await subject.eventually('KV is ready', () => root.kv('secret').write('app/db', { user: 'app' }));
  await root.sys.mounts.enable('pki', { type: 'pki' });
  await root.write('pki/root/generate/internal', { common_name: 'CA', key_type: 'ec' });
  await root.write('pki/roles/app', {
    allow_any_name: true,
    key_type: 'ec',
    ttl: '30m',
    generate_lease: true,
  });
  return subject;
}

/**
 * Runs `work` while others log in, wrap secrets and hold a lease, and while its own session holds a lease and a child
 * token. All of them must work afterwards.
 */
export async function besideOthers(
  subject: ReadySubject,
  work: (session: Session) => Promise<unknown>,
): Promise<void> {
  const root = subject.at(await subject.active()).withToken(subject.rootToken);
  const roles = root.auth.approle();
  const credentials = {
    role_id: await roles.readRoleId('admin'),
    secret_id: (await roles.createSecretId('admin')).secret_id,
  };
  const checks: Check[] = [];
  const issuedAtMs = new Map<string, number>();

  async function logInAndWrap(): Promise<void> {
    // Only this time is certain to precede every list that has the tokens. A response can arrive long after one.
    const startedMs = subject.clock.monotonicMs();
    const [login, wrapped] = await Promise.all([
      roles.login(credentials),
      root.sys.wrapping.wrap({ a: 'b' }, { ttl: '1h' }),
    ]);
    for (const { accessor } of [login, wrapped]) issuedAtMs.set(accessor, startedMs);
    checks.push(
      () => root.withToken(login.client_token).auth.token.revokeSelf(),
      () => root.sys.wrapping.unwrap(wrapped.token),
    );
  }

  let running: Promise<void> | undefined;
  // The fake issues a token in one step, and a real server is rarely caught between two. So every list of accessors
  // gets new tokens here, and a lookup that comes too early revokes them, as a server would.
  const transport: Transport = async request => {
    if (request.path.includes('/auth/token/accessors')) await logInAndWrap();
    if (request.path.endsWith('/lookup-accessor')) {
      const { accessor } = JSON.parse(String(request.body));
      const atMs = issuedAtMs.get(accessor);
      if (atMs !== undefined && subject.clock.monotonicMs() < atMs + issuingMs)
        await root.auth.token.revokeAccessor(accessor);
    }
    running ??= logInAndWrap().then(() => {
      running = undefined;
    });
    return await subject.transport(request);
  };
  // Pauses and polls advance the time of a fake. The long timers of a session must not.
  const clock: Clock = {
    ...subject.clock,
    schedule: (ms, callback) => (ms <= 1000 ? subject.clock : systemClock).schedule(ms, callback),
  };
  const nodes = subject.nodes.slice(1, 3).map(({ address }) => address);
  await using session = await openSession(subject.connect({ nodes, transport, clock }), appRole(credentials));

  for (const holder of [root, session.vault]) checks.push(await holdLease(holder, root));
  const child = root.withToken((await session.vault.auth.token.create({})).client_token);
  const secret = await root.kv('secret').get('app/db');
  await work(session);
  await running;
  for (const check of checks.splice(0)) await check();
  await child.auth.token.lookupSelf();
  expect(await root.kv('secret').get('app/db')).toEqual(secret);
  expect((await root.raft.configuration()).servers.map(({ voter }) => voter)).toEqual([true, true, true]);

  await session.close();
  await running;
  for (const check of checks) await check();
  await expect(child.auth.token.lookupSelf()).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
}

async function holdLease(holder: VaultClient, root: VaultClient): Promise<Check> {
  const lease = await holder.write('pki/issue/app', { common_name: 'app' });
  return async () => expect((await root.sys.leases.lookup(lease?.lease_id ?? '')).ttl).toBeGreaterThan(0);
}

/** Runs `work` between the two shares of a rekey, which must then yield its new shares. */
export async function duringRekey(subject: ReadySubject, work: () => Promise<unknown>): Promise<void> {
  const keys = sysKeys(subject.at(await subject.active()).withToken(subject.rootToken));
  const rekey = target().line.startsWith('openbao') ? keys.rotate.root : keys.rekey;
  const [first = '', second = ''] = subject.unsealKeys;
  const { nonce = '' } = await rekey.start({
    secret_shares: 3,
    secret_threshold: 2,
    require_verification: true,
  });
  try {
    await rekey.update({ key: first, nonce });
    await work();
    expect((await rekey.update({ key: second, nonce })).complete).toBe(true);
  } finally {
    await rekey.cancel(nonce);
  }
}
