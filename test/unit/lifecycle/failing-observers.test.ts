import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { bootstrapCluster } from '../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { restoreSnapshot } from '../../../src/lifecycle/restore/restore-snapshot.ts';
import { saveSnapshot } from '../../../src/lifecycle/snapshots/save-snapshot.ts';
import type { SnapshotSink } from '../../../src/lifecycle/snapshots/snapshot-sink.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { movingClock } from '../../support/moving-clock.ts';

const kept: SnapshotSink = {
  open: async () => ({ write: async () => {}, commit: async () => {}, discard: async () => {} }),
};

// An unhandled rejection from an observer would crash the process, and vitest fails the run if there is one.
describe.each([
  [
    'synchronously',
    () => {
      throw new Error('observer');
    },
  ],
  ['asynchronously', async () => await Promise.reject(new Error('observer'))],
])('an onEvent or onProgress callback that fails %s', (_when, observer) => {
  it('does not interrupt bootstrapCluster, which delivers the keys once', async () => {
    const fake = createFakeVault({ state: 'uninitialized', storage: 'raft' });
    const vault = new VaultClient({ address: fake.url, transport: fake.transport, clock: movingClock(fake) });
    let keys = 0;
    const plan = {
      init: { secret_shares: 1, secret_threshold: 1 },
      onKeys: () => {
        keys++;
      },
      autopilot: { min_quorum: 1 },
      revokeRootToken: false,
    };
    await bootstrapCluster([{ id: 'node1', vault }], plan, { onEvent: observer });
    expect(keys).toBe(1);
  });

  it('does not interrupt unsealNode, saveSnapshot or restoreSnapshot', async () => {
    const fake = createFakeVault({ state: 'sealed', storage: 'raft', timing: { restoreMs: 0 } });
    const vault = new VaultClient({
      address: fake.url,
      transport: fake.transport,
      token: fake.keys.root,
      clock: movingClock(fake),
    });
    expect((await unsealNode(vault, fake.keys.unseal, { onProgress: observer })).sealed).toBe(false);
    expect((await saveSnapshot(vault, kept, { onProgress: observer })).attempts).toBe(1);
    const bytes = new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer());
    expect((await restoreSnapshot(vault, bytes, { onProgress: observer })).state).toBe('applied');
  });
});
