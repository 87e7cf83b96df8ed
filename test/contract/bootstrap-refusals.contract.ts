/** Each refusal precedes the first write, shows in the dry run, and names a way on, which the test takes. */
import { describe, expect, it, onTestFinished } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import {
  type AppRoleCredentials,
  type BootstrapOptions,
  type BootstrapPlan,
  bootstrapCluster,
  type ClusterKeys,
  findRootTokens,
  type KeyMark,
  type KeyStore,
} from '../../src/lifecycle/index.ts';
import { failure } from './errors.ts';
import { fact } from './facts.ts';
import { start } from './target.ts';

const init = { secret_shares: 1, secret_threshold: 1 };
const allow = (path: string): string =>
  `path "${path}" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }\n`;
const works = ({ auth }: VaultClient): Promise<boolean> => auth.token.lookupSelf().then(Boolean, () => false);

/** With `envelopes`, the store cannot be read back, like `holderFiles`. */
async function site(envelopes?: Pick<KeyStore, 'keepsRootToken'>) {
  const subject = await start({ storage: 'inmem' });
  onTestFinished(() => subject.stop());
  const vault = subject.connect({ clock: subject.clock });
  const stored: { keys?: ClusterKeys; mark?: KeyMark } = {};
  const keyStore: KeyStore = {
    name: 'the safe',
    ...(envelopes && { init, ...envelopes }),
    async prepare() {},
    save: async keys => void Object.assign(stored, { keys }),
    load: async () => (envelopes ? undefined : stored.keys),
    saveMark: async mark => void Object.assign(stored, { mark }),
    loadMark: async () => stored.mark,
  };
  const logins = new Map<string, AppRoleCredentials>();
  async function admin(client: VaultClient = vault): Promise<VaultClient> {
    const { role_id, secret_id } = logins.get('admin') as AppRoleCredentials;
    return client.withToken((await client.auth.approle().login({ role_id, secret_id })).client_token);
  }
  const base: BootstrapPlan = {
    init,
    keyStore,
    policies: { admin: allow('*') },
    appRoles: { approle: { admin: { token_policies: ['admin'] } } },
    deliver: credentials => void logins.set(credentials.role, credentials),
  };
  const run = (plan: Partial<BootstrapPlan> = {}, options?: BootstrapOptions) =>
    bootstrapCluster([{ id: 'node1', vault }], { ...base, ...plan }, options);
  const root = (): VaultClient => vault.withToken(stored.keys?.root_token);
  async function expectRefused(plan: Partial<BootstrapPlan>, text: string, options?: BootstrapOptions) {
    const changed = { ...plan, mounts: { untouched: { type: 'kv' } } };
    const { conflicts } = await run(changed, { ...options, planOnly: true });
    expect(conflicts).toMatchObject([{ stopsRun: true, message: expect.stringContaining(text) }]);
    expect((await failure(run(changed, options))).message).toContain(text);
    const reader = (await works(root())) ? root() : await admin();
    expect(await reader.sys.mounts.list()).not.toHaveProperty(['untouched/']);
  }
  return { vault, keyStore, stored, admin, run, root, expectRefused };
}

it("bootstrapCluster rejects another cluster's key store, also with shares, and applies the plan without it", async () => {
  const [staging, production] = [await site(), await site()];
  await staging.run();
  await production.run();
  const { root_token: token, keys: shares } = production.stored.keys ?? {};
  for (const options of [{ token }, { token, shares }])
    await production.expectRefused({ keyStore: staging.keyStore }, 'leave out the key store', options);
  const { changes } = await production.run(
    { keyStore: undefined, mounts: { kv: { type: 'kv' } } },
    { token },
  );
  expect(changes).toMatchObject([{ kind: 'mount' }]);
});

