/** OpenBao revokes a token without its leases in child namespaces, so a closing session has to revoke those. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { appRole, openSession, type VaultClient } from '../../src/index.ts';
import { LeaseSet } from '../../src/secrets/index.ts';
import { captureWarnings } from '../support/process-warnings.ts';
import { startTestbed, type Testbed } from './dependents/testbed.ts';
import { fact } from './facts.ts';
import { unique } from './shared.ts';

type User = { readonly username: string };

describe.runIf(fact('hasNamespaces'))('session.close()', () => {
  let testbed: Testbed;

  beforeAll(async () => {
    testbed = await startTestbed();
    await testbed.root.write('sys/namespaces/team');
    await testbed.root.in('team').write('sys/namespaces/shop');
    for (const admin of [testbed.root, testbed.root.in('team'), testbed.root.in('team/shop')]) {
      await testbed.mountDatabase(admin, 'database');
      await admin.write('sys/auth/approle', { type: 'approle' });
    }
  });
  afterAll(() => testbed.stop());

  /** Logs in at `home`. The token may revoke leases only with `revokesIn`, and only in that child namespace. */
  async function logIn(home: string, revokesIn?: string) {
    const { subject } = testbed;
    const admin = subject.root.withNamespace(home);
    const name = unique('app');
    const paths = ['database/creds/app', '+/database/creds/app'];
    if (revokesIn !== undefined) paths.push(`${revokesIn}/sys/leases/*`);
    const rules = paths.map(path => `path "${path}" { capabilities = ["read", "update"] }`);
    await admin.sys.policies.write(name, rules.join('\n'));
    const roles = admin.auth.approle();
    await roles.writeRole(name, { token_policies: [name] });
    const { secret_id: secretId } = await roles.createSecretId(name);
    const seen = { revocations: 0, failures: [] as string[], warnings: captureWarnings() };
    const vault = subject.connect({
      namespace: home,
      transport(request) {
        if (request.path.includes('sys/leases/revoke')) seen.revocations++;
        return subject.transport(request);
      },
    });
    const session = await openSession(vault, appRole({ roleId: await roles.readRoleId(name), secretId }), {
      onEvent: event => void (event.type === 'revoke-failed' && seen.failures.push(event.code)),
    });
    return { session, seen };
  }

  const untilDropped = ({ username }: User) =>
    testbed.subject.eventually('the user is dropped', async () => !testbed.users.has(username), {
      timeoutMs: 10_000,
    });

  it.for([
    { home: '', child: 'team', by: 'path' },
    { home: '', child: 'team', by: 'withNamespace' },
    { home: 'team', child: 'shop', by: 'path' },
  ])('revokes a lease of $child, issued by $by to a token of $home', async ({ home, child, by }) => {
    const { session, seen } = await logIn(home, child);
    const user = await (by === 'path'
      ? new LeaseSet(session).issue<User>(`${child}/database/creds/app`)
      : new LeaseSet(session.vault.withNamespace(child)).issue<User>('database/creds/app'));
    expect(testbed.users).toContain(user.data.username);
    await session.close();
    await untilDropped(user.data);
    await user.revoke();
    expect(seen).toMatchObject({ failures: [], warnings: [] });
  });

  it('revokes the replaced credentials of a child namespace that are still in use', async () => {
    const { session } = await logIn('', 'team');
    const user = await new LeaseSet(session).issue<User>('team/database/creds/app');
    const replaced = user.data;
    user.hold();
    await new Promise<void>((resolve, reject) => {
      user.onChange(() => resolve());
      session.login().catch(reject);
    });
    expect(testbed.users).toContain(replaced.username);
    await session.close();
    for (const data of [replaced, user.data]) await untilDropped(data);
  });

  it.for([
    ['team/database', 1],
    ['database', 0],
  ] as const)(
    'ends a lease of %s that is being issued, with %i revocations',
    async ([mount, revocations]) => {
      const { session, seen } = await logIn('', 'team');
      let user: User | undefined;
      let closed: Promise<void> | undefined;
      const issue = async () => {
        const response = await session.vault.read<User>(`${mount}/creds/app`);
        user = response.data;
        closed = session.close();
        return response;
      };
      await expect(new LeaseSet(session).issue({ name: 'late', issue })).rejects.toThrow('closed');
      await closed;
      await untilDropped(user as User);
      expect(seen).toEqual({ revocations, failures: [], warnings: [] });
    },
  );

  it.for(['the same', 'another'])(
    'rejects for a lease of a child namespace that it may not revoke, and lease.revoke() resolves for an own one in %s set',
    async which => {
      const { session, seen } = await logIn('');
      const leases = new LeaseSet(session);
      const own = await (which === 'another' ? new LeaseSet(session) : leases).issue<User>(
        'database/creds/app',
      );
      const left = await leases.issue<User>('team/database/creds/app');
      await expect(session.close()).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
      await untilDropped(own.data);
      expect(testbed.users).toContain(left.data.username);
      expect(seen).toEqual({ revocations: 2, failures: ['PERMISSION_DENIED'], warnings: [] });
      await own.revoke();
      await expect(left.revoke()).rejects.toMatchObject({ code: 'SESSION_CLOSED' });
    },
  );

  it.for(['', 'team'])(
    "ends a lease in the token's own namespace %j with the token, without a request, permission or warning",
    async home => {
      const { session, seen } = await logIn(home);
      const user = await new LeaseSet(session).issue<User>('database/creds/app');
      expect(testbed.users).toContain(user.data.username);
      await session.close();
      await untilDropped(user.data);
      await user.revoke();
      expect(seen).toEqual({ revocations: 0, failures: [], warnings: [] });
    },
  );

  const oneOff = async (vault: VaultClient) => await vault.read<User>('team/database/creds/app');

  it('revokes one-off credentials of a child namespace, unless it has "revoke: false"', async () => {
    const [first, second] = [await logIn('', 'team'), await logIn('', 'team')];
    const [ended, kept] = [await oneOff(first.session.vault), await oneOff(second.session.vault)];
    await second.session.close({ revoke: false });
    await first.session.close();
    expect([ended, kept].map(({ data }) => testbed.users.has(data.username))).toEqual([false, true]);
  });

  it('need not revoke one-off credentials that were revoked, or whose token was replaced', async () => {
    const { session, seen } = await logIn('', 'team');
    const replaced = await oneOff(session.vault);
    await session.login();
    await untilDropped(replaced.data);
    await session.vault.sys.leases.revoke((await oneOff(session.vault)).lease_id);
    await session.close();
    expect(seen).toEqual({ revocations: 2, failures: [], warnings: [] });
  });

  it("leaves another token's lease that it has only renewed", async () => {
    const { session } = await logIn('', 'team');
    const { data, lease_id } = await oneOff(testbed.subject.root);
    await session.vault.sys.leases.renew(lease_id);
    await session.close();
    expect(testbed.users).toContain(data.username);
  });
});
