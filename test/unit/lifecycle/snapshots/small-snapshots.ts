import type { Clock } from '../../../../src/core/clock.ts';
import { writeSnapshot } from '../../../../src/raft/archive/index.ts';
import { ScriptedCluster, type ScriptedNode } from '../scripted-cluster.ts';

export type Records = Readonly<Record<string, string>>;

export const takenAtMs: number = Date.UTC(2026, 0, 1);

/** Returns a snapshot that has only these records and the Shamir seal of a scripted cluster. */
export async function smallSnapshot(records: Records = {}): Promise<Uint8Array> {
  const all = {
    'core/seal-config': '{"type":"shamir","secret_shares":3,"secret_threshold":2}',
    'core/shamir-kek': 'the unseal key',
    ...records,
  };
  const stream = writeSnapshot({
    flavor: 'openbao-2.7',
    meta: { index: 40, term: 3, configurationIndex: 1, servers: [] },
    entries: Object.entries(all)
      .map(([key, text]) => ({ key, value: Buffer.from(text) }))
      .sort((one, other) => (one.key < other.key ? -1 : 1)),
    unsealKey: new Uint8Array(32),
    modifiedAtMs: takenAtMs,
  });
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

/** Returns a cluster whose nodes have the data of this snapshot. */
export function clusterWith(snapshot: Uint8Array, ...states: ScriptedNode['state'][]): ScriptedCluster {
  const cluster = new ScriptedCluster(...states);
  for (const node of cluster.nodes) node.snapshot = () => [snapshot];
  return cluster;
}

/** A clock on which every delay ends at once and takes at least `stepMs`, so that a long wait needs few polls. */
export function skippingClock(stepMs = 2500): Clock {
  let nowMs = takenAtMs;
  return {
    monotonicMs: () => nowMs,
    nowMs: () => nowMs,
    schedule(delayMs, callback) {
      const timer = setImmediate(() => {
        nowMs += Math.max(delayMs, stepMs);
        callback();
      });
      return () => clearImmediate(timer);
    },
  };
}
