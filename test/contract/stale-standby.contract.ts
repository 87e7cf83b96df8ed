// @module-tag heavy

import { describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../src/core/clock.ts';
import type { Transport, TransportResponse } from '../../src/http/transport.ts';
import { loadConfig, watchSecret } from '../../src/secrets/index.ts';
import { type ReadySubject, sharedCluster, startReady, unique } from './shared.ts';
import { target } from './target.ts';

/** Behind a load balancer, only these standbys serve reads that the client directs to the active node. */
const standbysServeReads = target().line === 'openbao-2.6';

const schema = {
  '~standard': {
    version: 1,
    vendor: 'none',
    validate: (value: unknown) => ({ value: value as { n?: number } }),
  },
} as const;

/**
 * A watch and a configuration of one secret, behind a load balancer. No real standby lags on demand, so the
 * balancer replays the responses that the active node gave at an earlier time.
 */
async function behindBalancer(kvVersion: number, own?: ReadySubject) {
  const subject = own ?? (await sharedCluster());
  const active = (await subject.active()).address;
  const root = subject.root.withNode(active);
  const mount = unique('stale');
  await root.sys.mounts.enable(mount, { type: 'kv', options: { version: `${kvVersion}` } });
  const write = async (...numbers: number[]) => {
    for (const n of numbers) await root.secrets(mount).write('a', { n });
  };
  const copies = { recording: undefined as Copy | undefined, replaying: undefined as Copy | undefined };
  type Copy = Map<string, TransportResponse>;
  const transport: Transport = async request => {
    const replayed = copies.replaying?.get(request.path);
    if (replayed !== undefined) {
      // Other standbys forward the request with which the client confirms what it has read.
      if (!standbysServeReads) copies.replaying?.delete(request.path);
      return replayed;
    }
    const response = await subject.transport({ ...request, origin: active });
    const text = await response.text();
    const { status } = response;
    const header = (name: string) => response.header(name);
    const copy = { status, header, text: async () => text, stream: () => response.stream() };
    copies.recording?.set(request.path, copy);
    return copy;
  };
  let skippedMs = 0;
  const clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + skippedMs };
  const address = (await subject.standbys())[0]?.address ?? active.replace('127.0.0.1', 'localhost');
  const vault = subject.connect({ address, nodes: [], token: subject.rootToken, transport, clock });
  await root.secrets(mount).list(); // waits until the engine is ready

  /** Returns a copy of the secret's present state. */
  const copy = async (): Promise<Copy> => {
    const recording: Copy = new Map();
    copies.recording = recording;
    for (const path of kvVersion === 1 ? ['a'] : ['data/a', 'metadata/a'])
      await vault.send({ route: 'GET /{+path}', params: { path: `${mount}/${path}` }, accept: () => true });
    copies.recording = undefined;
    return new Map([...recording].filter(([path]) => path.startsWith(`/v1/${mount}/`)));
  };
  const missing = await copy();
  await write(1);
  const first = await copy();
  const seen: unknown[] = [];
  const intervalMs = 3_600_000;
  const watch = await watchSecret(vault, {
    mount,
    path: 'a',
    onChange: secret => seen.push(secret?.data['n'] ?? 'deleted'),
    intervalMs,
  });
  const config = await loadConfig(vault, { from: { path: `${mount}/a`, optional: true }, schema });
  onTestFinished(watch.close);

  /** Polls once, at a node with this copy. Returns what the watch reported, and the configuration. */
  const poll = async (stale?: Copy) => {
    for (const handle of [watch, config]) {
      copies.replaying = stale && new Map(stale);
      await handle.check();
    }
    copies.replaying = undefined;
    return [seen.splice(0), config.current.n];
  };
  const passMinute = (): void => {
    skippedMs += 60_000;
  };
  return { root, mount, write, copy, poll, passMinute, missing, first };
}

describe('watchSecret and loadConfig behind a load balancer', () => {
  it.each([1, 2])('ignore an old version or a 404 from a stale standby in KV v%i', async version => {
    const { write, poll, passMinute, missing, first } = await behindBalancer(version);
    await write(2);
    expect(await poll()).toEqual([[2], 2]);
    for (const stale of [first, missing, first, undefined, first]) {
      expect(await poll(stale)).toEqual([[], 2]);
      passMinute();
    }
    await write(3);
    expect(await poll()).toEqual([[3], 3]);
  });

  it('report the new versions of a deleted and recreated secret, and ignore a stale standby that returns the deleted secret', async () => {
    const { root, mount, write, copy, poll } = await behindBalancer(2);
    await write(2, 3);
    expect(await poll()).toEqual([[2, 3], 3]);
    const predecessor = await copy();
    await root.kv(mount).deleteMetadata('a');
    await (await sharedCluster()).passTime(1);
    await write(7, 8);
    expect(await poll()).toEqual([[7, 8], 8]);
    expect(await poll(predecessor)).toEqual([[], 8]);
    await write(9);
    expect(await poll()).toEqual([[9], 9]);
  });

  it('report a secret rolled back by a snapshot restore, after waiting a minute to rule out a stale read if standbys serve reads', async () => {
    const subject = await startReady({ timing: 'restore' });
    onTestFinished(() => subject.stop());
    const { root, mount, write, copy, poll, passMinute } = await behindBalancer(2, subject);
    const snapshot = new Uint8Array(await new Response(await root.raft.snapshot()).arrayBuffer());
    await write(2);
    expect(await poll()).toEqual([[2], 2]);
    const beforeRestore = await copy();
    const direct = await watchSecret(subject.root, {
      mount,
      path: 'a',
      onChange() {},
      intervalMs: 3_600_000,
    });
    onTestFinished(direct.close);
    await root.raft.restore(snapshot);
    await subject.eventually('the snapshot is restored', async () => {
      const secret = await root
        .secrets(mount)
        .get('a')
        .catch(() => undefined);
      return secret?.data['n'] === 1;
    });
    await direct.check();
    expect(direct.current?.data).toEqual({ n: 1 });
    if (standbysServeReads) {
      expect(await poll()).toEqual([[], 2]);
      passMinute();
    }
    expect(await poll()).toEqual([[1], 1]);
    expect(await poll(beforeRestore)).toEqual([[], 1]);
  });

  it('report a deletion once it cannot be a stale read, and ignore a stale standby that still has the secret', async () => {
    const { root, mount, poll, passMinute, first } = await behindBalancer(2);
    await root.kv(mount).delete('a');
    if (standbysServeReads) {
      expect(await poll()).toEqual([[], 1]);
      passMinute();
    }
    expect(await poll()).toEqual([['deleted'], undefined]);
    expect(await poll(first)).toEqual([[], undefined]);
  });
});
