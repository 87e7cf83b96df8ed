import { describe, expect, it, onTestFinished, vi } from 'vitest';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { failure } from '../../support/failure.ts';
import { mistyped, wrongShare } from '../../support/wrong-share.ts';
import { envelopeStore } from '../seal/memory-store.ts';
import { type ClusterWithSpare, clusterWithSpare } from './members/cluster-with-spare.ts';
import { snapshotOf } from './snapshot-reader/random-tree.ts';

const scheme = { secret_shares: 5, secret_threshold: 3 };
const call = { timeoutMs: 60_000 };
const members = ['node1', 'node2', 'node3'];

const denied =
  (path: string) =>
  async ({ vault }: ClusterWithSpare) => {
    const all = '["create", "read", "update", "delete", "list", "sudo"]';
    const policy = `path "*" { capabilities = ${all} }\npath "${path}" { capabilities = ["deny"] }`;
    await vault.write('sys/policies/acl/operator', { policy });
  };

/** What stops a procedure whatever the holders type, and the error that says so. */
const obstacles = {
  'another rekey': [({ vault }) => sysKeys(vault).rotate.root.start(scheme), 'another rekey is in progress'],
  'another root token generation': [({ vault }) => sysKeys(vault).generateRootToken.start({}), 'in progress'],
  'a token that may not rekey': [denied('sys/rotate/root/*'), 'lacks permission'],
  'a token that may not rotate the keyring': [denied('sys/rotate'), 'sudo on sys/rotate'],
  'a token that may not generate a root token': [denied('sys/generate-root-token/*'), 'lacks permission'],
  'a token that may not list the members': [denied('sys/storage/raft/configuration'), 'permission denied'],
  'a node that rejects the join': [
    ({ fake }) => fake.faults.on({ path: '/v1/sys/storage/raft/join' }).respond(400),
    '400',
  ],
} satisfies Record<string, readonly [(cluster: ClusterWithSpare) => unknown, string]>;

const ofRekeys = ['another rekey', 'a token that may not rekey'] as const;
const ofRootTokens = ['another root token generation', 'a token that may not generate a root token'] as const;
const ofJoins = ['a token that may not list the members', 'a node that rejects the join'] as const;

type Procedure = (
  site: ClusterWithSpare & { readonly token: string },
  shares: lifecycle.ShareSource,
) => Promise<unknown>;

/** A store that only holders can read, which an earlier run has filled. */
function filledStore(keys: readonly string[]): lifecycle.KeyStore {
  const store = envelopeStore();
  store.keys = { keys };
  return store;
}

const procedures: readonly (readonly [string, readonly (keyof typeof obstacles)[], Procedure])[] = [
  [
    'joinNode',
    ofJoins,
    ({ vault, node }, shares) => lifecycle.joinNode(node, { member: vault, shares }, call),
  ],
  [
    'joinNode of a sealed member',
    [],
    ({ fake, vault, nodeOf }, shares) => {
      fake.restart('node3');
      return lifecycle.joinNode(nodeOf('node3'), { member: vault, shares }, call);
    },
  ],
  ['addNode', ofJoins, ({ vault, node }, shares) => lifecycle.addNode(vault, node, { shares }, call)],
  [
    'replaceNode',
    ofJoins,
    ({ vault, node }, shares) =>
      lifecycle.replaceNode(vault, { oldId: 'node3', node, join: { shares } }, call),
  ],
  [
    'bootstrapCluster',
    ofJoins,
    ({ node, nodeOf, token }, shares) =>
      lifecycle.bootstrapCluster(
        [...members.map(nodeOf), node],
        { init: scheme, onKeys() {} },
        { ...call, token, shares },
      ),
  ],
  [
    'unsealNode',
    [],
    ({ fake, nodeOf }, shares) => {
      fake.restart('node3');
      return lifecycle.unsealNode(nodeOf('node3').vault, shares, call);
    },
  ],
  [
    'unsealCluster',
    [],
    ({ fake, vault }, shares) => {
      for (const id of members) fake.restart(id);
      return lifecycle.unsealCluster(vault, shares, call);
    },
  ],
  ['rehearseShares', ofRekeys, ({ vault }, shares) => lifecycle.rehearseShares(vault, shares, call)],
  [
    'rekeyCluster',
    ofRekeys,
    ({ vault }, shares) =>
      lifecycle.rekeyCluster(vault, { backup: false, ...scheme, shares, onKeys() {} }, call),
  ],
  [
    'rekeyCluster with "compromised"',
    ['a token that may not rotate the keyring'],
    ({ vault }, shares) =>
      lifecycle.rekeyCluster(
        vault,
        { backup: false, ...scheme, shares, onKeys() {}, compromised: true },
        call,
      ),
  ],
  [
    'a resumed rekeyCluster',
    ofRekeys,
    ({ vault }, shares) =>
      lifecycle.rekeyCluster(
        vault,
        { backup: false, ...scheme, shares, keyStore: filledStore([wrongShare()]) },
        call,
      ),
  ],
  [
    'a resumed rekeyCluster with "newShares"',
    ofRekeys,
    ({ vault, join }, newShares) =>
      lifecycle.rekeyCluster(
        vault,
        { backup: false, ...scheme, shares: [wrongShare()], newShares, keyStore: filledStore(join.shares) },
        call,
      ),
  ],
  [
    'generateRootToken',
    ofRootTokens,
    ({ vault }, shares) => lifecycle.generateRootToken(vault, shares, call),
  ],
  [
    'withRootToken',
    ofRootTokens,
    ({ vault }, shares) => lifecycle.withRootToken(vault, shares, async () => {}, call),
  ],
  [
    'upgradeCluster',
    ofRekeys,
    ({ fake, vault }, shares) =>
      lifecycle.upgradeCluster(vault, { shares, restart: ({ id }) => fake.restart(id) }, call),
  ],
  [
    'migrateSeal',
    ofRekeys,
    ({ fake, vault }, shares) =>
      lifecycle.migrateSeal(
        members.map(id => ({ id, vault: vault.withNode(fake.node(id).url) })),
        {
          backup: false,
          from: 'shamir',
          to: 'transit',
          shares,
          restart: ({ id }) => fake.restart(id, { seal: { type: 'transit' } }),
        },
        call,
      ),
  ],
  [
    'restoreSnapshot',
    ofRekeys,
    async ({ vault }, shares) =>
      lifecycle.restoreSnapshot(vault, await snapshotOf(vault), { ...call, shares }),
  ],
  [
    'restoreSnapshot with "restart"',
    ['a token that may not list the members'],
    async ({ fake, vault }, shares) =>
      lifecycle.restoreSnapshot(vault, await snapshotOf(vault), {
        ...call,
        shares,
        restart: ({ id }) => fake.restart(id),
      }),
  ],
];

