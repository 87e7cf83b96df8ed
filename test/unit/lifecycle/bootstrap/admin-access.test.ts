import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import {
  type BootstrapOptions,
  bootstrapCluster,
} from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import type { BootstrapPlan } from '../../../../src/lifecycle/bootstrap/bootstrap-plan.ts';
import { KeysNotHandedOverError } from '../../../../src/lifecycle/bootstrap/errors.ts';
import { generateRootToken } from '../../../../src/seal/index.ts';
import type { ClusterKeys, KeyStore } from '../../../../src/seal/stores/key-store.ts';
import { failure } from '../../../support/failure.ts';
import { emptyCluster } from '../../../support/fake-cluster.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { movingClock } from '../../../support/moving-clock.ts';
import { allowWarnings } from '../../../support/process-warnings.ts';

allowWarnings(/^bootstrapCluster: envelopes does not say/);

const init = { secret_shares: 3, secret_threshold: 2 };
const everything = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';

/** As `holderFiles` with `rootTokenTo: 'nobody'`. */
const envelopes: KeyStore = {
  name: 'envelopes',
  init,
  keepsRootToken: false,
  prepare: async () => {},
  save: async () => {},
  load: async () => undefined,
};

function server(storage: 'raft' | 'inmem' = 'raft') {
  const fake = createFakeVault({ state: 'uninitialized', storage });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, clock: movingClock(fake) });
  const run = (plan: Partial<BootstrapPlan>, options?: BootstrapOptions) =>
    bootstrapCluster([{ id: 'node1', vault }], { init, keyStore: envelopes, ...plan }, options);
  return { fake, vault, run };
}

function administrator(): (policy: string) => Partial<BootstrapPlan> {
  let credentials = { role_id: '', secret_id: '' };
  return admin => ({
    policies: { admin },
    appRoles: { approle: { admin: { token_policies: ['admin'] } } },
    deliver: ({ role_id, secret_id }) => {
      credentials = { role_id, secret_id };
    },
    admin: async vault => vault.withToken((await vault.auth.approle().login(credentials)).client_token),
  });
}

it('bootstrapCluster without a token for an initialized auto-unseal cluster suggests wiping the data only if no recovery keys were stored', async () => {
  const { vault } = emptyCluster({ seal: { type: 'transit' } }).nodeOf('node1');
  const recovery = { recovery_shares: 3, recovery_threshold: 2 };
  const keys = await vault.sys.init(recovery);
  const messageFor = async (plan: Partial<BootstrapPlan>) =>
    (
      await failure(
        bootstrapCluster([{ id: 'node1', vault }], { init: recovery, keyStore: envelopes, ...plan }),
      )
    ).message;
  for (const plan of [{}, administrator()(everything)]) {
    expect(await messageFor(plan)).toMatch(/Only if the first run was killed.*never used.*data directory/);
    const keyStore = { ...envelopes, load: async () => ({ ...keys, root_token: '' }) };
    expect(await messageFor({ ...plan, keyStore })).toMatch(/nobody-can-log-in$/);
  }
});

describe('the initial root token of bootstrapCluster, if no key store saves it,', () => {
  it.each([['an administrator who lacks permissions', 'path "secret/*" { capabilities = ["read"] }']])(
    "is in the error's takeKeys() if the run fails due to %s, so that a second run can use it",
    async (_, policy) => {
      const { run } = server();
      const plan = administrator();
      const error = await failure(run(plan(policy)));
      expect(error).toBeInstanceOf(KeysNotHandedOverError);
      const { keys, root_token: token } = (error as KeysNotHandedOverError).takeKeys();
      expect(keys).toEqual([]);
      expect(error.message).not.toContain(token);
      expect(error.message).not.toContain('was kept');
      expect((await failure(run(plan(everything)))).message).toContain('withRootToken');
      expect(await run(plan(everything), { token })).toMatchObject({ rootTokenRevoked: true, nextSteps: [] });
    },
  );

  it("is in the error's takeKeys() even if onKeys was called", async () => {
    const { run } = server();
    const plan = administrator();
    const error = await failure(run({ ...plan(everything), mounts: { kv: { type: 'typo' } }, onKeys() {} }));
    expect(error.message).toContain('unless "onKeys" stored it');
    expect(error.cause).toBeInstanceOf(Error);
    const { root_token: token } = (error as KeysNotHandedOverError).takeKeys();
    expect(await run(plan(everything), { token })).toMatchObject({ rootTokenRevoked: true });
  });

  it('is reported in nextSteps as lost unless onKeys stored it, for a plan without an "admin" login', async () => {
    const onKeys = (): void => {};
    expect(await server().run({ ...administrator()(everything), onKeys })).toMatchObject({ nextSteps: [] });
    expect((await server().run({ onKeys })).nextSteps).toEqual([
      expect.stringContaining('Add "admin"'),
      expect.stringMatching(/^unless "onKeys" stored it, nobody has the root token/),
    ]);
  });

  it('is not added to the error of a failed run whose onKeys callback implements the KeyStore interface', async () => {
    const { prepare, save, load } = envelopes;
    const onKeys = Object.assign(() => {}, { prepare, save, load });
    const error = await failure(server().run({ ...administrator()('path "*" {'), onKeys }));
    expect(error.code).toBe('INVALID_REQUEST');
    expect(error).not.toHaveProperty('takeKeys');
  });

  it.each([undefined, false])(
    'is reported in nextSteps as lost for a plan without an "admin" login (revokeRootToken: %s)',
    async revokeRootToken => {
      const { nextSteps } = await server().run({ revokeRootToken });
      expect(nextSteps).toEqual([
        expect.stringMatching(/^nobody has the root token: envelopes .*withRootToken/),
      ]);
    },
  );
});

