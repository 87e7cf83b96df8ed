import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { devNull } from 'node:os';
import { PassThrough } from 'node:stream';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type SaveProgress, saveSnapshot } from '../../../../src/lifecycle/snapshots/save-snapshot.ts';
import { type SnapshotSink, streamSink } from '../../../../src/lifecycle/snapshots/snapshot-sink.ts';
import { failure } from '../../../support/failure.ts';
import { heavyUnless } from '../../../support/heavy-tag.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { fixture } from '../../raft/archive/archives.ts';
import { AbortProbe } from '../../seal/abort-probe.ts';
import { MemoryStore } from '../memory-store.ts';
import { archive, broken, pieces, ScriptedCluster } from '../scripted-cluster.ts';
import { clusterWith, skippingClock, smallSnapshot } from './small-snapshots.ts';

/** The given bytes, then a broken connection. */
function* cutAt(bytes: number, end: 'reset' | 'clean'): Generator<Uint8Array, void, undefined> {
  yield* pieces(archive.subarray(0, bytes));
  if (end === 'reset') throw broken();
}

const small = await smallSnapshot();
const name = 'raft.snap';
const sha256 = createHash('sha256').update(archive).digest('hex');

describe('saveSnapshot', () => {
  it("stores the leader's snapshot, and returns its metadata", async () => {
    const cluster = new ScriptedCluster('standby', 'leader', 'standby');
    const store = new MemoryStore();
    const saved = await saveSnapshot(cluster.client(), store.put(name));
    expect(saved).toEqual({
      mark: {
        clusterId: cluster.node(1).clusterId,
        generation: 'b9b9769d-00000000',
        seal: 'shamir',
        shares: 5,
        threshold: 3,
      },
      path: `memory:${name}`,
      bytes: archive.length,
      sha256,
      index: fixture('openbao-2.7').index,
      term: fixture('openbao-2.7').term,
      version: '2.7.2',
      clusterId: '11111111-1111-1111-1111-111111111111',
      leader: 'http://10.0.0.2:8200',
      members: ['node1@127.0.0.1:21731'],
      attempts: 1,
    });
    expect(Buffer.compare(store.files.get(name) as Uint8Array, archive)).toBe(0);
    expect(cluster.requests('raft/snapshot').map(({ origin }) => origin)).toEqual(['http://10.0.0.2:8200']);
  });

  it('reports the transferred bytes and the rate, with an unknown total', async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).snapshot = async function* slow() {
      for (const piece of pieces(archive, 2048)) {
        yield piece;
        await clock.advance(100);
      }
    };
    const seen: SaveProgress[] = [];
    await saveSnapshot(cluster.client({ clock }), new MemoryStore().put(name), {
      onProgress: progress => seen.push(progress),
    });
    expect(seen.at(0)).toEqual({
      done: 2048,
      attempt: 1,
      node: 'http://10.0.0.1:8200',
      transferredBytes: 2048,
      totalBytes: undefined,
      bytesPerSecond: 2_048_000,
    });
    expect(seen.at(-1)?.transferredBytes).toBe(archive.length);
    const seconds = (seen.length - 1) / 10;
    expect(seen.at(-1)?.bytesPerSecond).toBeCloseTo(archive.length / seconds, 0);
  });

  it.each(['reset', 'clean'] as const)(
    'retries on the new leader if the download from the old leader is cut off (end of stream: %s)',
    async end => {
      for (const bytes of [0, 1, 9, 511, 4096, archive.length >> 1, archive.length - 1]) {
        const cluster = new ScriptedCluster('leader', 'standby', 'standby');
        const store = new MemoryStore();
        cluster.node(0).snapshot = function* dying() {
          yield* cutAt(bytes, 'clean');
          cluster.node(0).state = 'dead';
          cluster.node(2).state = 'leader';
          if (end === 'reset') throw broken();
        };
        const saved = await saveSnapshot(cluster.client(), store.put(name));
        expect(saved).toMatchObject({ attempts: 2, leader: 'http://10.0.0.3:8200', sha256 });
        expect([...store.files.keys()]).toEqual([name]);
        expect(store.open).toBe(0);
      }
    },
  );

  it('fails after the last attempt, reports the error of each, and stores nothing', async () => {
    const cluster = new ScriptedCluster('leader', 'standby');
    const store = new MemoryStore();
    let attempts = 0;
    cluster.node(0).snapshot = () => {
      attempts++;
      return cutAt(5000, attempts === 1 ? 'reset' : 'clean');
    };
    const error = await failure(saveSnapshot(cluster.client(), store.put(name), { attempts: 3 }));
    expect(error).toMatchObject({ code: 'SNAPSHOT_NOT_TAKEN', retryable: true });
    expect(error.message).toMatch(
      /^saveSnapshot: nothing was stored; attempt 1 at http:\/\/10.0.0.1:8200: .*attempt 2 .*ends too early, at byte 5000.*attempt 3 .*ends too early/,
    );
    expect(attempts).toBe(3);
    expect(store.files.size + store.open).toBe(0);
  });

  it('discards a damaged snapshot as soon as the damage is detected', async () => {
    const cluster = new ScriptedCluster('leader');
    const store = new MemoryStore();
    let served = 0;
    cluster.node(0).snapshot = function* damaged() {
      const bytes = archive.slice();
      bytes[0] = 0;
      for (const piece of pieces(bytes, 512)) {
        served++;
        yield piece;
      }
    };
    const error = await failure(saveSnapshot(cluster.client(), store.put(name), { attempts: 1 }));
    expect(error.message).toContain('not a snapshot: it does not begin like gzip');
    expect(served).toBeLessThanOrEqual(3);
    expect(store.files.size + store.open).toBe(0);
  });

  it('retries if the node lost leadership during the download, since its data may be stale', async () => {
    const cluster = new ScriptedCluster('leader', 'standby');
    const store = new MemoryStore();
    cluster.node(0).snapshot = function* deposed() {
      yield* pieces(archive);
      cluster.node(0).state = 'standby';
      cluster.node(1).state = 'leader';
    };
    const saved = await saveSnapshot(cluster.client(), store.put(name));
    expect(saved).toMatchObject({ attempts: 2, leader: 'http://10.0.0.2:8200' });
    expect(store.open).toBe(0);
  });

  it('keeps a complete snapshot whose leader died after the last byte', async () => {
    const cluster = new ScriptedCluster('leader', 'standby');
    cluster.node(0).snapshot = function* dying() {
      yield* pieces(archive);
      cluster.node(0).state = 'dead';
    };
    const saved = await saveSnapshot(cluster.client(), new MemoryStore().put(name));
    expect(saved).toMatchObject({ attempts: 1, sha256 });
  });

  it('verifies the snapshot with unsealKey, and does not retry with a wrong key', async () => {
    const cluster = new ScriptedCluster('leader');
    const store = new MemoryStore();
    const { unsealKey } = fixture('openbao-2.7');
    await saveSnapshot(cluster.client(), store.put('good'), { unsealKey });
    const wrong = unsealKey.slice().fill(7);
    const error = await failure(saveSnapshot(cluster.client(), store.put('bad'), { unsealKey: wrong }));
    expect(error.code).toBe('SNAPSHOT_INVALID');
    expect(error.message).toContain('the unseal key does not decrypt SHA256SUMS.sealed');
    expect([...store.files.keys()]).toEqual(['good']);
    expect(cluster.requests('raft/snapshot')).toHaveLength(2);
  });
});

