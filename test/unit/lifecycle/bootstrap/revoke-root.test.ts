import { describe, expect, it } from 'vitest';
import type { VaultClient } from '../../../../src/client.ts';
import type { BootstrapPlan } from '../../../../src/lifecycle/bootstrap/bootstrap-plan.ts';
import type { BootstrapEvent } from '../../../../src/lifecycle/bootstrap/bootstrap-run.ts';
import { generateRootToken } from '../../../../src/seal/index.ts';
import { failure } from '../../../support/failure.ts';
import { allowWarnings } from '../../../support/process-warnings.ts';
import { emptyServers, runningServers, storeOf } from './servers.ts';

allowWarnings(/^bootstrapCluster: the mark of the safe could not be read/);

const everything = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';
const lookupSelf = { path: '/v1/auth/token/lookup-self' };
const capabilitiesSelf = { path: '/v1/sys/capabilities-self' };
const vouched = { configure() {}, revokeRootToken: true };

/** An administrator who logs in through an AppRole role without a secret_id, and is denied one path. */
function administrator(denied = 'nothing'): Partial<BootstrapPlan> {
  const admin = {
    role_id: 'admin',
    bind_secret_id: false,
    token_bound_cidrs: ['0.0.0.0/0'],
    token_policies: ['admin'],
  };
  return {
    policies: { admin: `${everything}\npath "${denied}" { capabilities = ["deny"] }` },
    appRoles: { approle: { admin } },
    admin: async vault =>
      vault.withToken((await vault.auth.approle().login({ role_id: 'admin' })).client_token),
  };
}

async function expectValid(root: VaultClient): Promise<void> {
  expect((await root.auth.token.lookupSelf()).policies).toEqual(['root']);
}

describe('bootstrapCluster does not revoke the root token', () => {
  it('if the administrator lacks permissions for later runs, and the error lists each of them', async () => {
    const { run, root } = runningServers();
    const plan = {
      ...administrator(),
      policies: { admin: '# none' },
      audit: {},
      emergencyLogin: true,
      deliver() {},
    };
    expect(await failure(run(plan))).toMatchObject({
      missing: [
        'update on sys/policies/acl/any',
        'update, sudo on sys/auth/any',
        'update on sys/mounts/any',
        'read on sys/storage/raft/configuration',
        'update on auth/emergency/role/emergency',
        'read, sudo on sys/audit',
        'update on auth/approle/role/admin',
      ].map(lack => expect.stringContaining(`do not allow ${lack}.`)),
    });
    await expectValid(root);
  });

  it("if the administrator's token may not query its capabilities", async () => {
    const { fake, run, root } = runningServers();
    fake.faults.on(capabilitiesSelf).respond(403);
    expect((await failure(run(administrator()))).message).toContain('the token of "admin" is rejected');
    await expectValid(root);
  });

  it("if the administrator's token is its child, and would be revoked with it", async () => {
    const { run, root } = runningServers();
    const admin = async (vault: VaultClient): Promise<VaultClient> =>
      vault.withToken((await vault.auth.token.create({ policies: ['admin'] })).client_token);
    const error = await failure(run({ policies: { admin: everything }, admin, revokeRootToken: true }));
    expect(error.message).toContain('The root token was kept');
    await expectValid(root);
  });

  it("if the administrator's AppRole cannot be read to check its login limits", async () => {
    const { fake, run, root } = runningServers();
    const onEvent = ({ step }: BootstrapEvent): unknown =>
      step === 'admin' && fake.faults.on({ path: '/v1/auth/approle/role/admin' }).respond(403);
    expect((await failure(run(administrator(), { onEvent }))).code).toBe('PERMISSION_DENIED');
    await expectValid(root);
  });

  it.each<[string, Partial<BootstrapPlan>]>([
    ['revokeRootToken and roles, but no admin', { revokeRootToken: true, appRoles: { approle: {} } }],
    ['configure, but neither admin nor revokeRootToken', { configure() {} }],
  ])('for a plan with %s', async (_, plan) => {
    const { run, root } = runningServers();
    expect(await run(plan)).toMatchObject({
      rootTokenRevoked: false,
      nextSteps: [expect.stringContaining('Add "admin"')],
    });
    await expectValid(root);
  });
});

describe('the warning that child tokens and leases are revoked with the root token', () => {
  const warning = /child tokens.*leases.*orphan: true/;

  it.each<[string, boolean, typeof emptyServers, Partial<BootstrapPlan>, boolean]>([
    ['the advice to add "admin"', true, runningServers, {}, false],
    ['a dry run that has found none', false, runningServers, administrator(), true],
    ['a dry run that asks for it', true, runningServers, { ...administrator(), revokeRootToken: true }, true],
    ['a first dry run with "configure"', true, emptyServers, vouched, true],
    ['a first dry run without "configure"', false, emptyServers, administrator(), true],
    ['a first run', false, emptyServers, administrator(), false],
    [
      'a dry run that keeps the token',
      false,
      runningServers,
      { ...administrator(), revokeRootToken: false },
      true,
    ],
  ])('is in the next steps of %s: %s', async (_, isExpected, servers, plan, planOnly) => {
    const { nextSteps } = await servers().run(plan, { planOnly });
    expect(warning.test(nextSteps.join())).toBe(isExpected);
  });

  it('follows the advice to revoke another root token', async () => {
    const { run, root, shares } = runningServers();
    await generateRootToken(root, shares);
    expect((await run(administrator())).nextSteps).toEqual([expect.stringMatching(warning)]);
  });

  it('reaches onEvent while an abort still keeps the token', async () => {
    const { run, root } = runningServers();
    const stop = new AbortController();
    const onEvent = ({ detail }: BootstrapEvent): unknown => detail?.includes('child tokens') && stop.abort();
    expect(
      (await failure(run({ ...administrator(), revokeRootToken: true }, { onEvent, signal: stop.signal })))
        .code,
    ).toBe('ABORTED');
    await expectValid(root);
  });
});

