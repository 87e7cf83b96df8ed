/** `VAULT_LIFECYCLE_PLANS=300` plays more pairs of random plans. */

import * as fc from 'fast-check';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { type BootstrapPlan, bootstrapCluster } from '../../src/lifecycle/index.ts';
import { writeShareDate } from '../../src/seal/shares/share-date.ts';
import { allowWarnings } from '../support/process-warnings.ts';
import { type State, stateOf } from '../unit/lifecycle/bootstrap/cluster-state.ts';
import { randomSettings } from '../unit/lifecycle/bootstrap/random-plans.ts';
import { policyOf } from '../unit/policy/policy-helpers.ts';
import { type ReadySubject, startReady } from './shared.ts';
import { target } from './target.ts';

allowWarnings(/has no effect on Vault/);

const numRuns = Number(process.env['VAULT_LIFECYCLE_PLANS'] ?? 5);
const isVault = target().line.startsWith('vault');
const base = { init: { secret_shares: 3, secret_threshold: 2 }, onKeys() {}, revokeRootToken: false };
let subject: ReadySubject;
let root: VaultClient;

beforeAll(async () => {
  subject = await startReady({ allowApiAudit: true });
  root = subject.root;
});
beforeEach(clear);
afterAll(() => subject.stop());

async function bootstrap(plan: Partial<BootstrapPlan>, planOnly: boolean, token = subject.rootToken) {
  const writes: string[] = [];
  const vault = subject.connect({
    clock: subject.clock,
    transport: request => {
      if (!['GET', 'LIST'].includes(request.method)) writes.push(request.path);
      return subject.transport(request);
    },
  });
  const nodes = subject.nodes.map(({ id }) => ({ id, vault }));
  const report = await bootstrapCluster(nodes, { ...base, ...plan }, { planOnly, token });
  const { changes = [], conflicts = [], unplanned = [], nextSteps } = report;
  expect(writes).toHaveLength(
    planOnly ? 0 : changes.length + nextSteps.filter(step => step.includes('server rejected')).length,
  );
  return { changes, conflicts, unplanned, nextSteps };
}

const dryRun = (plan: Partial<BootstrapPlan>, token?: string) => bootstrap(plan, true, token);
const run = (plan: Partial<BootstrapPlan>, token?: string) => bootstrap(plan, false, token);
const keyOf = ({ kind, name }: { kind: string; name: string }): string => `${kind} ${name}`;

async function clear(): Promise<void> {
  const paths: Record<string, string> = {
    audit: 'audit',
    mount: 'mounts',
    auth: 'auth',
    policy: 'policies/acl',
  };
  for (const { kind, name } of (await dryRun({})).unplanned)
    await root.delete(`sys/${paths[kind]}/${name.replace(/\/$/, '')}`);
}

it('bootstrapCluster applies exactly the changes of its dry run, and the next dry run is empty', {
  timeout: 60_000 * numRuns,
}, async () => {
  const met = new Set<string>();
  const property = fc.property(fc.tuple(randomSettings, randomSettings), async plans => {
    await clear();
    let state = await stateOf(root);
    for (const settings of plans) {
      const plan = { ...settings, deliver() {} };
      const { changes, unplanned } = await dryRun(plan);
      expect((await run(plan)).changes).toEqual(changes);
      const expected: State = { ...state };
      for (const change of changes) {
        const side = (which: 'from' | 'to') =>
          Object.fromEntries(Object.entries(change.fields).map(([name, field]) => [name, field[which]]));
        const old = state[keyOf(change)];
        expect(old).toEqual(change.action === 'create' ? undefined : { ...old, ...side('from') });
        expected[keyOf(change)] = old ? { ...old, ...side('to') } : expect.objectContaining(side('to'));
        met.add(change.action);
      }
      state = await stateOf(root);
      expect(state).toEqual(expected);
      expect(await dryRun(plan)).toEqual({ changes: [], conflicts: [], unplanned, nextSteps: [] });
    }
  });
  await fc.assert(property, { numRuns, endOnFailure: subject.fake === undefined });
  expect([...met].sort()).toEqual(['create', 'update']);
});

