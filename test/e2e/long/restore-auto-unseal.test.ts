import { afterAll, beforeAll, expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import {
  findLeader,
  migrateSeal,
  rehearseShares,
  rekeyCluster,
  restoreDrill,
  restoreSnapshot,
  type SnapshotSource,
  takeBackup,
  unsealNode,
} from '../../../src/lifecycle/index.ts';
import { describeOnServers, showLogsOfFailedTests } from '../../servers/vitest/index.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';
import { memoryStore } from '../../unit/seal/memory-store.ts';
import { type HardenedCluster, startHardenedCluster } from '../live/hardened-cluster.ts';
import { startTransitSeal, type TransitSeal } from '../live/transit-seal.ts';

const slow = { timeout: 400_000, retry: 0 };

// Each test begins with the cluster that the one before it left.
describeOnServers('backups of a cluster that was migrated to auto-unseal', flavor => {
  const store = new MemoryStore();
  let kms: TransitSeal;
  let cluster: HardenedCluster;
  let root: VaultClient;
  let token: string;
  let shares: readonly string[];
  let laterShares: readonly string[];
  let underShamir: SnapshotSource;
  let underKms: SnapshotSource;
  showLogsOfFailedTests(() => cluster, 12);

  async function backUp(): Promise<SnapshotSource> {
    const { snapshot } = await takeBackup(root, store);
    return () => store.read(snapshot);
  }

  const canary = async (node: VaultClient) => (await node.sys.policies.list()).includes('canary');

  const drill = (given: readonly string[] | undefined) =>
    restoreDrill({
      source: underKms,
      shares: given,
      login: node => node.withToken(token),
      canary,
      async start() {
        const sandbox = await startHardenedCluster(flavor, {
          nodes: 1,
          env: kms.env,
          config: { seal: kms.seal },
        });
        const nodes = sandbox.members.map(node => ({
          ...node,
          restart: () => sandbox.restartWith(node.id, {}),
        }));
        return { nodes, stop: () => sandbox.stop() };
      },
    });

  beforeAll(async () => {
    kms = await startTransitSeal(flavor);
    cluster = await startHardenedCluster(flavor, { nodes: 1, env: kms.env });
    ({ keys: shares, root_token: token } = await cluster.bootstrap({ policies: { canary: '# empty' } }));
    root = cluster.vault.withToken(token);
    underShamir = await backUp();
    await migrateSeal([{ id: 'node1', vault: root }], {
      backup: false,
      from: 'shamir',
      to: 'transit',
      shares,
      restart: ({ id }) => cluster.restartWith(id, { seal: kms.seal }),
      allowDowntime: true,
    });
    underKms = await backUp();
  }, slow.timeout);
  afterAll(() => Promise.all([cluster?.stop(), kms?.stop()]));

  it('are restored with empty nextSteps if the recovery shares are unchanged', slow, async () => {
    expect(await restoreSnapshot(root, underKms)).toMatchObject({
      shares: { valid: 'same' },
      differences: [],
      nextSteps: [],
    });
  });

  it('bring back the old recovery shares if restored after a rekey', slow, async () => {
    const keyStore = memoryStore();
    await rekeyCluster(root, { backup: false, shares, secret_shares: 5, secret_threshold: 3, keyStore });
    laterShares = keyStore.keys?.recovery_keys ?? [];
    expect((await rehearseShares(root, laterShares)).proven).toHaveLength(5);
    expect(await restoreSnapshot(root, underKms)).toMatchObject({
      state: 'applied',
      shares: { valid: 'snapshot' },
    });
    expect((await rehearseShares(root, shares)).proven).toHaveLength(5);
  });

  it(
    'pass restoreDrill without shares or with their own recovery shares, and fail it with other shares',
    slow,
    async () => {
      expect((await drill(undefined)).steps.map(({ step }) => step)).toContain('restart');
      expect((await drill(shares)).steps.map(({ step }) => step)).toContain('canary');
      await expect(drill(laterShares)).rejects.toThrow('are not recovery shares of the snapshot');
    },
  );

  it(
    'need the option force if taken under another seal, and following nextSteps gives a working node',
    slow,
    async () => {
      for (const [source, seal] of [
        [underShamir, { type: 'shamir' }],
        [underKms, kms.seal],
      ] as const) {
        await expect(restoreSnapshot(root, source)).rejects.toThrow('taken under another seal');
        const report = await restoreSnapshot(root, source, { force: true });
        expect(report).toMatchObject({ state: 'restart-needed', differences: ['seal'] });
        expect(report.nextSteps.join()).toContain(`configure the seal "${seal.type}"`);
        await cluster.restartWith('node1', { seal });
        if (seal.type === 'shamir') await unsealNode(root, shares);
        expect(await canary(await findLeader(root, { timeoutMs: 60_000 }))).toBe(true);
      }
    },
  );
});
