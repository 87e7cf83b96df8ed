/** What an operator's calls do if `VAULT_NAMESPACE` was left set, or a tenant's namespace is locked. */
import { describe, expect, it, onTestFinished } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { appRole, openSession } from '../../src/index.ts';
import {
  type BootstrapPlan,
  bootstrapCluster,
  generateRootToken,
  keepUnsealed,
  revokeRootToken,
  upgradeCluster,
} from '../../src/lifecycle/index.ts';
import { failure, responseError } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadyOptions, type ReadySubject, sharedNode, startReady, unique } from './shared.ts';
import { type SubjectNode, start, target } from './target.ts';

const allow = (path: string): string =>
  `path "${path}" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }`;

async function startWithTeam(options?: ReadyOptions): Promise<ReadySubject> {
  const subject = await startReady(options);
  onTestFinished(() => subject.stop());
  await subject.root.write('sys/namespaces/team');
  return subject;
}

async function restart(node: SubjectNode): Promise<void> {
  await node.kill();
  await node.start();
}

describe.runIf(fact('hasNamespaces'))('revokeRootToken', () => {
  /** A root token of its own, and a namespace. */
  async function setUp(): Promise<{ readonly root: VaultClient; readonly team: string }> {
    const shared = (await sharedNode()).root;
    const team = unique('team');
    await shared.write(`sys/namespaces/${team}`);
    const { client_token } = await shared.auth.token.create({ policies: ['root'] }, { orphan: true });
    return { root: shared.withToken(client_token), team };
  }

  async function adminOf(vault: VaultClient, path = '*'): Promise<VaultClient> {
    const name = unique('admin');
    await vault.sys.policies.write(name, allow(path));
    const { client_token } = await vault.auth.token.create({ policies: [name] }, { orphan: true });
    return vault.withToken(client_token);
  }

  it("rejects a namespace's administrator as the successor of the cluster's root token", async () => {
    const { root, team } = await setUp();
    const successor = await adminOf(root.withNamespace(team));
    for (const source of [root.withNamespace(team), root]) {
      const error = await failure(revokeRootToken(source, { successor }));
      expect(error).toMatchObject({ code: 'INVALID_INPUT', message: expect.stringContaining(`${team}/`) });
    }
    expect(await root.sys.policies.list()).toContain('root');
  });

  it('rejects a successor of the root namespace whose permissions are only in a child namespace', async () => {
    const { root, team } = await setUp();
    const successor = (await adminOf(root, `${team}/*`)).withNamespace(team);
    expect((await failure(revokeRootToken(root, { successor }))).code).toBe('INVALID_INPUT');
    expect(await root.sys.policies.list()).toContain('root');
  });

  it.for(['no client', 'both clients'])(
    'hands over to an administrator of the root namespace, with a namespace on %s',
    async clients => {
      const { root, team } = await setUp();
      const admin = await adminOf(root);
      const namespace = clients === 'no client' ? '' : team;
      await revokeRootToken(root.withNamespace(namespace), { successor: admin.withNamespace(namespace) });
      await responseError('PERMISSION_DENIED', root.auth.token.lookupSelf());
      expect(await admin.sys.policies.list()).toContain('root');
    },
  );

  // The fake does not generate the root token of a namespace.
  it.runIf(target().flavor)("hands a namespace's own root token over to its administrator", async () => {
    const { root } = await sharedNode();
    const name = unique('sealed');
    const seal = 'seal "shamir" {\n shares = 1\n threshold = 1\n}';
    const created = await root.write<{ key_shares: string[] }>(`sys/namespaces/${name}`, { seal });
    const shares = created.data?.key_shares ?? [];
    await root.write(`sys/namespaces/${name}/unseal`, { key: shares[0] });
    const inTeam = root.withNamespace(name);
    const teamRoot = inTeam.withToken(await generateRootToken(inTeam, shares));
    await teamRoot.sys.policies.write('admin', allow('*'));
    await teamRoot.sys.auth.enable('approle', { type: 'approle' });
    const roles = teamRoot.auth.approle();
    await roles.writeRole('admin', { token_policies: ['admin'] });
    const { secret_id } = await roles.createSecretId('admin');
    const login = await roles.login({ role_id: await roles.readRoleId('admin'), secret_id });
    const successor = inTeam.withToken(login.client_token);
    await revokeRootToken(teamRoot, { successor });
    await responseError('PERMISSION_DENIED', teamRoot.auth.token.lookupSelf());
    expect(await successor.sys.policies.list()).toContain('default');
  });
});