describe('saveSnapshot, before the download,', () => {
  it('rejects nodes of two clusters with CLUSTER_MISMATCH', async () => {
    const cluster = new ScriptedCluster('leader', 'standby', 'leader');
    cluster.node(2).clusterId = '22222222-2222-2222-2222-222222222222';
    const error = await failure(saveSnapshot(cluster.client(), new MemoryStore().put(name)));
    expect(error.code).toBe('CLUSTER_MISMATCH');
    expect(error.message).toBe(
      'saveSnapshot: the nodes of this client belong to 2 clusters: ' +
        'http://10.0.0.1:8200, http://10.0.0.2:8200 to 11111111-1111-1111-1111-111111111111; ' +
        'http://10.0.0.3:8200 to 22222222-2222-2222-2222-222222222222; nothing was done. Give it the nodes of one cluster',
    );
    expect(cluster.seen.every(({ path }) => path === 'sys/seal-status')).toBe(true);
  });

  it('rejects a client that knows only a standby, and names the leader', async () => {
    const cluster = new ScriptedCluster('standby', 'leader');
    const alone = cluster.client().withNode('http://10.0.0.1:8200');
    const error = await failure(saveSnapshot(alone, new MemoryStore().put(name)));
    expect(error.code).toBe('NO_ACTIVE_NODE');
    expect(error.message).toBe(
      'saveSnapshot: this client reached no active node: http://10.0.0.1:8200 is a standby and names http://10.0.0.2:8200; give the client all nodes of the cluster (not a load balancer)',
    );
    expect(cluster.requests('raft/snapshot')).toEqual([]);
  });

  it('fails if the sink cannot be opened', async () => {
    const cluster = new ScriptedCluster('leader');
    const sink: SnapshotSink = { open: () => Promise.reject(new Error('no such bucket')) };
    const error = await failure(saveSnapshot(cluster.client(), sink));
    expect(error.message).toBe('saveSnapshot: the sink failed and nothing was stored: no such bucket');
    expect(cluster.requests('raft/snapshot')).toEqual([]);
  });

  it('discards the other sinks if one of several cannot be opened', async () => {
    const [cluster, store] = [new ScriptedCluster('leader'), new MemoryStore()];
    store.files.set('taken', archive);
    const error = await failure(saveSnapshot(cluster.client(), [store.put(name), store.put('taken')]));
    expect(error.message).toContain('taken is there already');
    expect([store.open, cluster.requests('raft/snapshot')]).toEqual([0, []]);
  });

  it.each([{ planOnly: true }, { wrapTtl: '5m' }])('rejects the option %j', async options => {
    const cluster = new ScriptedCluster('leader');
    const error = await failure(
      saveSnapshot(cluster.client(), new MemoryStore().put(name), options as object),
    );
    expect([error.code, cluster.seen]).toEqual(['INVALID_INPUT', []]);
  });

  it('waits leaderTimeoutMs for a leader', async () => {
    const clock = skippingClock(0);
    const startMs = clock.nowMs();
    const vault = new ScriptedCluster('standby', 'standby').client({ clock });
    const error = await failure(saveSnapshot(vault, new MemoryStore().put(name), { leaderTimeoutMs: 1000 }));
    expect(error.code).toBe('NO_ACTIVE_NODE');
    expect(Math.floor((clock.nowMs() - startMs) / 1000)).toBe(1);
  });

  it('rejects an empty list of sinks', async () => {
    const error = await failure(saveSnapshot(new ScriptedCluster('leader').client(), []));
    expect(error.message).toBe('sink: must have at least one sink');
  });
});

