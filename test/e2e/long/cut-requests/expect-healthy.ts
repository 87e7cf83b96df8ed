import { mkdirSync, rmSync } from 'node:fs';
import { expect } from 'vitest';
import { rehearseShares } from '../../../../src/lifecycle/index.ts';
import { plainRequest, type ServerNode, waitUntil } from '../../../servers/index.ts';
import type { CuttableCluster } from './cuttable-cluster.ts';
import { healthOf, unseals, untilCaughtUp } from './plain-node.ts';

/** Starts the node if it is down, and returns whether it unseals itself or one of the sets unseals it. */
export async function bringBack(node: ServerNode, ...sets: readonly (readonly string[])[]): Promise<boolean> {
  await node.start();
  const status = async (): Promise<Record<string, unknown>> =>
    (await plainRequest(node, 'GET', 'sys/seal-status')).body ?? {};
  const { sealed, recovery_seal } = await status();
  if (sealed === false) return true;
  if (recovery_seal === true)
    return await waitUntil('it unseals', async () => (await status())['sealed'] === false, {
      timeoutMs: 15_000,
    }).catch(() => false);
  for (const shares of sets) if (await unseals(node, shares)) return true;
  return false;
}

/** Starts the node again with an empty data directory. */
export async function wipe(node: ServerNode): Promise<void> {
  await node.kill();
  rmSync(node.dataDir, { recursive: true });
  mkdirSync(node.dataDir);
  await node.start();
}

/**
 * Expects that these nodes are the voters and follow the leader, that the shares pass a rehearsal, and that a standby
 * comes back from a restart.
 */
export async function expectHealthy(
  cluster: CuttableCluster,
  shares: readonly string[],
  {
    nodes = cluster.servers.nodes,
    token = cluster.token,
  }: { nodes?: readonly ServerNode[]; token?: string } = {},
): Promise<void> {
  const vault = cluster
    .client()
    .withNodes(nodes.map(node => node.address))
    .withToken(token);
  const untilFollowing = async (): Promise<ServerNode> => {
    await waitUntil(
      'the members are healthy voters, and commit a write',
      async () => {
        const state = await vault.raft.autopilot.state();
        expect(state?.voters.toSorted()).toEqual(nodes.map(node => node.id));
        expect((await Promise.all(nodes.map(healthOf))).toSorted()).toEqual([
          200,
          ...nodes.slice(1).map(() => 429),
        ]);
        // A leader that is about to lose its lease still looks healthy, as after a restart of the only other voter.
        await vault.write('cubbyhole/healthy', { isHealthy: true });
        return state?.healthy;
      },
      { everyMs: 250, timeoutMs: 45_000 },
    );
    const leader = await cluster.leader();
    for (const node of nodes) {
      await untilCaughtUp(node, leader);
      const read = async (): Promise<boolean> => {
        expect(await plainRequest(node, 'GET', 'cubbyhole/healthy', { token })).toMatchObject({
          status: 200,
        });
        return true;
      };
      await waitUntil(`${node.id} serves a new write`, read, { everyMs: 250, timeoutMs: 20_000 });
    }
    return leader;
  };
  const leader = await untilFollowing();
  const { proven, wrong } = await rehearseShares(vault, shares);
  expect({ proven: proven.length, wrong }).toEqual({ proven: shares.length, wrong: [] });
  const standby = nodes.findLast(node => node !== leader) as ServerNode;
  await standby.restart();
  expect(await bringBack(standby, shares), `${standby.id} unseals after a restart`).toBe(true);
  await untilFollowing();
}
