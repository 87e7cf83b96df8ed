import { describe, expect, it, vi } from 'vitest';
import type { VaultClient } from '../../../../src/client.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { auditAdvice } from '../../../../src/lifecycle/restore/describe-steps.ts';
import type {
  RestoreProgress,
  RestoreSnapshotOptions,
} from '../../../../src/lifecycle/restore/restore-options.ts';
import type { RestoreReport } from '../../../../src/lifecycle/restore/restore-report.ts';
import { restoreSnapshot } from '../../../../src/lifecycle/restore/restore-snapshot.ts';
import { upload } from '../../../../src/lifecycle/restore/upload-snapshot.ts';
import { verifySource } from '../../../../src/lifecycle/restore/verify-source.ts';
import { openerOf } from '../../../../src/raft/archive/snapshot-source.ts';
import { failure } from '../../../support/failure.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { fixture } from '../../raft/archive/archives.ts';
import { archive, broken, pieces, reusing, ScriptedCluster } from '../scripted-cluster.ts';

/** Reopens the archive each time, asynchronously, and counts the calls. */
function source(bytes: Uint8Array = archive): { open: () => AsyncIterable<Uint8Array>; opened: number } {
  const counted = {
    opened: 0,
    async *open() {
      counted.opened++;
      yield* pieces(bytes, 4096);
    },
  };
  return counted;
}