describe('saveSnapshot sinks', () => {
  it('each of several sinks receives every byte', async () => {
    const store = new MemoryStore();
    const received: Uint8Array[] = [];
    const stream = streamSink(() => new WritableStream({ write: piece => void received.push(piece) }));
    await saveSnapshot(new ScriptedCluster('leader').client(), [stream, store.put('a'), store.put('b')]);
    expect(Buffer.concat(received).equals(archive)).toBe(true);
    expect(Buffer.from(store.files.get('b') as Uint8Array).equals(archive)).toBe(true);
  });

  it('a sink owns its chunks, and may transfer their buffers', async () => {
    const received: Uint8Array[] = [];
    const transferring: SnapshotSink = {
      open: async () => ({
        write: async piece => void received.push(structuredClone(piece, { transfer: [piece.buffer] })),
        commit: async () => undefined,
        discard: async () => {},
      }),
    };
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).snapshot = function* owned() {
      for (const piece of pieces(archive)) yield piece.slice();
    };
    await saveSnapshot(cluster.client(), transferring, { attempts: 1 });
    expect(Buffer.concat(received).equals(archive)).toBe(true);
  });

  it('a sink that transfers its chunks does not corrupt the other sinks', async () => {
    const store = new MemoryStore();
    const transferring = streamSink(
      () =>
        new WritableStream<Uint8Array>({
          write: piece => void structuredClone(piece, { transfer: [piece.buffer] }),
        }),
    );
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).snapshot = function* owned() {
      for (const piece of pieces(archive)) yield Uint8Array.from(piece);
    };
    await saveSnapshot(cluster.client(), [transferring, store.put('a'), store.put('b')]);
    expect(Buffer.from(store.files.get('a') as Uint8Array).equals(archive)).toBe(true);
    expect(Buffer.from(store.files.get('b') as Uint8Array).equals(archive)).toBe(true);
  });

  it('no sink keeps anything if one fails during the download', async () => {
    const store = new MemoryStore();
    let aborted: unknown;
    let left = 3;
    const full = streamSink(
      () =>
        new WritableStream({
          write() {
            if (left-- === 0)
              throw Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
          },
        }),
    );
    const other = streamSink(
      () =>
        new WritableStream({
          abort(reason) {
            aborted = reason;
          },
        }),
    );
    const sinks = [store.put(name), full, other];
    const error = await failure(saveSnapshot(new ScriptedCluster('leader').client(), sinks));
    expect(error.code).toBe('SNAPSHOT_NOT_TAKEN');
    expect(error.message).toContain('ENOSPC: no space left on device');
    expect(store.files.size + store.open).toBe(0);
    expect(aborted).toBe(error);
  });

  it('a sink that fails on commit leaves the other copies intact, and the error names them', async () => {
    const store = new MemoryStore();
    const late = streamSink(
      () =>
        new WritableStream({
          close() {
            throw new Error('the upload could not be completed');
          },
        }),
    );
    const error = await failure(
      saveSnapshot(new ScriptedCluster('leader').client(), [store.put(name), late]),
    );
    expect(error.message).toBe(
      'saveSnapshot: the snapshot is verified, and 1 of 2 sinks have it (memory:raft.snap); sink 2 failed at the end: the upload could not be completed',
    );
    expect([...store.files.keys()]).toEqual([name]);
  });

  it.each([
    [
      'discards only the sinks that failed',
      ['a', 'full', 'full'],
      /1 of 3 sinks have it \(memory:a\); sink 2 failed at the end, and 1 more/,
    ],
    ['says that nothing was stored if every sink failed', ['full', 'full'], /nothing was stored: no space/],
  ])('a failed commit %s', async (_, names, message) => {
    const store = new MemoryStore();
    store.onCommit = one => {
      if (one === 'full') throw new Error('no space');
    };
    const sinks = names.map(one => store.put(one));
    expect((await failure(saveSnapshot(clusterWith(small, 'leader').client(), sinks))).message).toMatch(
      message,
    );
    expect(store.open).toBe(0);
  });

  it('the result\'s "path" is the first location that any of the sinks reports', async () => {
    const sinks = [streamSink(new WritableStream()), new MemoryStore().put(name)];
    expect((await saveSnapshot(clusterWith(small, 'leader').client(), sinks)).path).toBe(`memory:${name}`);
  });

  it('a streamSink that is given a function opens a new stream for each attempt', async () => {
    const cluster = new ScriptedCluster('leader');
    const downloads = [small.subarray(0, 100), small];
    cluster.node(0).snapshot = () => downloads.splice(0, 1);
    const sink = streamSink(() => new WritableStream());
    expect((await saveSnapshot(cluster.client({ clock: skippingClock() }), sink)).attempts).toBe(2);
  });

  it('a stalled sink times out after sinkTimeoutMs, and the download is cancelled', async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('leader');
    let released = false;
    cluster.node(0).snapshot = function* watched() {
      try {
        yield* pieces(archive);
      } finally {
        released = true;
      }
    };
    const never = new Promise<void>(() => {});
    const stalled = streamSink(() => new WritableStream({ write: () => never }));
    const saving = failure(saveSnapshot(cluster.client({ clock }), stalled, { sinkTimeoutMs: 30_000 }));
    await clock.advance(29_000);
    expect(released).toBe(false);
    await clock.advance(7000);
    const error = await saving;
    expect(error.code).toBe('SNAPSHOT_NOT_TAKEN');
    expect(error.message).toBe(
      'saveSnapshot: the sink did not accept a chunk within 30 s; nothing was stored',
    );
    expect(released).toBe(true);
    expect(clock.timers).toBe(0);
  });

  it('a sink that stalls on commit is reported with an unknown outcome', async () => {
    const clock = new VirtualClock(0);
    const store = new MemoryStore();
    const stalled = streamSink(() => new WritableStream({ close: () => new Promise<void>(() => {}) }));
    const vault = new ScriptedCluster('leader').client({ clock });
    const saving = failure(saveSnapshot(vault, [store.put(name), stalled], { sinkTimeoutMs: 30_000 }));
    await clock.advance(40_000);
    const error = await saving;
    expect([...store.files.keys()]).toEqual([name]);
    expect(error.code).toBe('SNAPSHOT_NOT_TAKEN');
    expect(error.message).toBe(
      'saveSnapshot: the snapshot is verified, but the sink did not finish within 30 s; check whether it was stored',
    );
  });

  it('a streamSink that is given one stream fails on a retry, and advises passing a function', async () => {
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).snapshot = () => cutAt(100, 'clean');
    const error = await failure(saveSnapshot(cluster.client(), streamSink(new WritableStream())));
    expect(error.message).toBe(
      'sink: this stream was consumed by the first attempt; pass a function that opens a new one',
    );
  });
});