describe('adding "admin" to the plan of a running cluster', () => {
  it('is rejected while the root token has a child, until "revokeRootToken" decides', async () => {
    const { admin, run, root, expectRefused } = await site();
    await run();
    const service = root().withToken(
      (await root().auth.token.create({ policies: ['default'] })).client_token,
    );
    await expectRefused({ admin }, '"revokeRootToken"');
    await run({ admin, revokeRootToken: false });
    expect(await works(service)).toBe(true);
    expect((await run({ admin, revokeRootToken: true })).rootTokenRevoked).toBe(true);
    expect(await works(service)).toBe(false);
  });

  it.runIf(fact('hasNamespaces'))('is rejected while the root token has a child in a namespace', async () => {
    const { admin, run, root, expectRefused } = await site();
    await run();
    await root().write('sys/namespaces/team');
    await root()
      .withNamespace('team')
      .auth.token.create({ policies: ['default'] });
    await expectRefused({ admin }, 'leases in team/auth/token/create/');
  });

  it.runIf(fact('hasNamespaces'))('is rejected while a locked namespace hides its leases', async () => {
    const { admin, run, root, expectRefused } = await site();
    await run();
    await root().write('sys/namespaces/team');
    await root().write('sys/namespaces/api-lock/lock/team');
    await expectRefused({ admin }, 'leases in team/');
  });

  it('is rejected while an engine has a lease', async () => {
    const { admin, run, root, expectRefused } = await site();
    await run({ mounts: { pki: { type: 'pki' } } });
    await root().write('pki/root/generate/internal', { common_name: 'CA', key_type: 'ec', ttl: '24h' });
    await root().write('pki/roles/web', { allow_any_name: true, key_type: 'ec', generate_lease: true });
    await root().write('pki/issue/web', { common_name: 'web', ttl: '1h' });
    await expectRefused({ admin }, 'leases in pki/');
  });

  it('names a root token that it is told to revoke, if the key store no longer has it', async () => {
    const { admin, run, root, stored } = await site();
    await run({ admin, revokeRootToken: false });
    const { accessor } = await root().auth.token.lookupSelf();
    Object.assign(stored.keys ?? {}, { root_token: undefined });
    expect((await run({ admin, revokeRootToken: true })).nextSteps.join()).toContain(accessor);
  });

  it.runIf(fact('hasNamespaces'))('has a dry run in a namespace', async () => {
    const { vault, run, root, stored } = await site();
    await run();
    await root().write('sys/namespaces/team');
    const { changes } = await bootstrapCluster(
      [{ id: 'node1', vault: vault.withNamespace('team') }],
      { init, policies: { app: allow('secret/*') } },
      { token: stored.keys?.root_token, planOnly: true },
    );
    expect(changes).toMatchObject([{ kind: 'policy', name: 'app' }]);
  });

  it('revokes a root token that nothing depends on', async () => {
    const { admin, run, root } = await site();
    await run();
    const loggedIn = await admin();
    expect((await run({ admin })).rootTokenRevoked).toBe(true);
    expect([await works(root()), await works(loggedIn)]).toEqual([false, true]);
  });
});

it.for([
  ['revokes the root token if "configure" creates an orphan', {}, { orphan: true }, true],
  ['revokes the root token if "configure" creates a token with no_parent', { no_parent: true }, {}, true],
  ['keeps the root token and throws if "configure" creates a child', {}, {}, false],
] as const)('a first bootstrap %s', async ([, request, options, revokes]) => {
  const { vault, admin, run, root } = await site();
  let token = '';
  async function configure({ auth }: VaultClient): Promise<void> {
    token = (await auth.token.create({ policies: ['default'], ...request }, options)).client_token;
  }
  const outcome = await run({ admin, configure }).then(
    () => 'resolved',
    ({ code }) => code,
  );
  expect([outcome, await works(root())]).toEqual(revokes ? ['resolved', false] : ['NOT_CONVERGED', true]);
  expect(await works(vault.withToken(token))).toBe(true);
});

