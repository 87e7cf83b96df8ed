import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { isVaultError } from '../../../../../src/core/errors.ts';
import { migrateSeal, type SealMigrationPlan, unsealNode } from '../../../../../src/lifecycle/index.ts';
import { plainRequest, type ServerNode } from '../../../../servers/index.ts';
import type { CuttableCluster } from '../cuttable-cluster.ts';
import { expectHealthy } from '../expect-healthy.ts';
import { hasLogged } from '../plain-node.ts';
import { replaceInPlace } from '../replace-in-place.ts';
import { type Cell, type Row, settle, timeoutMs } from '../row.ts';
import { startWriter } from '../start-writer.ts';

export const migrationFromShamir: Row = {
  request: 'the election in a migration from Shamir',
  cluster: {},
  run: cell => cutMigration(cell, 'shamir', 'transit'),
};

export const migrationToShamir: Row = {
  request: 'the election in a migration to Shamir',
  cluster: { seal: 'auto' },
  run: cell => cutMigration(cell, 'transit', 'shamir'),
};

const hasBegun = (node: ServerNode): boolean => hasLogged(node, 'seal migration initiated');
const hasFinished = (node: ServerNode): boolean => hasLogged(node, 'seal migration complete');

async function cutMigration(cell: Cell, from: string, to: string): Promise<void> {
  const { cluster, aim, note } = cell;
  const { shares, servers, kms } = cluster;
  await cluster.client().raft.autopilot.configure({ server_stabilization_time: '1s' });
  await using writer = await startWriter(cluster);
  // The request is the step-down, and the writes that count are those with which its successor moves the keys.
  const cut = cluster.cut({ ...aim, request: /\/sys\/step-down$/, counts: hasBegun });
  const bothSeals = kms.seal('unseal', to === 'shamir');
  const newSeal = to === 'shamir' ? '' : bothSeals;
  const plan: SealMigrationPlan = {
    backup: false,
    from,
    to,
    shares,
    async restart({ id }, { keepPreviousSeal }) {
      cluster.configure(servers.node(id), keepPreviousSeal ? bothSeals : newSeal);
      await servers.node(id).restart();
    },
  };
  const migrate = () => settle(cell, migrateSeal(cluster.clients(cut), plan, { timeoutMs }));
  let { error } = await migrate();
  await cut.over();
  const failed = servers.nodes.filter(node => hasBegun(node) && !hasFinished(node));
  note(
    failed.length > 0
      ? `between two writes: yes, the log of ${failed.map(({ id }) => id).join(' and ')} has the migration's start and not its end`
      : 'between two writes: no, each migration in the logs is complete',
  );

  if (error !== undefined && failed.length > 0) expect(error.message).toContain('"seal migration initiated"');
  // A node that has stored only some of the writes may show that only when a rerun restarts it.
  for (let round = 0; error !== undefined && round < 3; round++) {
    const rejecting = await restartFailed(cluster, round === 0 ? failed : [], bothSeals);
    const leader = await cluster.leader(0).catch(() => undefined);
    const migrated = servers.nodes.find(hasFinished);
    if (migrated === undefined && (leader === undefined || rejecting.length > 0)) {
      note(`the root key is lost, and ${leader?.id ?? 'no node'} is active`);
      expect(error.message).toContain('can no longer decrypt their root key');
      if (leader !== undefined) await writer.expectNothingLost();
      expect(await restartEach(cluster, servers.nodes, bothSeals)).toHaveLength(servers.nodes.length);
      return;
    }
    // The recovery of a quorum has its own tests, and needs one node that unseals.
    if (migrated !== undefined && rejecting.length > 1) {
      note(`the quorum is lost, and only ${migrated.id} unseals`);
      expect(error.message).toContain('call planRecovery');
      expect(await restartEach(cluster, [migrated], bothSeals)).toEqual([]);
      return;
    }
    const [node] = rejecting;
    if (node !== undefined) {
      expect(error.message).toContain('replace each that does not unseal');
      cluster.configure(node, newSeal);
      const replaced = await settle(cell, replaceInPlace(cluster, node), () => `${node.id} is replaced`);
      // Any election can still make the former leader seal itself, which the next round handles.
      if (replaced.error?.code === 'NO_ACTIVE_NODE') {
        cluster.configure(node, bothSeals);
        await node.start();
        continue;
      }
      expect(replaced.error).toBeUndefined();
    }
    ({ error } = await migrate());
  }
  expect(error).toBeUndefined();
  await expectHealthy(cluster, shares);
  await writer.expectNothingLost();
}

/** Restarts the failed nodes, and after a migration each that has sealed itself. Returns those that cannot decrypt their keys. */
async function restartFailed(
  cluster: CuttableCluster,
  failed: readonly ServerNode[],
  seals: string,
): Promise<ServerNode[]> {
  const { nodes } = cluster.servers;
  const restarted: ServerNode[] = [];
  const rejecting: ServerNode[] = [];
  let due = failed;
  do {
    rejecting.push(...(await restartEach(cluster, due, seals)));
    restarted.push(...due);
    if (rejecting.length < 2) await cluster.leader(timeoutMs).catch(() => undefined);
    // A node that is elected with an outdated root key takes a second to seal itself, and still votes meanwhile.
    await sleep(3000);
    // Until the keys are migrated, a node that is still running may be the active node's last voter.
    if (!nodes.some(hasFinished)) break;
    // Between two seals, the health check of a sealed node can fail in other ways.
    const responses = await Promise.all(nodes.map(node => plainRequest(node, 'GET', 'sys/leader')));
    due = nodes.filter((node, at) => responses[at]?.status === 503 && !restarted.includes(node));
  } while (due.length > 0);
  return rejecting;
}

/** Restarts and unseals the nodes. Returns those that cannot decrypt their keys. */
async function restartEach(
  cluster: CuttableCluster,
  nodes: readonly ServerNode[],
  seals: string,
): Promise<ServerNode[]> {
  const rejecting: ServerNode[] = [];
  for (const node of nodes) {
    await node.kill();
    cluster.configure(node, seals);
    await node.start();
    const options = { migrate: (await sealOf(node))['migration'] === true, timeoutMs };
    await unsealNode(cluster.client().withNode(node.address), cluster.shares, options).catch(
      (error: unknown) => {
        if (!isVaultError(error) || !/invalid key|rejected the shares|stored keys/.test(error.message))
          throw error;
        rejecting.push(node);
      },
    );
  }
  return rejecting;
}

async function sealOf(node: ServerNode): Promise<Record<string, unknown>> {
  return (await plainRequest(node, 'GET', 'sys/seal-status')).body ?? {};
}
