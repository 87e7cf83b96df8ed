import { setTimeout as sleep } from 'node:timers/promises';
import { describe, it } from 'vitest';
import { findLeader } from '../../../../src/cluster/find-leader.ts';
import type { Transport, TransportRequest } from '../../../../src/http/transport.ts';
import { restoreSnapshot } from '../../../../src/lifecycle/restore/restore-snapshot.ts';
import { archive, ScriptedCluster } from '../scripted-cluster.ts';

const three = () => new ScriptedCluster('leader', 'standby', 'standby');

/** The per-node timeouts run on real time. */
function delayed(cluster: ScriptedCluster, delayMs: (request: TransportRequest) => number) {
  const transport: Transport = async request => {
    await sleep(delayMs(request), undefined, { signal: request.signal });
    return await cluster.transport(request);
  };
  return cluster.client({ transport });
}

describe.concurrent('restoreSnapshot with slow nodes', () => {
  it('finds a leader that responds more slowly than its standbys, as findLeader does', {
    tags: 'heavy',
  }, async ({ expect }) => {
    const cluster = three();
    const { address } = cluster.node(0);
    const vault = delayed(cluster, ({ origin, path }) =>
      origin === address && path.endsWith('/leader') && cluster.uploads.length === 0 ? 1800 : 0,
    );
    expect((await findLeader(vault)).nodes).toEqual([address]);
    expect((await restoreSnapshot(vault, archive)).state).toBe('applied');
  });

  it('succeeds, and reports the follower as "away", if a slow follower hangs after the upload', {
    tags: 'heavy',
  }, async ({ expect }) => {
    const cluster = three();
    const vault = delayed(cluster, ({ origin }) =>
      origin !== cluster.node(2).address ? 0 : cluster.uploads.length === 0 ? 1400 : 60_000,
    );
    const { nodes } = await restoreSnapshot(vault, archive, { timeoutMs: 4000 });
    expect(nodes.map(({ state }) => state)).toEqual(['applied', 'applied', 'away']);
  });

  it("does not count a follower as restored if it has only the leader's raft index from before the restore", async ({
    expect,
  }) => {
    const cluster = three();
    cluster.node(0).restore = () => ({ status: 204 });
    const vault = delayed(cluster, ({ method, path }) => {
      if (method === 'GET' && path.includes('cubbyhole')) {
        cluster.cubbyhole.clear();
        cluster.node(0).appliedIndex = 600;
      }
      return 0;
    });
    const { nodes } = await restoreSnapshot(vault, archive, { timeoutMs: 3000 });
    expect(nodes.map(({ state }) => state)).toEqual(['applied', 'away', 'away']);
  });

  it('needs the "probe" callback to confirm the restore if neither a cubbyhole marker nor leader downtime reveals it', async ({
    expect,
  }) => {
    const cluster = three();
    const transport: Transport = async request => {
      const response = await cluster.transport(request);
      if (!request.path.includes('cubbyhole')) return response;
      return { ...response, status: 403, text: async () => '{"errors":["permission denied"]}' };
    };
    const vault = cluster.client({ transport });
    await expect(restoreSnapshot(vault, archive, { timeoutMs: 1000 })).rejects.toThrow(
      'it is unknown whether the snapshot was applied',
    );
    const report = await restoreSnapshot(vault, archive, { timeoutMs: 1000, probe: async () => true });
    expect(report.state).toBe('applied');
  });
});
