import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { database } from '../../../src/engines/index.ts';
import { appRole, openSession } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { hookedFake } from '../engines/hooked-fake.ts';

/** A server with a database engine in `namespace`. Its logins may read credentials, and have the given `rules` too. */
async function serverWith(namespace: string, rules = '') {
  const { fake, root, vault } = hookedFake(undefined, { clock: new VirtualClock() });
  fake.seed({
    policies: { app: `path "${namespace}database/creds/app" { capabilities = ["read"] }\n${rules}` },
    approle: { app: { role_id: 'app', secret_id: 'app', token_policies: ['app'], token_ttl: '1h' } },
  });
  if (namespace !== '') await root.write(`sys/namespaces/${namespace.slice(0, -1)}`);
  const admin = root.withNamespace(namespace);
  await admin.sys.mounts.enable('database', { type: 'database' });
  await database(admin).writeConnection('shop', {
    plugin_name: 'postgresql-database-plugin',
    connection_url: 'postgresql://db.invalid/shop',
    allowed_roles: ['app'],
  });
  await database(admin).writeRole('app', {
    db_name: 'shop',
    creation_statements: ['CREATE ROLE "{{name}}"'],
  });
  const events: string[] = [];
  fake.onDatabaseUser(({ type }) => void events.push(type));
  return { events, logIn: () => openSession(vault, appRole({ roleId: 'app', secretId: 'app' })) };
}

it("lease.revoke() throws after its set's session has closed, if another session's token has issued the lease", async () => {
  const { events, logIn } = await serverWith('');
  const closing = await logIn();
  await using issuer = await logIn();
  const lease = await new LeaseSet(closing).issue(database(issuer).leased('app'));
  await closing.close();
  await expect(lease.revoke()).rejects.toMatchObject({ code: 'SESSION_CLOSED' });
  expect(events).toEqual(['create']);
});

it('session.close() waits for credentials of a child namespace that are being issued, and revokes them', async () => {
  const { events, logIn } = await serverWith(
    'team/',
    'path "team/sys/leases/revoke" { capabilities = ["update"] }',
  );
  const session = await logIn();
  let closed: Promise<void> | undefined;
  const issue = async () => {
    const response = await session.vault.read('team/database/creds/app');
    closed = session.close();
    // A session that did not wait would have revoked its token by the next turn of the event loop.
    await setImmediate();
    return response;
  };
  await expect(new LeaseSet(session).issue({ name: 'late', issue })).rejects.toThrow('closed');
  await closed;
  expect(events).toEqual(['create', 'revoke']);
});