it('saveSnapshot fails without a commit if the sink cannot write the last chunk', async () => {
  const calls: string[] = [];
  let freeBytes = archive.length - 1;
  const sink: SnapshotSink = {
    open: async () => ({
      async write(chunk) {
        freeBytes -= chunk.length;
        if (freeBytes < 0) throw new Error('no space left on device');
      },
      commit: async () => void calls.push('commit'),
      discard: async () => void calls.push('discard'),
    }),
  };
  await expect(saveSnapshot(new ScriptedCluster('leader').client(), sink)).rejects.toThrow('no space left');
  expect(calls).toEqual(['discard']);
});

it('saveSnapshot uses idleTimeoutMs as the timeout of the download request', async () => {
  const cluster = clusterWith(small, 'leader');
  const timeouts: (number | undefined)[] = [];
  const vault = cluster.client({
    transport: request => {
      if (request.path.endsWith('raft/snapshot')) timeouts.push(request.timeoutMs);
      return cluster.transport(request);
    },
  });
  await saveSnapshot(vault, new MemoryStore().put(name), { idleTimeoutMs: 1234 });
  expect(timeouts).toEqual([1234]);
});

describe('aborting saveSnapshot', () => {
  it('ends the backoff before the next attempt', async () => {
    const [clock, control] = [new VirtualClock(), new AbortController()];
    const vault = clusterWith(new Uint8Array(), 'leader').client({ clock });
    const failing = failure(saveSnapshot(vault, new MemoryStore().put(name), { signal: control.signal }));
    await clock.advance(249);
    control.abort();
    await clock.settle();
    expect(clock.timers).toBe(0);
    expect((await failing).code).toBe('ABORTED');
  });

  for (const parts of [4, 60])
    it(`stores nothing, in any of ${parts} parts of the download`, heavyUnless(parts < 60), async () => {
      const step = Math.ceil(archive.length / parts);
      for (let at = 0; at <= archive.length; at += step) {
        const cluster = new ScriptedCluster('leader', 'standby');
        const store = new MemoryStore();
        const control = new AbortController();
        cluster.node(0).snapshot = function* watched() {
          let served = 0;
          for (const piece of pieces(archive, 97)) {
            if (served >= at) control.abort(new Error('enough'));
            served += piece.length;
            yield piece;
          }
          control.abort(new Error('enough'));
        };
        const error = await failure(
          saveSnapshot(cluster.client(), store.put(name), { signal: control.signal }),
        );
        expect(error.code).toBe('ABORTED');
        expect(store.files.size + store.open).toBe(0);
      }
    });

  it('while a sink is opening discards that sink', async () => {
    const control = new AbortController();
    let discarded = false;
    const slow: SnapshotSink = {
      async open() {
        control.abort();
        await new Promise(resolve => setTimeout(resolve, 20));
        return {
          write: async () => {},
          commit: async () => undefined,
          async discard() {
            discarded = true;
          },
        };
      },
    };
    const error = await failure(
      saveSnapshot(new ScriptedCluster('leader').client(), slow, { signal: control.signal }),
    );
    expect(error.code).toBe('ABORTED');
    expect(discarded).toBe(true);
  });
});

