import { describe, expect, it, vi } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { bootstrapCluster } from '../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { addNode } from '../../../src/lifecycle/members/add-node.ts';
import { joinNode } from '../../../src/lifecycle/members/join-node.ts';
import { restoreDrill } from '../../../src/lifecycle/rebuild/restore-drill.ts';
import { restoreSnapshot } from '../../../src/lifecycle/restore/restore-snapshot.ts';
import { emptyCluster } from '../../support/fake-cluster.ts';
import { networkError } from '../http/scripted-transport.ts';
import { abortDuringSleep } from '../seal/abort-during-sleep.ts';
import { memoryStore } from '../seal/memory-store.ts';
import { clusterWithSpare } from './members/cluster-with-spare.ts';
import { clusterWith, skippingClock, smallSnapshot } from './snapshots/small-snapshots.ts';

const anySleep = (): boolean => true;

describe('an abort ends the wait', () => {
  it('of joinNode to see whether an existing member with the same node ID is still alive', async () => {
    const { fake, vault, node, join } = clusterWithSpare({ nodes: 2 });
    fake.clock.advance('10s');
    const code = await abortDuringSleep(vault.clock, anySleep, signal =>
      joinNode({ ...node, id: 'node2' }, { ...join, member: vault }, { signal }),
    );
    expect(code).toBe('ABORTED');
  });

  it('of joinNode for a node with retry_join to fetch its next raft join challenge', async () => {
    const { fake, vault, node, join } = clusterWithSpare({ nodes: 1 });
    await node.vault.raft.join({ leader_api_addr: fake.node('node1').url });
    const errors = ['failed to join raft cluster: failed to get raft challenge'];
    fake.faults.on({ path: '/v1/sys/storage/raft/join' }).respond(500, { errors });
    const code = await abortDuringSleep(vault.clock, anySleep, signal =>
      joinNode(node, { ...join, member: vault }, { signal }),
    );
    expect(code).toBe('ABORTED');
  });

  it("of addNode for the new node's mounts to match the leader's", async () => {
    const { vault, node, join, edit } = clusterWithSpare({ nodes: 1 });
    let lists = 0;
    edit('sys/mounts' as never, body =>
      Object.assign(body, { data: { 'kv/': { accessor: `kv_${++lists}` } } }),
    );
    const code = await abortDuringSleep(
      vault.clock,
      () => lists > 0,
      signal => addNode(vault, node, join, { signal }),
    );
    expect(code).toBe('ABORTED');
  });

  it.each([
    ['a leader', 'standby'],
    ['a new leader to delete the record of its predecessor', 'leader'],
  ] as const)('of restoreSnapshot for %s', async (_, state) => {
    const snapshot = await smallSnapshot({ 'core/leader/a': '', 'core/leader/b': '' });
    const vault = clusterWith(snapshot, state).client({ clock: skippingClock() });
    const restore = (signal: AbortSignal) => restoreSnapshot(vault, snapshot, { signal });
    expect(await abortDuringSleep(vault.clock, anySleep, restore)).toBe('ABORTED');
  });

  it('of restoreDrill for a second server to join', async () => {
    const origin = clusterWithSpare({ nodes: 1 });
    const source = new Uint8Array(await new Response(await origin.vault.raft.snapshot()).arrayBuffer());
    const token = (await origin.vault.auth.token.lookupSelf()).id;
    const { fake, clock, allNodes } = emptyCluster({ nodes: 2, timing: { restoreMs: 0 } });
    const nodes = allNodes().map(node => ({ ...node, restart: async () => void fake.restart(node.id) }));
    const plan = {
      source,
      shares: origin.join.shares,
      start: async () => ({ nodes, stop: async () => {} }),
      login: (node: VaultClient) => node.withToken(token),
      canary: async () => true,
    };
    const code = await abortDuringSleep(
      clock,
      () => fake.requests.match({ path: '/v1/sys/storage/raft/join' }).length > 0,
      signal => restoreDrill(plan, { signal, clock }),
    );
    expect(code).toBe('ABORTED');
  });

  it('of bootstrapCluster between attempts to save the unseal keys, and the keys are still saved', async () => {
    const { clock, nodeOf } = emptyCluster({ nodes: 1 });
    const { vault } = nodeOf('node1');
    const keyStore = memoryStore();
    const save = vi.spyOn(keyStore, 'save').mockRejectedValueOnce(networkError('ECONNRESET'));
    const plan = { init: { secret_shares: 1, secret_threshold: 1 }, keyStore };
    const code = await abortDuringSleep(
      clock,
      () => save.mock.calls.length > 0,
      signal => bootstrapCluster([{ id: 'node1', vault }], plan, { signal }),
    );
    expect([code, keyStore.keys?.keys?.length]).toEqual(['ABORTED', 1]);
  });
});
