import { describe, expect, it } from 'vitest';
import type { BootstrapPlan } from '../../../../src/lifecycle/bootstrap/bootstrap-plan.ts';
import type { ClusterKeys } from '../../../../src/seal/stores/key-store.ts';
import { failure } from '../../../support/failure.ts';
import { allowWarnings } from '../../../support/process-warnings.ts';
import { init, runningServers, storeOf } from './servers.ts';

allowWarnings(/^bootstrapCluster: the safe does not say/);

const keepRoot = { revokeRootToken: false };

describe('the key shares for a bootstrap of an initialized cluster', () => {
  it('are decrypted by the plan\'s "openShares" function', async () => {
    const { fake, run, shares } = runningServers();
    fake.restart('node1');
    await run({ keyStore: storeOf({ keys: ['encrypted'] }), openShares: () => shares });
    expect(fake.node('node1').sealed).toBe(false);
  });

  it('are not requested from their holders if no node is sealed', async () => {
    const { run } = runningServers({ nodes: 2 });
    const keyStore = storeOf({ keys: ['encrypted'] });
    expect((await run({ keyStore, openShares: () => expect.unreachable() })).nodes).toHaveLength(2);
  });

  it('may come from an async generator, which is closed when the run ends', async () => {
    const { fake, run, shares } = runningServers();
    fake.restart('node1');
    let isClosed = false;
    async function* prompt(): AsyncGenerator<string> {
      try {
        yield* shares;
      } finally {
        isClosed = true;
      }
    }
    await run({}, { shares: prompt() });
    expect(isClosed).toBe(true);
  });

  it('are attributed to the key store in an error only if they came from it', async () => {
    const { fake, run, shares } = runningServers();
    fake.restart('node1');
    const keys = shares.slice(0, 1);
    const keyStore = storeOf({ keys });
    expect((await failure(run({ keyStore }))).message).toContain('The shares came from the safe');
    expect((await failure(run({ keyStore }, { shares: keys }))).message).not.toContain('the safe');
  });
});

describe('a bootstrap whose key store does not record which key generation (init or rekey) its shares belong to', () => {
  const loadMark = async (): Promise<undefined> => undefined;
  const other = (index: number): string => `${'ab'.repeat(31)}0${index}0${index}`;

  it.each<[string, string, (shares: readonly string[]) => ClusterKeys, Partial<BootstrapPlan>]>([
    ['is outdated', 'more shares than the cluster', shares => ({ keys: [...shares, other(1)] }), {}],
    ['may be outdated', 'fewer shares than the threshold', shares => ({ keys: shares.slice(0, 1) }), {}],
    [
      'may be outdated',
      'encrypted shares that need openShares',
      () => ({ keys: [1, 2].map(other) }),
      { openShares: () => [] },
    ],
    ['is outdated', 'just enough shares, of another key', () => ({ keys: [1, 2].map(other) }), {}],
  ])('says that the store %s if it has %s', async (verdict, _, keysOf, plan) => {
    const { run, shares } = runningServers();
    const running = run({ ...keepRoot, ...plan, keyStore: storeOf(keysOf(shares), { loadMark }) });
    const text = expect.stringContaining(`the safe ${verdict}`);
    if (verdict === 'is outdated')
      await expect(running).rejects.toMatchObject({ code: 'CLUSTER_MISMATCH', message: text });
    else expect((await running).nextSteps).toEqual([text]);
  });

  it('does not warn of outdated shares if the store cannot record a generation and has fewer shares than the threshold', async () => {
    const { run, shares } = runningServers();
    expect((await run({ ...keepRoot, keyStore: storeOf({ keys: shares.slice(0, 1) }) })).nextSteps).toEqual(
      [],
    );
  });

  it('does not warn of outdated shares if the token may not download a snapshot to verify them', async () => {
    const { fake, run, shares } = runningServers();
    fake.faults.on({ path: '/v1/sys/storage/raft/snapshot' }).respond(403);
    expect((await run({ ...keepRoot, keyStore: storeOf({ keys: shares }, { loadMark }) })).nextSteps).toEqual(
      [],
    );
  });
});

it.each([
  [
    'recovery keys, and the cluster has key shares',
    false,
    { recovery_shares: 3, recovery_threshold: 2 },
    'migrateSeal',
  ],
  ['key shares, and the cluster has recovery keys', true, init, 'migrateSeal'],
  [
    'more recovery keys than the cluster has',
    true,
    { recovery_shares: 5, recovery_threshold: 2 },
    'rekeyCluster',
  ],
])(
  'bootstrapCluster advises a rekey or seal migration if the plan has %s',
  async (_, byKms, scheme, procedure) => {
    const { run } = runningServers(byKms ? { seal: { type: 'transit' } } : {});
    expect((await run({ ...keepRoot, init: scheme })).nextSteps).toEqual([
      expect.stringContaining(`or run ${procedure}`),
    ]);
  },
);
