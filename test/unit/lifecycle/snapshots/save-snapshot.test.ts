import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { type SaveProgress, saveSnapshot } from '../../../../src/lifecycle/snapshots/save-snapshot.ts';
import { type SnapshotSink, streamSink } from '../../../../src/lifecycle/snapshots/snapshot-sink.ts';
import { failure } from '../../../support/failure.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { fixture } from '../../raft/archive/archives.ts';
import { MemoryStore } from '../memory-store.ts';
import { archive, broken, pieces, ScriptedCluster } from '../scripted-cluster.ts';

/** The given bytes, then a broken connection. */
function* cutAt(bytes: number, end: 'reset' | 'clean'): Generator<Uint8Array, void, undefined> {
  yield* pieces(archive.subarray(0, bytes));
  if (end === 'reset') throw broken();
}

const name = 'raft.snap';
const sha256 = createHash('sha256').update(archive).digest('hex');

describe('saving a snapshot', () => {
  it('stores what the leader gives, and tells what it is', async () => {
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

  it('tells how far it is and how fast, and that nobody knows the total', async () => {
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
    'begins again with the new leader when the old one is cut off (%s end)',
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

  it('gives up after so many tries, says what each met, and leaves nothing', async () => {
    const cluster = new ScriptedCluster('leader', 'standby');
    const store = new MemoryStore();
    let tries = 0;
    cluster.node(0).snapshot = () => {
      tries++;
      return cutAt(5000, tries === 1 ? 'reset' : 'clean');
    };
    const error = await failure(saveSnapshot(cluster.client(), store.put(name), { attempts: 3 }));
    expect(error).toMatchObject({ code: 'SNAPSHOT_NOT_TAKEN', retryable: true });
    expect(error.message).toMatch(
      /^saveSnapshot: nothing was stored; attempt 1 at http:\/\/10.0.0.1:8200: .*attempt 2 .*ends too early, at byte 5000.*attempt 3 .*ends too early/,
    );
    expect(tries).toBe(3);
    expect(store.files.size + store.open).toBe(0);
  });

  it('throws a damaged snapshot away as soon as the damage is seen', async () => {
    const cluster = new ScriptedCluster('leader');
    const store = new MemoryStore();
    let given = 0;
    cluster.node(0).snapshot = function* damaged() {
      const bytes = archive.slice();
      bytes[0] = 0;
      for (const piece of pieces(bytes, 512)) {
        given++;
        yield piece;
      }
    };
    const error = await failure(saveSnapshot(cluster.client(), store.put(name), { attempts: 1 }));
    expect(error.message).toContain('not a snapshot: it does not begin like gzip');
    expect(given).toBeLessThanOrEqual(3);
    expect(store.files.size + store.open).toBe(0);
  });

  it('takes it anew when the node was deposed meanwhile, since its data may be old', async () => {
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

  it('keeps a whole snapshot whose leader died after the last byte', async () => {
    const cluster = new ScriptedCluster('leader', 'standby');
    cluster.node(0).snapshot = function* dying() {
      yield* pieces(archive);
      cluster.node(0).state = 'dead';
    };
    const saved = await saveSnapshot(cluster.client(), new MemoryStore().put(name));
    expect(saved).toMatchObject({ attempts: 1, sha256 });
  });

  it('proves with the unseal key that the shares open it, and does not try again with a wrong one', async () => {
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

describe('before anything is done', () => {
  it('two clusters in one list of nodes are told apart', async () => {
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

  it('a standby alone is refused, and the leader named', async () => {
    const cluster = new ScriptedCluster('standby', 'leader');
    const alone = cluster.client().withNode('http://10.0.0.1:8200');
    const error = await failure(saveSnapshot(alone, new MemoryStore().put(name)));
    expect(error.code).toBe('NO_ACTIVE_NODE');
    expect(error.message).toBe(
      'saveSnapshot: no node is active: http://10.0.0.1:8200 is a standby and names http://10.0.0.2:8200; give the client all nodes of the cluster',
    );
    expect(cluster.requests('raft/snapshot')).toEqual([]);
  });

  it('a place that cannot be written is found before the server has to work', async () => {
    const cluster = new ScriptedCluster('leader');
    const sink: SnapshotSink = { open: () => Promise.reject(new Error('no such bucket')) };
    const error = await failure(saveSnapshot(cluster.client(), sink));
    expect(error.message).toBe('saveSnapshot: the sink failed and nothing was stored: no such bucket');
    expect(cluster.requests('raft/snapshot')).toEqual([]);
  });

  it('no sink at all is refused', async () => {
    const error = await failure(saveSnapshot(new ScriptedCluster('leader').client(), []));
    expect(error.message).toBe('sink: must have at least one sink');
  });
});

describe('sinks', () => {
  it('take it several at once, each every byte', async () => {
    const store = new MemoryStore();
    const received: Uint8Array[] = [];
    const stream = streamSink(() => new WritableStream({ write: piece => void received.push(piece) }));
    await saveSnapshot(new ScriptedCluster('leader').client(), [stream, store.put('a'), store.put('b')]);
    expect(Buffer.concat(received).equals(archive)).toBe(true);
    expect(Buffer.from(store.files.get('b') as Uint8Array).equals(archive)).toBe(true);
  });

  it('may hand the memory of a piece on, which is theirs', async () => {
    const received: Uint8Array[] = [];
    const handing: SnapshotSink = {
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
    await saveSnapshot(cluster.client(), handing, { attempts: 1 });
    expect(Buffer.concat(received).equals(archive)).toBe(true);
  });

  it('that hand it on take nothing from the others beside them', async () => {
    const store = new MemoryStore();
    const handing = streamSink(
      () =>
        new WritableStream<Uint8Array>({
          write: piece => void structuredClone(piece, { transfer: [piece.buffer] }),
        }),
    );
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).snapshot = function* owned() {
      for (const piece of pieces(archive)) yield Uint8Array.from(piece);
    };
    await saveSnapshot(cluster.client(), [handing, store.put('a'), store.put('b')]);
    expect(Buffer.from(store.files.get('a') as Uint8Array).equals(archive)).toBe(true);
    expect(Buffer.from(store.files.get('b') as Uint8Array).equals(archive)).toBe(true);
  });

  it('keep nothing when one of several fails in the middle', async () => {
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

  it('that fail at the very end leave the good copies of the others, and the error names them', async () => {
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

  it('that stall are given up after a while, and the server is let go', async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('leader');
    let letGo = false;
    cluster.node(0).snapshot = function* watched() {
      try {
        yield* pieces(archive);
      } finally {
        letGo = true;
      }
    };
    const never = new Promise<void>(() => {});
    const stalled = streamSink(() => new WritableStream({ write: () => never }));
    const saving = failure(saveSnapshot(cluster.client({ clock }), stalled, { sinkTimeoutMs: 30_000 }));
    await clock.advance(29_000);
    expect(letGo).toBe(false);
    await clock.advance(7000);
    const error = await saving;
    expect(error.code).toBe('SNAPSHOT_NOT_TAKEN');
    expect(error.message).toBe(
      'saveSnapshot: the sink did not accept a chunk within 30 s; nothing was stored',
    );
    expect(letGo).toBe(true);
    expect(clock.timers).toBe(0);
  });

  it('that stall at the very end are not said to have nothing', async () => {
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

  it('that are a single stream serve for one try, and a second one is refused in words', async () => {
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

describe('calling it off', () => {
  it('leaves nothing, at whatever byte', async () => {
    const step = Math.ceil(archive.length / 60);
    for (let at = 0; at <= archive.length; at += step) {
      const cluster = new ScriptedCluster('leader', 'standby');
      const store = new MemoryStore();
      const control = new AbortController();
      cluster.node(0).snapshot = function* watched() {
        let given = 0;
        for (const piece of pieces(archive, 97)) {
          if (given >= at) control.abort(new Error('enough'));
          given += piece.length;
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

  it('while a sink opens lets go of what it opens', async () => {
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
    ['names an auto-unseal if the server ends every snapshot early', 'transit', ['clean', 'clean'], true],
    ['names an auto-unseal if every download breaks off', 'awskms', ['reset', 'clean'], true],
    ['does not name a Shamir seal, which needs no KMS', 'shamir', ['clean', 'clean'], false],
  ])('%s', async (_, sealType, ends, isNamed) => {
    const cluster = new ScriptedCluster('leader');
    const left = [...ends];
    Object.assign(cluster.node(0), { sealType, snapshot: () => cutAt(500, left.shift() ?? 'clean') });
    const error = await failure(saveSnapshot(cluster.client(), new MemoryStore().put(name), { attempts: 2 }));
    expect([error.code, error.retryable]).toEqual(['SNAPSHOT_NOT_TAKEN', true]);
    expect(error.message.includes(`"${sealType}" seal`)).toBe(isNamed);
    expect(error.message).toContain('attempt 2');
  });

  it('does not name the seal for snapshots that are complete but damaged', async () => {
    const cluster = new ScriptedCluster('leader');
    Object.assign(cluster.node(0), { sealType: 'transit', snapshot: () => [new Uint8Array(2000)] });
    const error = await failure(saveSnapshot(cluster.client(), new MemoryStore().put(name), { attempts: 1 }));
    expect(error.message).not.toContain('seal');
  });
});