describe('bootstrapCluster revokes the root token without a warning', () => {
  it('if the administrator is denied only a path that the plan does not use', async () => {
    const plan = administrator('sys/audit');
    expect(await runningServers().run(plan)).toMatchObject({ rootTokenRevoked: true, nextSteps: [] });
  });

  it("if a standby denies the administrator's new token at first", async () => {
    const { fake, run } = runningServers();
    fake.faults.on(capabilitiesSelf).respond(403).times(2);
    expect(await run(administrator())).toMatchObject({ rootTokenRevoked: true, nextSteps: [] });
  });

  it('if the administrator logs in with a password', async () => {
    const { run, root } = runningServers();
    await root.sys.auth.enable('userpass', { type: 'userpass' });
    await root.write('auth/userpass/users/ann', { password: 'pw', token_policies: ['admin'] });
    const admin = async (vault: VaultClient): Promise<VaultClient> => {
      const login = await vault.write('auth/userpass/login/ann', { password: 'pw' });
      return vault.withToken(login?.auth?.client_token);
    };
    const plan = { policies: { admin: everything }, admin, revokeRootToken: true };
    expect(await run(plan)).toMatchObject({ rootTokenRevoked: true, nextSteps: [] });
  });

  it('although another root token exists that init did not create', async () => {
    const { run, root } = runningServers();
    await root.auth.token.create({ policies: ['root'], no_parent: true });
    expect(await run(vouched)).toMatchObject({ rootTokenRevoked: true, nextSteps: [] });
  });
});

describe('bootstrapCluster, if a node still accepts the root token after its revocation,', () => {
  it('fails with NOT_CONVERGED, and says that the revoked token still works', async () => {
    const { fake, run, edit } = emptyServers();
    edit(lookupSelf.path, body => fake.faults.on(lookupSelf).respond(200, body));
    const keyStore = storeOf(undefined, { keepsRootToken: false });
    const configure = async (root: VaultClient): Promise<void> => void (await root.auth.token.lookupSelf());
    expect(await failure(run({ ...vouched, configure, keyStore }))).toMatchObject({
      code: 'NOT_CONVERGED',
      message: expect.stringContaining('the root token was revoked and still works on'),
    });
  });
});

describe('a later bootstrap run as the administrator', () => {
  it('reports rootTokenRevoked: false if it was given no root token to check', async () => {
    const { run } = runningServers();
    await run({ ...administrator(), revokeRootToken: false });
    expect(await run(administrator(), { token: '' })).toMatchObject({
      rootTokenRevoked: false,
      nextSteps: [],
    });
  });

  it('succeeds without a warning if the administrator may not list the auth methods', async () => {
    const { run } = runningServers();
    const { admin, ...setup } = administrator('sys/auth');
    await run(setup);
    expect((await run({ admin }, { token: '' })).nextSteps).toEqual([]);
  });

  it('fails with an error that blames "admin" if the administrator lacks a permission that the plan needs', async () => {
    const { run } = runningServers();
    const plan = administrator('sys/mounts/kv');
    await run(plan);
    const error = await failure(run({ ...plan, mounts: { kv: { type: 'kv' } } }));
    expect(error.message).toContain('"admin" lacks permission for this');
  });

  it('fails without logging in if the lookup of the given token gets a 500, since that token may be valid', async () => {
    const { fake, run } = runningServers();
    fake.faults.on(lookupSelf).respond(500);
    expect((await failure(run({ admin: () => expect.unreachable() }))).code).toBe('SERVER_ERROR');
  });
});

describe('the error of a bootstrap without a token on an initialized cluster with auto-unseal', () => {
  const mark = { seal: 'transit', shares: 3, threshold: 2 };

  it.each<[string, Partial<BootstrapPlan>]>([
    ['there is no key store', {}],
    ['the store has a key generation', { keyStore: storeOf(undefined, { loadMark: async () => mark }) }],
    [
      "the store's key generation cannot be read",
      { keyStore: storeOf(undefined, { loadMark: () => Promise.reject(new Error('denied')) }) },
    ],
  ])('does not advise wiping the data directory if %s', async (_, plan) => {
    const { run } = runningServers({ seal: { type: 'transit' } });
    const error = await failure(run(plan, { token: '' }));
    expect(error.code).toBe('ALREADY_INITIALIZED');
    expect(error.message).not.toContain('data directory');
  });
});