it('a bootstrap dry run shows old and new values, hides secrets, and treats the TTLs "1h" and 3600 as equal', async () => {
  const web = { role_id: 'old-hush', token_ttl: '1h', token_max_ttl: '2h' };
  await run({ appRoles: { approle: { web } } });
  const appRoles = { approle: { web: { role_id: 'new-hush', token_ttl: 3600, token_max_ttl: '3h' } } };
  const options = { uri: 'https://logs.example/hush', headers: 'hush' };
  const shown = await dryRun({
    appRoles,
    audit: { web: { type: 'http', options } },
    mounts: { kv: { type: 'kv', options } },
  });
  expect(JSON.stringify(shown)).not.toContain('hush');
  expect(shown.changes.at(-1)?.fields).toEqual({
    role_id: { from: '(hidden)', to: '(hidden)' },
    token_max_ttl: { from: 7200, to: 10_800 },
  });
  await run({ appRoles });
  expect(await root.auth.approle().readRoleId('web')).toBe('new-hush');
});

it('a bootstrap dry run lists resources that are not in the plan, and a real run keeps them', async () => {
  const plan = { emergencyLogin: true, deliver() {}, appRoles: { approle: {} } };
  await run({
    ...plan,
    audit: { log: { type: 'file', options: { file_path: 'discard' } } },
    mounts: { old: { type: 'kv' } },
    policies: { old: '# nothing' },
    appRoles: { approle: { old: {} }, other: {} },
  });
  await writeShareDate(root, 'key-date', undefined, true);
  await run(plan);
  expect((await dryRun(plan)).unplanned.map(keyOf)).toEqual([
    'audit log/',
    'mount old/',
    'policy old',
    'auth other/',
    'role approle/old',
  ]);
});

it('a bootstrap dry run lists settings that cannot be changed, and sets stopsRun on those that make a real run fail', async () => {
  const audit = (log_raw: string) => ({ log: { type: 'file', options: { file_path: 'discard', log_raw } } });
  await run({ audit: audit('true'), mounts: { kv: { type: 'kv' } } });
  const mild = {
    audit: audit('false'),
    mounts: { kv: { type: 'kv', local: true } },
    appRoles: { approle: { web: {} } },
  };
  const left = await dryRun(mild);
  expect(left.conflicts.map(keyOf)).toEqual(['audit log/', 'mount kv/']);
  expect(await run(mild)).toEqual(left);

  const grave = {
    deliver() {},
    mounts: { kv: { type: 'kv-v2' } },
    appRoles: { token: {}, approle: { web: { local_secret_ids: true } } },
  };
  const { changes, conflicts, nextSteps } = await dryRun(grave);
  expect([changes, conflicts.map(({ stopsRun }) => stopsRun)]).toEqual([[], [true, true, true]]);
  await expect(run(grave)).rejects.toMatchObject({ code: 'NOT_CONVERGED', missing: nextSteps });
});

it('a bootstrap writes no role without the address binding that Vault lacks, and its dry run says so', async () => {
  const plan = { appRoles: { approle: { bound: { token_strictly_bind_ip: true } } } };
  expect((await dryRun(plan)).conflicts).toMatchObject(isVault ? [{ kind: 'role', stopsRun: true }] : []);
  expect(
    await run(plan).then(
      () => 'applied',
      ({ code }) => code,
    ),
  ).toBe(isVault ? 'NOT_CONVERGED' : 'applied');
  expect((await root.auth.approle().listRoles()).includes('bound')).toBe(!isVault);
});

it('a bootstrap dry run reports a policy that the server will reject', async () => {
  const plan = { policies: { app: policyOf(isVault ? 'a scan' : 'a subscribe') } };
  expect((await dryRun(plan)).nextSteps).toEqual([expect.stringContaining('fix policy app')]);
  await expect(run(plan)).rejects.toMatchObject({ code: 'INVALID_REQUEST' });
});