describe('with a key store that only its holders can read,', () => {
  const failing = { configure: () => Promise.reject(new Error('the database is not reachable')) };

  it('the rerun of a failed first run revokes the root token, and a later one changes nothing', async () => {
    const { admin, run, root } = await site({});
    await expect(run({ admin, ...failing })).rejects.toThrow('not reachable');
    expect((await run({ admin, revokeRootToken: false })).rootTokenRevoked).toBe(false);
    expect((await run({ admin }, { planOnly: true })).changes).toMatchObject([{ kind: 'root-token' }]);
    expect(await works(root())).toBe(true);
    expect(await run({ admin })).toMatchObject({ rootTokenRevoked: true, changes: [{ action: 'revoke' }] });
    expect(await findRootTokens(await admin())).toEqual([]);
    expect(await run({ admin })).toMatchObject({ rootTokenRevoked: true, changes: [], nextSteps: [] });
  });

  it('a rerun whose administrator may not list tokens names the root token that it could not check', async () => {
    const { admin, run, root, stored } = await site({});
    const policies = { admin: allow('sys/*') + allow('auth/approle/*') };
    await expect(run({ admin, policies, ...failing })).rejects.toThrow('not reachable');
    const { rootTokenRevoked, nextSteps } = await run({ admin, policies });
    expect([rootTokenRevoked, await works(root())]).toEqual([false, true]);
    expect(nextSteps.join()).toContain(stored.mark?.rootAccessor);
  });

  it('that rerun is rejected while the root token has a child', async () => {
    const { admin, run, root, expectRefused } = await site({});
    await expect(run({ admin, ...failing })).rejects.toThrow('not reachable');
    await root().auth.token.create({ policies: ['default'] });
    await expectRefused({ admin }, '"revokeRootToken"');
    expect((await run({ admin, revokeRootToken: true })).rootTokenRevoked).toBe(true);
  });

  it('and drops the root token, a mistyped policy is rejected before the init, and a later error names the emergency login', async () => {
    const { vault, admin, run } = await site({ keepsRootToken: false });
    const error = await failure(run({ admin, policies: { admin: 'path "*" {' } }));
    expect(error).toMatchObject({ code: 'INVALID_INPUT', where: 'policies.admin' });
    expect((await vault.sys.sealStatus()).initialized).toBe(false);
    const { code, message } = await failure(run({ admin, emergencyLogin: true, ...failing }));
    expect([code, message]).toEqual(['KEYS_NOT_HANDED_OVER', expect.stringContaining('The emergency login')]);
  });
});

describe("a plan that narrows its administrator's permissions", () => {
  const others = ['auth/*', 'sys/auth*', 'sys/mounts*', 'sys/audit', 'sys/storage/*'].map(allow).join('');

  it("is rejected if they could not undo it, and applied with another administrator's token", async () => {
    const { admin, run, expectRefused } = await site();
    await run({ admin });
    const locking = { admin, policies: { admin: others } };
    await expectRefused(locking, 'could not undo');
    const { sys, auth } = await admin();
    await sys.policies.write('second', allow('*'));
    const { client_token: token } = await auth.token.create({ policies: ['second'] }, { orphan: true });
    expect((await run(locking, { token })).changes).toMatchObject([{ kind: 'policy', name: 'admin' }]);
  });

  it.for([{ policies: ['default'] }, { token_policies: [] }])(
    'is rejected if their role gets %j',
    async role => {
      const { admin, run, expectRefused } = await site();
      await run({ admin });
      await expectRefused({ admin, appRoles: { approle: { admin: role as never } } }, 'could not undo');
    },
  );

  it('is rejected if it denies them the path that a run writes policies to', async () => {
    const { admin, run, expectRefused } = await site();
    await run({ admin });
    const policies = { admin: `${allow('*')}path "sys/policies/*" { capabilities = ["deny"] }` };
    await expectRefused({ admin, policies }, 'could not undo');
  });

  it('is rejected if it moves their permissions to another policy in one run, and applied in two', async () => {
    const { admin, run, expectRefused } = await site();
    await run({ admin });
    const appRoles = { approle: { admin: { token_policies: ['ops'] } } };
    const moved = { admin, appRoles, policies: { ops: allow('*'), admin: allow('secret/*') } };
    await expectRefused(moved, 'in a run of its own');
    await run({ admin, appRoles, policies: { ops: allow('*') } });
    expect((await run(moved)).changes).toMatchObject([{ kind: 'policy', name: 'admin' }]);
  });

  it('is applied if they can still write their own policy', async () => {
    const { admin, run } = await site();
    await run({ admin });
    await run({ admin, policies: { admin: others + allow('sys/policies/acl/admin') } });
    expect((await run({ admin })).changes).toMatchObject([{ kind: 'policy', name: 'admin' }]);
  });

  it('is applied if they can still give their role its policy back', async () => {
    const { admin, run } = await site();
    await run({ admin });
    const appRoles = { approle: { admin: { token_policies: ['narrow'] } } };
    await run({ admin, appRoles, policies: { narrow: others } });
    expect((await run({ admin, policies: {} })).changes).toMatchObject([{ kind: 'role' }]);
  });
});