describe('saveSnapshot, when no attempt succeeds', () => {
  it.each<[string, string, readonly ('clean' | 'reset')[], boolean]>([
    ['blames the auto-unseal if the server ends every snapshot early', 'transit', ['clean', 'clean'], true],
    ['blames the auto-unseal if every download breaks off', 'awskms', ['reset', 'clean'], true],
    ['does not blame a Shamir seal, which needs no KMS', 'shamir', ['clean', 'clean'], false],
  ])('%s', async (_, sealType, ends, isNamed) => {
    const cluster = new ScriptedCluster('leader');
    const left = [...ends];
    Object.assign(cluster.node(0), { sealType, snapshot: () => cutAt(500, left.shift() ?? 'clean') });
    const error = await failure(saveSnapshot(cluster.client(), new MemoryStore().put(name), { attempts: 2 }));
    expect([error.code, error.retryable]).toEqual(['SNAPSHOT_NOT_TAKEN', true]);
    expect(error.message.includes(`"${sealType}" seal`)).toBe(isNamed);
    expect(error.message).toContain('attempt 2');
  });

  it('waits longer before each retry, and not after the last attempt', async () => {
    const clock = new VirtualClock(0);
    const vault = clusterWith(new Uint8Array(), 'leader').client({ clock });
    const saving = saveSnapshot(vault, new MemoryStore().put(name), { attempts: 4 });
    const failedAtMs = failure(saving).then(() => clock.nowMs());
    await clock.advance(2000);
    expect(await failedAtMs).toBe(250 + 500 + 750);
  });

  it('does not blame the auto-unseal in its error if only some downloads were cut off', async () => {
    const cluster = new ScriptedCluster('dead', 'leader');
    const downloads = [small.subarray(0, 100), new Uint8Array(2000)];
    Object.assign(cluster.node(1), { sealType: 'transit', snapshot: () => downloads.splice(0, 1) });
    const vault = cluster.client({ clock: skippingClock() });
    const error = await failure(saveSnapshot(vault, new MemoryStore().put(name), { attempts: 2 }));
    expect(error.message).not.toContain('seal');
  });

  it('does not blame the auto-unseal in its error if the snapshots are complete but damaged', async () => {
    const cluster = new ScriptedCluster('leader');
    Object.assign(cluster.node(0), { sealType: 'transit', snapshot: () => [new Uint8Array(2000)] });
    const error = await failure(saveSnapshot(cluster.client(), new MemoryStore().put(name), { attempts: 1 }));
    expect(error.message).not.toContain('seal');
  });
});