/** Runs a procedure as an operator. The first holder mistypes, so a further one is prompted after a rejection. */
async function run(
  procedure: Procedure,
  onPrompt: (cluster: ClusterWithSpare) => unknown,
  obstruct?: (cluster: ClusterWithSpare) => unknown,
) {
  const cluster = clusterWithSpare({ timing: { restoreMs: 0 } });
  await denied('nothing')(cluster);
  await obstruct?.(cluster);
  const { client_token: token } = await cluster.vault.auth.token.create({ policies: ['operator'] });
  cluster.fake.clock.advance('15s');
  const entries = cluster.join.shares.map((share, at) => (at === 0 ? mistyped(share) : share));
  const ask = async (): Promise<string | undefined> => {
    await onPrompt(cluster);
    return entries.shift();
  };
  const site = { ...cluster, token, vault: cluster.vault.withToken(token) };
  await procedure(site, lifecycle.askShares({ threshold: 3, ask }));
}

describe.each(procedures)('%s', (_, stoppedBy, procedure) => {
  it('waits for holders who each take longer than timeoutMs', async () => {
    // Deadlines use the client's clock, and the limit of a single poll uses the system's timers.
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
    onTestFinished(() => void vi.useRealTimers());
    const prompt = vi.fn(async ({ fake }: ClusterWithSpare) => {
      fake.clock.advance(2 * call.timeoutMs);
      await vi.advanceTimersByTimeAsync(2 * call.timeoutMs);
    });
    await run(procedure, prompt);
    expect(prompt.mock.calls.length).toBeGreaterThan(3);
  });

  it.each(stoppedBy)('reports %s before it prompts anyone', async name => {
    const [obstruct, message] = obstacles[name];
    const prompt = vi.fn();
    expect((await failure(run(procedure, prompt, obstruct))).message).toContain(message);
    expect(prompt.mock.calls.length).toBe(0);
  });
});

it.each(['list', 'open'])(
  'upgradeCluster reports a backup store that fails to %s before it prompts anyone',
  async step => {
    const fail = () => Promise.reject(new Error('the store is unusable'));
    const backup = {
      list: step === 'list' ? fail : async () => [],
      put: () => ({ open: step === 'open' ? fail : async () => ({ discard() {} }) }),
    } as never;
    const prompt = vi.fn();
    const upgrade: Procedure = ({ vault }, shares) =>
      lifecycle.upgradeCluster(vault, { shares, backup, restart() {} }, call);
    await expect(run(upgrade, prompt)).rejects.toThrow('the store is unusable');
    expect(prompt.mock.calls.length).toBe(0);
  },
);
