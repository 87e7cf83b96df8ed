import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { ClusterNode } from '../../../src/cluster/cluster-node.ts';
import type { SealMigrationPlan } from '../../../src/lifecycle/index.ts';
import { migrateSeal } from '../../../src/lifecycle/index.ts';
import { describeOnServers, showLogsOfFailedTests } from '../../servers/vitest/index.ts';
import { type HardenedCluster, startHardenedCluster } from './hardened-cluster.ts';
import { startTransitSeal, type TransitSeal } from './transit-seal.ts';

const mistyped = (share: string): string =>
  (Number.parseInt(share.charAt(0), 16) ^ 1).toString(16) + share.slice(1);

// test/e2e/long has three nodes, and interruptions.
describeOnServers('migrateSeal on a single node', flavor => {
  let kms: TransitSeal;
  let cluster: HardenedCluster;
  let node: ClusterNode;
  let shares: readonly string[];
  showLogsOfFailedTests(() => cluster, 20);

  beforeAll(async () => {
    kms = await startTransitSeal(flavor);
    cluster = await startHardenedCluster(flavor, { nodes: 1, env: kms.env });
    const keys = await cluster.bootstrap();
    shares = keys.keys;
    node = { id: 'node1', vault: cluster.vault.withToken(keys.root_token) };
  });
  afterAll(() => Promise.all([cluster?.stop(), kms?.stop()]));

  const plan = (changes: Partial<SealMigrationPlan>): SealMigrationPlan => ({
    backup: false,
    from: 'shamir',
    to: 'transit',
    shares,
    allowDowntime: true,
    restart: ({ id }) => cluster.restartWith(id, { seal: kms.seal }),
    ...changes,
  });

  it.each([
    ['a plan with allowDowntime: false', () => ({ allowDowntime: false }), 'QUORUM_AT_RISK'],
    ['a "from" seal that the cluster does not have', () => ({ from: 'static' }), 'CLUSTER_MISMATCH'],
    ['a migration to the current seal type', () => ({ to: 'shamir' }), 'INVALID_INPUT'],
    ['too few shares', () => ({ shares: shares.slice(3) }), 'INVALID_INPUT'],
    ['the shares of another key', () => ({ shares: shares.map(mistyped) }), 'SHARES_REJECTED'],
  ])('rejects %s before any restart', async (_, changes, code) => {
    const restart = vi.fn();
    await expect(migrateSeal([node], plan({ ...changes(), restart }))).rejects.toMatchObject({ code });
    expect(restart).not.toHaveBeenCalled();
  });

  it('rejects a node list that omits a member', async () => {
    await expect(migrateSeal([{ ...node, id: 'other' }], plan({}))).rejects.toThrow('the members are node1');
  });

  it('throws if the node still has the old seal after its restart', async () => {
    await expect(migrateSeal([node], plan({ restart() {} }))).rejects.toThrow(
      'node1 has the seal "shamir" after its restart',
    );
  });

  it('migrates to transit and back, and reports a mistyped share', async () => {
    const steps: string[] = [];
    await migrateSeal([node], plan({}), { onProgress: ({ step }) => steps.push(step) });
    expect(steps).toEqual([
      'checking',
      'shares-proven',
      'restarting',
      'unsealed',
      'migrated',
      'restarting',
      'unsealed',
    ]);
    expect(await node.vault.sys.sealStatus()).toMatchObject({
      type: 'transit',
      sealed: false,
      migration: false,
    });

    const back = plan({
      from: 'transit',
      to: 'shamir',
      shares: shares.slice(1).map((share, index) => (index === 0 ? mistyped(share) : share)),
      restart: ({ id }, { keepPreviousSeal }) =>
        cluster.restartWith(id, { previousSeal: keepPreviousSeal ? kms.seal : undefined }),
    });
    expect(await migrateSeal([node], back)).toEqual({
      shares: 'unseal',
      wrongShares: ['shares[0]'],
      nextSteps: expect.arrayContaining([expect.stringContaining('Take a backup now')]),
    });
    expect(await node.vault.sys.sealStatus()).toMatchObject({
      type: 'shamir',
      sealed: false,
      migration: false,
    });
  });
});