it.each([
  ['the check of the nodes', /^seal-status$/],
  ['the check that the node still leads', /snapshot leader$/],
])('an abort of saveSnapshot cancels the pending request during %s', async (_, at) => {
  const cluster = new ScriptedCluster('leader');
  const probe = new AbortProbe(at);
  const vault = cluster.client({ transport: probe.wrap(cluster.transport) });
  await failure(saveSnapshot(vault, new MemoryStore().put('a'), { signal: probe.signal }));
  expect([probe.hasAbortedRequest, probe.withoutSignal]).toEqual([true, []]);
});

describe('saveSnapshot with a stream as its sink', () => {
  it('rejects a file stream before any request, although it has an open method', async () => {
    const [cluster, stream] = [new ScriptedCluster('leader'), createWriteStream(devNull)];
    onTestFinished(() => void stream.destroy());
    const error = await failure(saveSnapshot(cluster.client(), stream as never));
    expect([error.code, cluster.seen]).toEqual(['INVALID_INPUT', []]);
    expect(error.message).toContain('fileSink(path) or streamSink(stream)');
  });

  it('accepts a stream that implements the sink interface', async () => {
    const store = new MemoryStore();
    const sink = Object.assign(new PassThrough(), { open: () => store.put(name).open() });
    await saveSnapshot(new ScriptedCluster('leader').client(), sink);
    expect(store.files.has(name)).toBe(true);
  });
});