describe('restoreSnapshot', () => {
  it('uploads only to the leader, and resolves when every node has applied the snapshot', async () => {
    const cluster = new ScriptedCluster('standby', 'leader', 'standby');
    const from = source();
    const seen: RestoreProgress[] = [];
    const report = await restoreSnapshot(cluster.client(), from.open, { onProgress: one => seen.push(one) });
    expect(report).toMatchObject({
      state: 'applied',
      leader: 'http://10.0.0.2:8200',
      nodes: cluster.nodes.map(({ address }) => ({ address, state: 'applied' })),
      nextSteps: [],
      snapshot: { archiveBytes: archive.length, sealedSums: 'unopened' },
    });
    expect(cluster.uploads).toHaveLength(1);
    expect(cluster.uploads[0]).toMatchObject({ origin: 'http://10.0.0.2:8200', force: false });
    expect(Buffer.from(cluster.uploads[0]?.bytes ?? []).equals(archive)).toBe(true);
    expect(from.opened).toBe(2);
    const last = (phase: string) => seen.findLast(one => one.phase === phase);
    expect(last('verify')).toMatchObject({ transferredBytes: archive.length, totalBytes: undefined });
    expect(last('upload')).toMatchObject({ transferredBytes: archive.length, totalBytes: archive.length });
  });

  it('reports the upload before a server can have the complete snapshot', async () => {
    const cluster = new ScriptedCluster('leader');
    const order: string[] = [];
    const leader = cluster.client();
    const { raft } = leader;
    vi.spyOn(leader, 'raft', 'get').mockReturnValue(raft);
    vi.spyOn(raft, 'restore').mockImplementation(async open => {
      for await (const _ of (open as () => AsyncIterable<Uint8Array>)()) order.push('sent');
    });
    const open = openerOf(archive);
    await upload(leader, open, await verifySource(open, {}), {
      provesKmsKey: false,
      onProgress: ({ phase }) => order.push(phase),
    });
    expect(order.slice(-2)).toEqual(['upload', 'sent']);
  });

  it('accepts a Uint8Array as the source', async () => {
    const cluster = new ScriptedCluster('leader');
    expect((await restoreSnapshot(cluster.client(), archive)).state).toBe('applied');
    expect(Buffer.from(cluster.uploads[0]?.bytes ?? []).equals(archive)).toBe(true);
  });

  it('uploads the verified bytes even if the source reuses one buffer', async () => {
    const cluster = new ScriptedCluster('leader');
    expect((await restoreSnapshot(cluster.client(), () => reusing(archive))).state).toBe('applied');
    expect(Buffer.from(cluster.uploads[0]?.bytes ?? []).equals(archive)).toBe(true);
  });

  it('waits while the active node is unresponsive and while followers lag', async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('leader', 'standby', 'standby');
    const [leader, follower] = [cluster.node(0), cluster.node(1)];
    leader.restore = () => {
      cluster.markers.clear();
      leader.state = 'dead';
      clock.schedule(5500, () => {
        leader.state = 'leader';
        leader.appliedIndex = 60;
        cluster.node(2).appliedIndex = 60;
      });
      clock.schedule(9000, () => {
        follower.appliedIndex = 60;
      });
      return { status: 204 };
    };
    const applied: string[] = [];
    let done = false;
    const restoring = restoreSnapshot(cluster.client({ clock }), archive, {
      onProgress: ({ phase, appliedNodes }) => void (phase === 'apply' && applied.push(appliedNodes.join())),
    }).finally(() => {
      done = true;
    });
    await clock.advance(8900);
    expect(done).toBe(false);
    expect([...new Set(applied)]).toEqual(['', 'http://10.0.0.1:8200,http://10.0.0.3:8200']);
    await clock.advance(1000);
    expect((await restoring).state).toBe('applied');
  });

  it('does not wait for nodes that were already sealed or unreachable, and lists them in nextSteps', async () => {
    const cluster = new ScriptedCluster('leader', 'sealed', 'dead');
    const report = await restoreSnapshot(cluster.client(), archive);
    expect(report.nodes.map(({ state }) => state)).toEqual(['applied', 'away', 'away']);
    expect(report.nextSteps).toEqual([
      'http://10.0.0.2:8200 was sealed or unreachable: when it is up and unsealed, check that it catches up with the others, then restart it: it keeps the policies and mounts that it loaded before that',
      'http://10.0.0.3:8200 was sealed or unreachable: when it is up and unsealed, check that it catches up with the others, then restart it: it keeps the policies and mounts that it loaded before that',
    ]);
  });

  it('runs the "probe" callback on every node, and retries it after a failed request', async () => {
    const cluster = new ScriptedCluster('leader', 'standby');
    const probed: string[] = [];
    await restoreSnapshot(cluster.client(), archive, {
      async probe(node) {
        probed.push(node.nodes.join());
        if (probed.length === 1) await node.kv('kv').read('missing');
        return probed.length > 2;
      },
    });
    expect(probed).toEqual([
      'http://10.0.0.1:8200',
      'http://10.0.0.1:8200',
      'http://10.0.0.1:8200',
      'http://10.0.0.2:8200',
    ]);
  });

  it('names the node on which the "probe" callback does not succeed', async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('leader', 'standby');
    const probe = async (node: { nodes: readonly string[] }) => node.nodes[0] === 'http://10.0.0.1:8200';
    const failing = failure(
      restoreSnapshot(cluster.client({ clock }), archive, { probe, timeoutMs: 10_000 }),
    );
    await clock.advance(15_000);
    const error = await failing;
    expect(error.code).toBe('NOT_CONVERGED');
    expect(error.message).toContain(
      'the snapshot was applied, but the probe did not succeed on http://10.0.0.2:8200',
    );
  });
});

