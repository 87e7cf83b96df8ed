import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import { findLeader } from '../../../../src/cluster/find-leader.ts';
import { systemClock } from '../../../../src/core/clock.ts';
import { sleep } from '../../../../src/core/wait.ts';
import { type Transport, type TransportRequest, TransportTimeout } from '../../../../src/http/transport.ts';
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
    const vault = delayed(cluster, ({ method, path }) => {
      if (method === 'GET' && path.includes('cubbyhole')) {
        cluster.cubbyhole.clear();
        cluster.node(0).appliedIndex = 600;
      }
      return 0;
    });
    const { nodes } = await whileTimersRun(restoreSnapshot(vault, archive, { timeoutMs: 3000 }));
    expect(nodes.map(({ state }) => state)).toEqual(['applied', 'away', 'away']);
  });

  it('needs the "probe" callback to confirm the restore if neither a cubbyhole marker nor leader downtime reveals it', async () => {
    const cluster = three();
    const transport: Transport = async request => {
      const response = await cluster.transport(request);
      if (!request.path.includes('cubbyhole')) return response;
      return { ...response, status: 403, text: async () => '{"errors":["permission denied"]}' };
    };
    const vault = cluster.client({ transport });
    await expect(whileTimersRun(restoreSnapshot(vault, archive, { timeoutMs: 1000 }))).rejects.toThrow(
      'it is unknown whether the snapshot was applied',
    );
    const report = await whileTimersRun(
      restoreSnapshot(vault, archive, { timeoutMs: 1000, probe: async () => true }),
    );
    expect(report.state).toBe('applied');
  });
});

describe('restoreSnapshot without a cubbyhole marker', () => {
  stopTime();

  /** `duringPoll` runs in the first request to the leader after the upload. */
  function restore(duringPoll: () => Promise<void>) {
    const cluster = new ScriptedCluster('leader');
    let hasPolled = false;
    const transport: Transport = async request => {
      if (cluster.uploads.length > 0 && request.path.endsWith('/leader') && !hasPolled) {
        hasPolled = true;
        await duringPoll();
      }
      const response = await cluster.transport(request);
      if (!request.path.includes('cubbyhole')) return response;
      return { ...response, status: 403, text: async () => '{"errors":["permission denied"]}' };
    };
    return whileTimersRun(restoreSnapshot(cluster.client({ transport }), archive, { timeoutMs: 10_000 }));
  }

  /** Lets time pass while no timer runs, as in a process that is suspended or blocked. */
  function pauseProcess(ms: number): void {
    const now = performance.now.bind(performance);
    vi.spyOn(systemClock, 'monotonicMs').mockImplementation(() => now() + ms);
  }

  describe.each([
    ['late response', () => {}],
    ['timeout', () => Promise.reject(new TransportTimeout(1000))],
    ['reset connection', () => Promise.reject(Object.assign(new Error('read'), { code: 'ECONNRESET' }))],
  ])('takes a %s for the downtime of a restore', (_, end) => {
    it('if the leader has caused it', async () => {
      const report = await restore(() => sleep(systemClock, 1100).then(end));
      expect(report.state).toBe('applied');
    });

    it('but not if a pause of its own process has', async () => {
      const restoring = restore(async () => {
        pauseProcess(2000);
        await end();
      });
      await expect(restoring).rejects.toThrow('it is unknown whether the snapshot was applied');
    });
  });
});
