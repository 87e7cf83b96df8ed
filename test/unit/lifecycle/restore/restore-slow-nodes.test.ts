import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { findLeader } from '../../../../src/cluster/find-leader.ts';
import { systemClock } from '../../../../src/core/clock.ts';
import { sleep } from '../../../../src/core/wait.ts';
import type { Transport, TransportRequest } from '../../../../src/http/transport.ts';
import { restoreSnapshot } from '../../../../src/lifecycle/restore/restore-snapshot.ts';
import { stopTime } from '../../node/loopback.ts';
import { archive, ScriptedCluster } from '../scripted-cluster.ts';

const three = () => new ScriptedCluster('leader', 'standby', 'standby');

/**
 * Advances the fake timers until `work` settles. They stand still while none is set, as during the verification of the
 * archive, which takes real time.
 */
async function whileTimersRun<T>(work: Promise<T>): Promise<T> {
  let hasEnded = false;
  void Promise.allSettled([work]).then(() => (hasEnded = true));
  for (await setImmediate(); !hasEnded; await setImmediate())
    if (vi.getTimerCount() > 0) vi.advanceTimersByTime(10);
  return await work;
}

function delayed(cluster: ScriptedCluster, delayMs: (request: TransportRequest) => number) {
  const transport: Transport = async request => {
    const ms = delayMs(request);
    if (ms > 0) await sleep(systemClock, ms, { signal: request.signal });
    return await cluster.transport(request);
  };
  return cluster.client({ transport });
}

describe('restoreSnapshot with slow nodes', () => {
  // The per-node timeouts use the system's timers, whatever the client's clock is.
  stopTime();

  it('finds a leader that responds more slowly than its standbys, as findLeader does', async () => {
    const cluster = three();
    const { address } = cluster.node(0);
    const vault = delayed(cluster, ({ origin, path }) =>
      origin === address && path.endsWith('/leader') && cluster.uploads.length === 0 ? 1800 : 0,
    );
    expect((await whileTimersRun(findLeader(vault))).nodes).toEqual([address]);
    expect((await whileTimersRun(restoreSnapshot(vault, archive))).state).toBe('applied');
  });

  it('succeeds, and reports the follower as "away", if a slow follower hangs after the upload', async () => {
    const cluster = three();
    const vault = delayed(cluster, ({ origin }) =>
      origin !== cluster.node(2).address ? 0 : cluster.uploads.length === 0 ? 1400 : 60_000,
    );
    const { nodes } = await whileTimersRun(restoreSnapshot(vault, archive, { timeoutMs: 4000 }));
    expect(nodes.map(({ state }) => state)).toEqual(['applied', 'applied', 'away']);
  });

  it("does not count a follower as restored if it has only the leader's raft index from before the restore", async () => {
    const cluster = three();
    cluster.node(0).restore = () => ({ status: 204 });
    const vault = delayed(cluster, ({ path }) => {
      if (cluster.uploads.length > 0 && path.includes('wrapping/lookup')) {
        cluster.markers.clear();
        cluster.node(0).appliedIndex = 600;
      }
      return 0;
    });
    const { nodes } = await whileTimersRun(restoreSnapshot(vault, archive, { timeoutMs: 3000 }));
    expect(nodes.map(({ state }) => state)).toEqual(['applied', 'away', 'away']);
  });
});