describe('restoreSnapshot uploads nothing', () => {
  const rejected = async (bytes: Uint8Array | (() => AsyncIterable<Uint8Array>), options = {}) => {
    const cluster = new ScriptedCluster('leader', 'standby');
    const error = await failure(restoreSnapshot(cluster.client(), bytes, options));
    expect(cluster.uploads).toEqual([]);
    expect(cluster.seen).toEqual([]);
    return error;
  };

  it('for a damaged snapshot, wherever the damage is', async () => {
    for (let at = 0; at < archive.length; at += 499) {
      const damaged = archive.slice();
      damaged[at] = (damaged[at] as number) ^ 0x41;
      const error = await rejected(source(damaged).open);
      expect(error.code).toBe('SNAPSHOT_INVALID');
    }
  });

  it.each([
    ['half a snapshot', archive.subarray(0, archive.length >> 1), 'the archive ends too early'],
    ['an empty file', new Uint8Array(0), 'empty'],
    ['a web page', new TextEncoder().encode('<html>no</html>'), 'it looks like a web page'],
  ])('for %s', async (_, bytes, words) => {
    const error = await rejected(bytes);
    expect(error.code).toBe('SNAPSHOT_INVALID');
    expect(error.message).toContain(words);
  });

  it('for a snapshot that unsealKey does not decrypt, even with force', async () => {
    const error = await rejected(archive, { unsealKey: new Uint8Array(32), force: true });
    expect(error.message).toContain('the unseal key does not decrypt SHA256SUMS.sealed');
  });

  it('for a stream, which can be read only once', async () => {
    const stream = new ReadableStream() as unknown as Uint8Array;
    const error = await rejected(stream);
    expect(error.code).toBe('INVALID_INPUT');
    expect(error.message).toContain('for a stream, use spool()');
  });

  it('if the signal is already aborted', async () => {
    const error = await rejected(archive, { signal: AbortSignal.abort() });
    expect(error.code).toBe('ABORTED');
  });

  it('to nodes of two clusters', async () => {
    const cluster = new ScriptedCluster('leader', 'standby');
    cluster.node(1).clusterId = '22222222-2222-2222-2222-222222222222';
    const error = await failure(restoreSnapshot(cluster.client(), archive));
    expect(error.code).toBe('CLUSTER_MISMATCH');
    expect(cluster.uploads).toEqual([]);
  });

  it('if the client knows only a standby, which would seal itself', async () => {
    const cluster = new ScriptedCluster('standby', 'leader');
    const alone = cluster.client().withNode('http://10.0.0.1:8200');
    const error = await failure(restoreSnapshot(alone, archive));
    expect(error.code).toBe('NO_ACTIVE_NODE');
    expect(error.message).toContain('is a standby and names http://10.0.0.2:8200; give the client all nodes');
    expect(cluster.uploads).toEqual([]);
  });
});

describe('the upload of restoreSnapshot', () => {
  it('is aborted before completion if the source returns other bytes than during the verification', async () => {
    const cluster = new ScriptedCluster('leader');
    let opened = 0;
    const changing = async function* () {
      opened++;
      const bytes = archive.slice();
      if (opened === 2) bytes[3000] = (bytes[3000] as number) ^ 1;
      yield* pieces(bytes, 1000);
    };
    const error = await failure(restoreSnapshot(cluster.client(), changing));
    expect(error.code).toBe('INVALID_INPUT');
    expect(error.message).toContain('returned other bytes for the upload than for the verification');
    expect(cluster.uploads).toEqual([]);
  });

  it('is rejected with a hint about "force" for a snapshot of another cluster', async () => {
    const cluster = new ScriptedCluster('leader');
    const words =
      'could not verify hash file, possibly the snapshot is using a different set of unseal keys; use the snapshot-force API to bypass this check';
    cluster.node(0).restore = () => ({ status: 400, body: { errors: [words] } });
    const error = await failure(restoreSnapshot(cluster.client(), archive));
    expect(error.code).toBe('RESTORE_NOT_APPLIED');
    expect(error.message).toMatch(
      /taken under other unseal keys than this cluster has now; nothing was changed. "force" restores it anyway.*may be another cluster's/,
    );
  });

  it('whose response was lost is reported with an unknown outcome', async () => {
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).restore = () => {
      throw broken();
    };
    const error = await failure(restoreSnapshot(cluster.client(), archive));
    expect(error.code).toBe('NOT_CONVERGED');
    expect(error.message).toContain('it is unknown whether the server restored the snapshot');
    expect(cluster.uploads).toHaveLength(1);
  });

  it('that is interrupted changes nothing, and the error names http_read_timeout', async () => {
    const cluster = new ScriptedCluster('leader');
    const transport: Transport = async request => {
      if (typeof request.body !== 'object' || request.body instanceof Uint8Array)
        return await cluster.transport(request);
      await request.body[Symbol.asyncIterator]().next();
      throw broken();
    };
    const error = await failure(restoreSnapshot(cluster.client({ transport }), source().open));
    expect(error.code).toBe('RESTORE_NOT_APPLIED');
    expect(error.message).toMatch(/nothing was changed.*http_read_timeout/);
  });

  it('that gets a 502 or 504 from a proxy is reported with an unknown outcome', async () => {
    for (const status of [502, 504]) {
      const cluster = new ScriptedCluster('leader');
      cluster.node(0).restore = () => ({ status });
      const error = await failure(restoreSnapshot(cluster.client(), archive));
      expect(error.code).toBe('NOT_CONVERGED');
      expect(error.message).toContain('it is unknown whether the server restored the snapshot');
      expect(error.message).not.toContain('nothing was changed');
    }
  });

  it("has a longer response timeout than the client's timeoutMs", async () => {
    const cluster = new ScriptedCluster('leader');
    const timeouts: (number | undefined)[] = [];
    const vault = cluster.client({
      timeoutMs: 2000,
      transport: request => {
        if (request.method === 'POST' && request.path.endsWith('raft/snapshot'))
          timeouts.push(request.timeoutMs);
        return cluster.transport(request);
      },
    });
    await restoreSnapshot(vault, archive);
    expect(timeouts).toEqual([300_000]);
  });

  it('that gets a 403 fails with PERMISSION_DENIED', async () => {
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).restore = () => ({ status: 403, body: { errors: ['permission denied'] } });
    const error = await failure(restoreSnapshot(cluster.client(), archive));
    expect(error.code).toBe('PERMISSION_DENIED');
  });

  it('can be aborted', async () => {
    const cluster = new ScriptedCluster('leader');
    const control = new AbortController();
    cluster.node(0).restore = () => {
      control.abort();
      throw new Error('called off');
    };
    const error = await failure(restoreSnapshot(cluster.client(), archive, { signal: control.signal }));
    expect(error.code).toBe('ABORTED');
  });
});