describe('rootTokenRevoked in the report of a second bootstrap, after the first was killed and left its root token valid but lost,', () => {
  async function killedRun() {
    const { vault, run } = server();
    const plan = administrator()(everything);
    let keys: ClusterKeys = {};
    const onKeys = (created: ClusterKeys): void => {
      keys = created;
    };
    await run({ ...plan, revokeRootToken: false, onKeys });
    const initial = vault.withToken(keys.root_token);
    const { accessor } = await initial.auth.token.lookupSelf();
    const generate = () => generateRootToken(initial, keys.keys ?? []);
    return { run, plan, initial, accessor, generate };
  }

  it.each(['a newly generated root token', 'an invalid token'])(
    'is false if the run is given %s, and nextSteps says how to revoke the lost token',
    async given => {
      const { run, plan, initial, accessor, generate } = await killedRun();
      const token = given === 'an invalid token' ? 'expired' : await generate();
      expect(await run(plan, { token })).toMatchObject({
        rootTokenRevoked: false,
        nextSteps: [expect.stringContaining(`revokeAccessor('${accessor}')`)],
      });
      await initial.auth.token.revokeAccessor(accessor);
      expect(await run(plan, { token })).toMatchObject({ rootTokenRevoked: true, nextSteps: [] });
    },
  );

  it('is false if the administrator may not list tokens', async () => {
    const { run, plan, initial } = await killedRun();
    const admin = `${everything}\npath "auth/token/accessors/*" { capabilities = ["deny"] }`;
    await initial.sys.policies.write('admin', admin);
    const report = await run({ ...plan, policies: { admin } }, { token: 'expired' });
    expect(report).toMatchObject({ rootTokenRevoked: false, nextSteps: [] });
  });
});

it('bootstrapCluster reports in nextSteps when the admin token expires if the "admin" callback creates a token instead of logging in', async () => {
  const { fake, run } = server();
  const { nextSteps } = await run({
    policies: { admin: everything },
    admin: async root => {
      const created = await root.auth.token.create({ policies: ['admin'], no_parent: true, ttl: '1h' });
      return root.withToken(created.client_token);
    },
  });
  const expiresAt = /token expires at (\S+Z)/.exec(nextSteps.join())?.[1] ?? '';
  expect((Date.parse(expiresAt) - fake.clock.now()) / 3_600_000).toBeCloseTo(1, 1);
});

it('bootstrapCluster warns in nextSteps if the key store is a file with all key shares in plaintext', async () => {
  let stored: ClusterKeys | undefined;
  const clearFile = async (keys: ClusterKeys): Promise<void> => {
    stored = keys;
  };
  const onKeys = Object.assign(clearFile, {
    prepare: async () => {},
    save: clearFile,
    load: async () => stored,
  });
  const { nextSteps } = await server().run({ ...administrator()(everything), onKeys });
  expect(nextSteps).toEqual([
    expect.stringMatching(/^clearFile has key shares in plaintext.*Do not delete it/),
  ]);
});

it('bootstrapCluster finishes, and warns in nextSteps, if the key store cannot save the metadata that detects a later rekey', async () => {
  const keyStore = { ...envelopes, saveMark: () => Promise.reject(new Error('the disk is full')) };
  const done: number[] = [];
  const report = await server().run(
    { ...administrator()(everything), keyStore },
    { onProgress: progress => done.push(progress.done / progress.total) },
  );
  expect(report.nextSteps).toEqual([expect.stringContaining('could not record their key generation')]);
  expect(done).toEqual([...new Set(done)].sort());
  expect(done.at(-1)).toBe(1);
});

it.each<[string, object, object]>([
  ['emergencyLogin', { emergencyLogin: true }, {}],
  ['emergencyLogin', { emergencyLogin: true, deliver() {}, appRoles: { approle: { emergency: {} } } }, {}],
  ['plan.revokeRootToken', { revokeRootToken: 'false' }, {}],
  ['revokeRootToken', {}, { revokeRootToken: false }],
  ['plan.token', { token: 'old' }, {}],
])('bootstrapCluster rejects an invalid or misplaced %s before init (%#)', async (where, plan, options) => {
  const { vault, run } = server();
  expect(await failure(run(plan, options))).toMatchObject({ code: 'INVALID_INPUT', where });
  expect(await vault.sys.initialized()).toBe(false);
});

it.each([
  ['inmem', 'UNSUPPORTED_BY_SERVER'],
  ['raft', 'CLUSTER_MISMATCH'],
] as const)(
  'bootstrapCluster rejects a two-node cluster with an inmem node before init (other node: %s storage)',
  async (storage, code) => {
    const { vault } = server('inmem');
    const { fake } = server(storage);
    const other = new VaultClient({
      address: 'http://127.0.0.1:8300',
      transport: request => fake.transport({ ...request, origin: fake.url }),
    });
    const nodes = [
      { id: 'node1', vault },
      { id: 'node2', vault: other },
    ];
    expect((await failure(bootstrapCluster(nodes, { init, keyStore: envelopes }))).code).toBe(code);
    expect(await vault.sys.initialized()).toBe(false);
  },
);

it('bootstrapCluster rejects a store without a cluster ID if it has another share count, and otherwise says that it may be outdated', async () => {
  const { run } = server();
  const plan = administrator()(everything);
  await run(plan);
  const rerun = (shares: number) =>
    run({
      ...plan,
      keyStore: { ...envelopes, loadMark: async () => ({ seal: 'shamir', shares, threshold: 2 }) },
    });
  expect((await rerun(3)).nextSteps).toEqual([expect.stringContaining('envelopes may be outdated')]);
  expect((await failure(rerun(5))).code).toBe('CLUSTER_MISMATCH');
});