describe.runIf(fact('hasNamespaces'))('a rerun of bootstrapCluster with a namespace', () => {
  async function bootstrapped() {
    const subject = await startWithTeam();
    const vault = subject.connect({ clock: subject.clock });
    const stored = new Map<string, { role_id: string; secret_id: string }>();
    const credentials = (role: string) => stored.get(role) ?? { role_id: '', secret_id: '' };
    const plan: BootstrapPlan = {
      init: { secret_shares: 3, secret_threshold: 2 },
      onKeys() {},
      policies: { admin: allow('*') },
      appRoles: { approle: { admin: { token_policies: ['admin'] }, app: {} } },
      deliver({ role, role_id, secret_id }) {
        stored.set(role, { role_id, secret_id });
      },
    };
    const admin = async (client: VaultClient): Promise<VaultClient> =>
      client.withToken((await client.auth.approle().login(credentials('admin'))).client_token);
    const run = (
      namespace: string,
      more: Partial<BootstrapPlan>,
      token: string = subject.rootToken,
      planOnly = false,
    ) =>
      bootstrapCluster(
        subject.nodes.map(({ id }) => ({ id, vault: vault.withNamespace(namespace) })),
        { ...plan, ...more },
        { token, planOnly },
      );
    await run('root', { emergencyLogin: true });
    return { subject, vault, credentials, admin, run };
  }

  it('rejects emergencyLogin before any change, so the stored logins and the root token keep working', async () => {
    const { subject, vault, credentials, admin, run } = await bootstrapped();
    const inTeam = async (client: VaultClient) => (await admin(client)).withNamespace('team');
    for (const rerun of [
      () => run('team', { emergencyLogin: true, admin }),
      () => run('', { emergencyLogin: true, admin: inTeam }, 'revoked-long-ago'),
    ]) {
      const error = await failure(rerun);
      expect(error).toMatchObject({ code: 'INVALID_INPUT', where: 'emergencyLogin' });
    }
    const { policies } = await vault.auth.approle('emergency').login(credentials('emergency'));
    expect(policies).toEqual(['emergency-generate-root']);
    expect(await (await admin(vault)).sys.policies.list()).toContain('root');
    expect(await subject.root.withNamespace('team').sys.policies.list()).toEqual(['default']);
  });

  it("does not overwrite the credentials of the root namespace's roles, but delivers those of other roles", async () => {
    const { vault, admin, credentials, run } = await bootstrapped();
    expect((await failure(run('team', {}))).message).toContain('would overwrite the credentials');
    expect(await (await admin(vault)).sys.policies.list()).toContain('root');
    await run('team', { appRoles: { approle: { shop: {} } } });
    await vault.withNamespace('team').auth.approle().login(credentials('shop'));
  });

  it('applies roles with the same names once they have secret IDs of their own', async () => {
    const { subject, vault, admin, run } = await bootstrapped();
    await run('team', { deliver: undefined });
    const approle = subject.root.withNamespace('team').auth.approle();
    for (const role of ['admin', 'app']) await approle.createSecretId(role);
    expect((await run('team', {})).changes).toEqual([]);
    expect(await (await admin(vault)).sys.policies.list()).toContain('root');
  });

  it('keeps the root token from the administrator of that namespace', async () => {
    const { subject, credentials, run } = await bootstrapped();
    const admin = async (client: VaultClient): Promise<VaultClient> =>
      client.withToken((await client.auth.approle().login(credentials('owner'))).client_token);
    const error = await failure(
      run('team', { admin, appRoles: { approle: { owner: { token_policies: ['admin'] } } } }),
    );
    expect(error).toMatchObject({ code: 'NOT_CONVERGED', message: expect.stringContaining('team/') });
    expect(await subject.root.sys.policies.list()).toContain('root');
  });

  it.for([
    ['keeps', 'team'],
    ['revokes', ''],
  ])(
    '%s the root token if only "configure" vouches for other access, in the namespace %j',
    async ([verb, namespace = '']) => {
      const { subject, run } = await bootstrapped();
      const report = await run(namespace, { appRoles: {}, configure() {}, revokeRootToken: true });
      const works = await subject.root.auth.token.lookupSelf().then(Boolean, () => false);
      expect([report.rootTokenRevoked, works]).toEqual([verb === 'revokes', verb === 'keeps']);
      expect(report.nextSteps.some(step => step.includes('"team"'))).toBe(verb === 'keeps');
    },
  );

  it('applies a plan that has nothing to deliver', async () => {
    const { subject, run } = await bootstrapped();
    await run('team', { appRoles: {} });
    expect(await subject.root.withNamespace('team').sys.policies.list()).toContain('admin');
  });
});