describe('a restore that seals nodes', () => {
  it('reports all nodes as sealed after "force" restores another cluster\'s snapshot, and lists the next steps in order', async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('leader', 'standby', 'standby');
    cluster.node(0).restore = () => {
      for (const [at, afterMs] of [6000, 2000, 2500].entries()) {
        clock.schedule(afterMs, () => {
          cluster.node(at).state = 'sealed';
        });
      }
      return { status: 204 };
    };
    const { bytes, unsealKey } = fixture('openbao-2.6');
    let done = false;
    const restoring = restoreSnapshot(cluster.client({ clock }), bytes, { force: true, unsealKey }).finally(
      () => {
        done = true;
      },
    );
    // The key is checked in another thread, on real time, and nothing is uploaded before that.
    while (cluster.uploads.length === 0) await clock.settle();
    await clock.advanceUntil(() => done, 8000);
    const report = await restoring;
    expect(cluster.uploads[0]?.force).toBe(true);
    expect(report).toMatchObject({ state: 'restart-needed', snapshot: { sealedSums: 'opened' } });
    expect(report.nodes.map(({ state }) => state)).toEqual(['sealed', 'sealed', 'sealed']);
    expect(report.nextSteps[1]).toBe(
      'restart every node (http://10.0.0.1:8200, http://10.0.0.2:8200, http://10.0.0.3:8200): until then each keeps its previous threshold of 3, and can reject even the right key shares',
    );
    // The snapshot may be from this same cluster, from before a rekey.
    expect(report.nextSteps[2]).toBe(
      "unseal each with the key shares that the snapshot's cluster had when it was taken",
    );
    expect(report.nextSteps[4]).toMatch(/was removed.*too few are left for a leader, call planRecovery/);
    expect(report.nextSteps).toHaveLength(9);
  });

  it('reports restart-needed even if the leader dies during a forced restore', async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('leader', 'standby', 'standby');
    cluster.node(0).restore = () => {
      for (const node of cluster.nodes) node.state = 'sealed';
      cluster.node(0).state = 'dead';
      return { status: 204 };
    };
    let done = false;
    const restoring = restoreSnapshot(cluster.client({ clock }), archive, { force: true }).finally(() => {
      done = true;
    });
    await clock.advanceUntil(() => done, 15_000);
    const report = await restoring;
    expect(report.state).toBe('restart-needed');
    expect(report.nodes.map(({ state }) => state)).toEqual(['away', 'sealed', 'sealed']);
  });

  it('without "force" advises unsealing the sealed node with the same key shares as before', async () => {
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).restore = () => {
      cluster.node(0).state = 'sealed';
      return { status: 204 };
    };
    const { state, nextSteps } = await restoreSnapshot(cluster.client(), archive);
    expect(state).toBe('restart-needed');
    expect(nextSteps[0]).toContain(
      'unknown whether anything was restored: http://10.0.0.1:8200 sealed itself',
    );
    expect(nextSteps[1]).toContain('unseal http://10.0.0.1:8200 with the same key shares as before');
  });
});