it("a bootstrap dry run says that a run is rejected if the plan removes the caller's permission to write policies", async () => {
  const [all, little] = [policyOf('* create read update list sudo'), policyOf('secret/* read')];
  const roleWith = (name: string) => ({ appRoles: { people: { admin: { token_policies: [name] } } } });
  let credentials = { role_id: '', secret_id: '' };
  await run({
    ...roleWith('admin'),
    policies: { admin: all, app: little },
    deliver: ({ role_id, secret_id }) => {
      credentials = { role_id, secret_id };
    },
  });
  const { client_token } = await root.auth.approle('people').login(credentials);
  const stepsOf = async (plan: Partial<BootstrapPlan>) => (await dryRun(plan, client_token)).nextSteps;
  for (const plan of [{ policies: { admin: little } }, roleWith('app'), roleWith('typo')])
    expect(await stepsOf(plan)).toEqual([expect.stringContaining('could not undo the run')]);
  for (const plan of [{ policies: { app: all } }, { ...roleWith('ops'), policies: { ops: all } }])
    expect(await stepsOf(plan)).toEqual([]);
});

it('bootstrapCluster resets a manually tuned mount setting to its planned value, and keeps settings that are not in the plan', async () => {
  const plan = { mounts: { kv: { type: 'kv', config: { max_lease_ttl: '2h' } } } };
  await run(plan);
  await root.sys.mounts.tune('kv', { description: 'shop', default_lease_ttl: '1h', max_lease_ttl: '9h' });
  expect((await run(plan)).changes).toMatchObject([
    { fields: { max_lease_ttl: { from: 32_400, to: 7200 } } },
  ]);
  expect((await root.sys.mounts.list())['kv/']).toMatchObject({
    description: 'shop',
    config: { default_lease_ttl: 3600, max_lease_ttl: 7200 },
  });
});

it('a token with write but no read permission can apply a bootstrap plan, but cannot do a dry run', async () => {
  const writer = policyOf(
    'sys/policies/acl/* create update; sys/storage/* read; sys/mounts read; sys/auth read; auth/approle/role/* create update',
  );
  await run({ policies: { writer }, mounts: { kv: { type: 'kv' } }, appRoles: { approle: {} } });
  const { client_token } = await root.auth.token.create({ policies: ['writer'] });
  const plan = {
    policies: { app: '# new' },
    mounts: { kv: { type: 'kv', description: 'shop' } },
    appRoles: { approle: { web: {} } },
  };
  await expect(dryRun(plan, client_token)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
  expect((await run(plan, client_token)).nextSteps).toEqual([expect.stringContaining('tune it yourself')]);
  expect((await dryRun(plan)).changes.map(keyOf)).toEqual(['mount kv/']);
});

it.for([
  ['generic', 'kv'],
  ['generic', 'kv-v1'],
  ['generic', 'generic'],
  ['kv', 'generic'],
] as const)(
  'bootstrapCluster takes an existing %s engine for the %s of its plan',
  async ([existing, type]) => {
    await root.sys.mounts.enable('old', { type: existing });
    await root.kv1('old').write('a', { state: 'kept' });
    expect(await run({ mounts: { old: { type } } })).toMatchObject({ changes: [], conflicts: [] });
    expect(await root.kv1('old').read('a')).toEqual({ state: 'kept' });
  },
);

it.for([
  ['kv-v2', 'options.version'],
  ['transit', 'type'],
] as const)(
  'bootstrapCluster does not take a generic engine for %s, whose %s differs',
  async ([type, field]) => {
    await root.sys.mounts.enable('old', { type: 'generic' });
    const { conflicts } = await dryRun({ mounts: { old: { type } } });
    expect(conflicts.flatMap(({ fields }) => Object.keys(fields))).toEqual([field]);
  },
);
