import { createHash } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { backupName, formatManifest } from '../../../src/lifecycle/backups/backup-manifest.ts';
import { findGoodBackup } from '../../../src/lifecycle/backups/find-good-backup.ts';
import { restoreSnapshot } from '../../../src/lifecycle/restore/restore-snapshot.ts';
import { saveSnapshot } from '../../../src/lifecycle/snapshots/save-snapshot.ts';
import { failure, failureOf } from '../../support/failure.ts';
import { MemoryStore } from './memory-store.ts';
import { clusterWith, smallSnapshot, takenAtMs } from './snapshots/small-snapshots.ts';

const bytes = await smallSnapshot();

/** Returns a stream that never yields a chunk, and a signal that aborts while it is being read. */
function hangingStream() {
  const controller = new AbortController();
  const iterator = {
    next: () => new Promise<never>(() => setImmediate(() => controller.abort())),
    return: vi.fn(async () => ({ done: true as const, value: undefined })),
  };
  return {
    stream: { [Symbol.asyncIterator]: () => iterator },
    signal: controller.signal,
    close: iterator.return,
  };
}

it('an abort of restoreSnapshot closes a source that hangs', async () => {
  const { stream, signal, close } = hangingStream();
  const { code } = await failure(
    restoreSnapshot(clusterWith(bytes, 'leader').client(), () => stream, { signal }),
  );
  await new Promise(setImmediate);
  expect([code, close.mock.calls.length]).toEqual(['ABORTED', 1]);
});

it('an abort ends findGoodBackup while it hangs reading a snapshot for the raft members that the manifest lacks', async () => {
  const store = new MemoryStore();
  const [older] = [0, 1].map(day => {
    const atMs = takenAtMs + day * 86_400_000;
    const snapshot = backupName('vault', atMs, new Set());
    const manifest = formatManifest({
      format: 1,
      snapshot,
      takenAt: new Date(atMs).toISOString(),
      bytes: bytes.length,
      sha256: createHash('sha256').update(bytes).digest('hex'),
      index: 40,
      term: 3,
      version: '2.7.2',
      clusterId: 'prod',
      leader: `https://vault-${day}`,
    });
    store.files.set(snapshot, bytes).set(`${snapshot}.json`, manifest);
    return snapshot;
  });
  const { stream, signal } = hangingStream();
  const read = store.read.bind(store);
  Object.assign(store, { read: (name: string) => (name === older ? stream : read(name)) });
  expect((await failure(findGoodBackup(store, { signal }))).code).toBe('ABORTED');
});

it('saveSnapshot does not commit the file to the store after an abort, even if the abort comes just after the last response', async () => {
  const cluster = clusterWith(bytes, 'leader');
  const abortedAtCommit: boolean[] = [];
  for (let ticks = 0; abortedAtCommit.length === 0 && ticks < 100; ticks++) {
    const [store, controller] = [new MemoryStore(), new AbortController()];
    const { signal } = controller;
    store.onCommit = () => void abortedAtCommit.push(signal.aborted);
    const abortSoon = async (): Promise<void> => {
      for (let tick = 0; tick < ticks; tick++) await Promise.resolve();
      controller.abort();
    };
    const transport: Transport = async request => {
      const response = await cluster.transport(request);
      if (store.open > 0 && request.path.endsWith('sys/leader')) void abortSoon();
      return response;
    };
    await failureOf(saveSnapshot(cluster.client({ transport }), store.put('a'), { signal }));
  }
  expect(abortedAtCommit).toEqual([false]);
});