describe('a restore whose leader fails right after the upload', () => {
  async function restored(
    to: 'dead' | 'sealed',
    reached: 'the others' | 'nobody else',
    options: RestoreSnapshotOptions = {},
    transport?: (cluster: ScriptedCluster) => Transport,
  ): Promise<RestoreReport> {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('leader', 'standby', 'standby');
    cluster.node(0).restore = () => {
      if (reached === 'the others') cluster.markers.clear();
      cluster.node(0).state = to;
      cluster.node(1).state = 'leader';
      return { status: 204 };
    };
    const vault = cluster.client({ clock, ...(transport && { transport: transport(cluster) }) });
    let done = false;
    const restoring = restoreSnapshot(vault, archive, options).finally(() => {
      done = true;
    });
    restoring.catch(() => {});
    await clock.advanceUntil(() => done, 15_000);
    return await restoring;
  }

  it.each([
    [
      'dead',
      'away',
      'became unreachable, or was not seen to load the snapshot: when it is up and unsealed, check that it catches up',
    ],
    ['sealed', 'sealed', 'was sealed or restarted meanwhile: unseal it, and check that it catches up'],
  ] as const)(
    'is applied if the other nodes have the snapshot and the old leader is %s',
    async (to, state, next) => {
      const report = await restored(to, 'the others');
      expect(report).toMatchObject({ state: 'applied', leader: 'http://10.0.0.1:8200' });
      expect(report.nodes.map(node => node.state)).toEqual([state, 'applied', 'applied']);
      expect(report.nextSteps).toEqual([expect.stringContaining(`http://10.0.0.1:8200 ${next}`)]);
    },
  );

  it('fails with RESTORE_NOT_APPLIED if the new leader has the old data', async () => {
    const error = await failure(restored('dead', 'nobody else'));
    expect(error.code).toBe('RESTORE_NOT_APPLIED');
    expect(error.message).toContain('http://10.0.0.2:8200 leads now, with the data from before');
  });

  it('is confirmed by the "probe" callback if the marker that detects a restore cannot be written', async () => {
    const denyingMarker =
      (cluster: ScriptedCluster): Transport =>
      async request => {
        const response = await cluster.transport(request);
        if (!request.path.includes('wrapping/lookup')) return response;
        return { ...response, status: 403, text: async () => '{"errors":["permission denied"]}' };
      };
    const probed: string[] = [];
    const probe = async (node: VaultClient) => probed.push(node.nodes[0] as string) > 1;
    expect(await restored('dead', 'the others', { probe }, denyingMarker)).toMatchObject({
      state: 'applied',
    });
    expect(probed.slice(1)).toEqual(['http://10.0.0.2:8200', 'http://10.0.0.3:8200']);
  });
});

it('a restore that is never applied times out with the last observed state', async () => {
  const clock = new VirtualClock(0);
  const cluster = new ScriptedCluster('leader', 'standby');
  cluster.node(0).restore = () => ({ status: 204 });
  const failing = failure(restoreSnapshot(cluster.client({ clock }), archive, { timeoutMs: 20_000 }));
  await clock.advance(25_000);
  const error = await failing;
  expect(error.code).toBe('NOT_CONVERGED');
  expect(error.message).toBe(
    `restoreSnapshot: not reached within 20 s: applied on no node of http://10.0.0.1:8200, http://10.0.0.2:8200. That limit is the "timeoutMs" of restoreSnapshot. The server accepted the snapshot and may still apply it; check the logs of these nodes. If a standby has "no space left on device", free its disk, and the restore continues. A large snapshot can take minutes. If http://10.0.0.1:8200 stays unresponsive while no node logs progress, it has deadlocked: kill it with SIGKILL, start it, unseal it unless it has auto-unseal, and check the data. If no node becomes active, ${auditAdvice}`,
  );
});