describe.runIf(fact('hasNamespaces'))('a request with a namespace', () => {
  it('neither initializes nor unseals a node', async () => {
    const subject = await start();
    onTestFinished(() => subject.stop());
    const [root, team] = [subject.vault.sys, subject.vault.withNamespace('team').sys];
    const scheme = { secret_shares: 1, secret_threshold: 1 };
    await responseError('INVALID_REQUEST', team.init(scheme));
    const key = (await root.init(scheme)).keys[0] as string;
    await responseError('INVALID_REQUEST', team.unseal({ key }));
    expect((await root.sealStatus()).sealed).toBe(true);
    expect((await root.unseal({ key })).sealed).toBe(false);
  });
});

it.runIf(fact('hasNamespaces')).for(['one client', 'a list of clients'])(
  'keepUnsealed unseals a restarted node if it has a namespace on %s',
  async form => {
    const subject = await startWithTeam();
    await restart(subject.nodes[0] as SubjectNode);
    const vault = subject.connect({ namespace: 'team', clock: subject.clock });
    let report = (_: string): void => {};
    const reported = new Promise<string>(resolve => {
      report = resolve;
    });
    await using _keeper = keepUnsealed(form === 'one client' ? vault : [vault], {
      shares: subject.unsealKeys,
      hold: () => false,
      onEvent: ({ type }) => report(type),
    });
    expect(await reported).toBe('opened');
    expect((await subject.vault.sys.sealStatus()).sealed).toBe(false);
  },
);

it.runIf(fact('hasNamespaces'))(
  'upgradeCluster lists locked namespaces as unchecked, at any depth, and restarts the node',
  async () => {
    const subject = await startWithTeam();
    const { root, unsealKeys: shares } = subject;
    await root.write('sys/namespaces/open');
    await root.withNamespace('open').write('sys/namespaces/shop');
    const vault = subject.connect({ token: subject.rootToken, clock: subject.clock });
    let restarts = 0;
    const plan = {
      shares,
      allowDowntime: true,
      async restart() {
        restarts++;
        await restart(subject.nodes[0] as SubjectNode);
      },
    };
    const namespacesIn = ({ unchecked }: { readonly unchecked: readonly string[] }): string[] =>
      unchecked.filter(line => line.includes('namespace')).sort();
    expect(namespacesIn(await upgradeCluster(vault, plan, { planOnly: true }))).toEqual([]);

    for (const path of ['team', 'open/shop']) await root.write(`sys/namespaces/api-lock/lock/${path}`);
    expect(namespacesIn(await upgradeCluster(vault, plan, { timeoutMs: 20_000 }))).toEqual([
      expect.stringMatching(/ open\/shop\/: it is locked/),
      expect.stringMatching(/ team\/: it is locked/),
    ]);
    expect(restarts).toBe(1);
    expect((await root.sys.sealStatus()).sealed).toBe(false);
  },
);

it.runIf(!fact('hasNamespaces'))(
  'a login that the client does not send, because the server has no namespaces, is not reported as denied',
  async () => {
    const subject = await sharedNode();
    const mount = unique('approle');
    await subject.root.sys.auth.enable(mount, { type: 'approle' });
    const roles = subject.root.auth.approle(mount);
    await roles.writeRole('app', {});
    const { secret_id: secretId } = await roles.createSecretId('app', { num_uses: 1 });
    const method = appRole({ roleId: await roles.readRoleId('app'), secretId, mount });

    const error = await failure(openSession(subject.vault.withNamespace('team'), method));
    expect(error).toMatchObject({ code: 'LOGIN_FAILED', cause: { code: 'UNSUPPORTED_BY_SERVER' } });
    expect(error.message).toContain('Use a client without a namespace');
    expect(error.message).not.toMatch(/denies|lock/);
    // The secret ID still has its only use.
    await using session = await openSession(subject.vault, method);
    expect(session.health().ready).toBe(true);
  },
);
