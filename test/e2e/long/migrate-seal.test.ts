import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { ClusterNode } from '../../../src/cluster/cluster-node.ts';
import type { SealConfig } from '../../../src/lifecycle/config/index.ts';
import type { SealMigrationPlan } from '../../../src/lifecycle/index.ts';
import { migrateSeal } from '../../../src/lifecycle/index.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';
import { waitUntil } from '../../servers/index.ts';
import { describeOnServers, showLogsOfFailedTests } from '../../servers/vitest/index.ts';
import { type HardenedCluster, startHardenedCluster } from '../live/hardened-cluster.ts';
import { startTransitSeal, type TransitSeal } from '../live/transit-seal.ts';
import { keepWriting } from './keep-writing.ts';

const shamir: SealConfig = { type: 'shamir' };
const slow = { timeout: 900_000, retry: 0 };

// Each test begins with the seal that the one before it left.
describeOnServers('migrateSeal on three nodes', flavor => {
  let kms: TransitSeal;
  let cluster: HardenedCluster;
  let nodes: readonly ClusterNode[];
  let shares: readonly string[];
  let token: string;
  showLogsOfFailedTests(() => cluster, 25);

  beforeAll(async () => {
    kms = await startTransitSeal(flavor);
    cluster = await startHardenedCluster(flavor, {
      env: { ...kms.env, SEAL_KEY: randomBytes(32).toString('hex') },
    });
    ({ keys: shares, root_token: token } = await cluster.bootstrap({
      mounts: { secret: { type: 'kv', options: { version: '2' } } },
    }));
    nodes = cluster.members.map(({ id, vault }) => ({ id, vault: vault.withToken(token) }));
  });
  afterAll(() => Promise.all([cluster?.stop(), kms?.stop()]));

  const plan = (from: SealConfig, to: SealConfig): SealMigrationPlan => ({
    backup: false,
    from: from.type,
    to: to.type,
    shares,
    async restart({ id }, { keepPreviousSeal }) {
      for (const other of nodes) if (other.id !== id) await other.vault.sys.leader(); // throws if it is sealed or unreachable
      await cluster.restartWith(id, { seal: to, previousSeal: keepPreviousSeal ? from : undefined });
    },
  });

  async function expectToUnsealAfterPowerCut({ type }: SealConfig): Promise<void> {
    await Promise.all(cluster.nodes.map(node => node.kill()));
    await Promise.all(cluster.nodes.map(node => node.start()));
    for (const { id, vault } of nodes) {
      if (type === 'shamir') await unsealNode(vault, shares);
      await waitUntil(`${id} is unsealed`, async () => !(await vault.sys.sealStatus()).sealed);
      expect(await vault.sys.sealStatus()).toMatchObject({ type, migration: false, t: 3, n: 5 });
    }
  }

  /**
   * Aborts a run after each of its restarts, until one gets past the migration itself. The last run is not aborted, nor
   * is the restart of a standby whose key an earlier run has left unknown.
   */
  async function migrateInPieces(fullPlan: SealMigrationPlan): Promise<void> {
    const restarted = new Set<string>();
    let runs = 0;
    for (let migrated = false; !migrated; runs++) {
      const stop = new AbortController();
      const run = migrateSeal(
        nodes,
        {
          ...fullPlan,
          async restart(node, how) {
            await fullPlan.restart(node, how);
            migrated = !how.keepPreviousSeal;
            if (migrated || fullPlan.from !== 'shamir' || !restarted.has(node.id)) stop.abort();
            restarted.add(node.id);
          },
        },
        { signal: stop.signal },
      );
      await expect(run).rejects.toMatchObject({ code: 'ABORTED' });
    }
    expect(runs).toBeGreaterThanOrEqual(4);
    await migrateSeal(nodes, fullPlan);
  }

  it('restarts no node if the token lacks permission for sys/step-down', slow, async () => {
    const root = cluster.vault.withToken(token);
    await root.write('sys/policies/acl/weak', {
      policy: 'path "sys/*" { capabilities = ["read", "update"] }',
    });
    const { auth } = await root.write('auth/token/create', { policies: ['weak'] });
    const weak = nodes.map(({ id, vault }) => ({ id, vault: vault.withToken(auth?.client_token) }));
    const pids = cluster.nodes.map(node => node.pid);
    await expect(migrateSeal(weak, plan(shamir, kms.seal))).rejects.toThrow(
      'needs "update" and "sudo" on sys/step-down',
    );
    expect(cluster.nodes.map(node => node.pid)).toEqual(pids);
  });

  it('stops after one node if the new seal does not work, and the cluster still serves', slow, async () => {
    await expect(migrateSeal(nodes, plan(shamir, { ...kms.seal, mount_path: 'missing/' }))).rejects.toThrow(
      'exited during startup',
    );
    expect(cluster.nodes.filter(node => node.pid !== undefined)).toHaveLength(2);
    await cluster.vault.withToken(token).kv('secret').write('still', { serving: true });
  });

  it(
    'migrates to transit and back despite a wrong share, and loses no acknowledged write',
    slow,
    async () => {
      const [first = '', ...others] = shares;
      const oneWrong = [`${first.startsWith('0') ? '1' : '0'}${first.slice(1)}`, ...others];
      await using writer = keepWriting(cluster.vault.withToken(token).kv('secret'));
      expect(await migrateSeal(nodes, { ...plan(shamir, kms.seal), shares: oneWrong })).toEqual({
        shares: 'recovery',
        wrongShares: ['shares[0]'],
        nextSteps: expect.arrayContaining([expect.stringContaining('Take a backup now')]),
      });
      await expectToUnsealAfterPowerCut(kms.seal);
      expect(await migrateSeal(nodes, { ...plan(kms.seal, shamir), shares: oneWrong })).toEqual({
        shares: 'unseal',
        wrongShares: ['shares[0]'],
        nextSteps: expect.arrayContaining([expect.stringContaining('Take a backup now')]),
      });
      await writer.expectNothingLost();
    },
  );

  it('resumes a migration to transit after an interruption at every node', slow, async () => {
    await migrateInPieces(plan(shamir, kms.seal));
    await expectToUnsealAfterPowerCut(kms.seal);
  });

  if (flavor.product === 'openbao') {
    it('migrates from one auto-unseal type to another and back', slow, async () => {
      const local: SealConfig = { type: 'static', current_key_id: 'k1', current_key: 'env://SEAL_KEY' };
      await migrateSeal(nodes, plan(kms.seal, local));
      await expectToUnsealAfterPowerCut(local);
      await migrateSeal(nodes, plan(local, kms.seal));
    });
  }

  it(
    'resumes a migration to Shamir after an interruption at every node, and then needs no KMS',
    slow,
    async () => {
      await migrateInPieces(plan(kms.seal, shamir));
      await kms.first.kill();
      await expectToUnsealAfterPowerCut(shamir);
    },
  );
});
