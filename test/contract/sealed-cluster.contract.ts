// @module-tag heavy

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import {
  addNode,
  backupSchedule,
  type ClusterNode,
  findLeader,
  joinNode,
  promoteNode,
  removeNode,
  replaceNode,
  restoreSnapshot,
  saveSnapshot,
  takeBackup,
  type WatchEvent,
  watchCluster,
} from '../../src/lifecycle/index.ts';
import { MemoryStore } from '../unit/lifecycle/memory-store.ts';
import { failure } from './errors.ts';
import { type ReadySubject, startReady } from './shared.ts';
import type { SubjectNode } from './target.ts';

/** Node 4 is started with the others, is empty, and joins nothing. */
describe('a cluster whose nodes are all sealed', () => {
  let subject: ReadySubject;
  let root: VaultClient;
  let snapshot: Uint8Array;
  const members = (): readonly SubjectNode[] => subject.nodes.slice(0, 3);
  const spare = (): ClusterNode => {
    const { id, address } = subject.nodes[3] as SubjectNode;
    return { id, vault: root.withNode(address) };
  };

  beforeAll(async () => {
    subject = await startReady({ nodes: 4, members: 3 });
    const [address = '', ...nodes] = members().map(node => node.address);
    const all = subject.connect({ clock: subject.clock, token: subject.rootToken });
    root = all;
    const store = new MemoryStore();
    await saveSnapshot(all.withNodes([address, ...nodes]), store.put('a.snap'));
    snapshot = store.files.get('a.snap') as Uint8Array;
    for (const node of members()) await node.kill();
    for (const node of members()) await node.start();
  });
  afterAll(async () => await subject.stop());

  const cluster = (): VaultClient => root.withNodes(members().map(node => node.address));
  const join = (): { shares: readonly string[] } => ({ shares: subject.unsealKeys });

  const procedures: Readonly<Record<string, () => Promise<unknown>>> = {
    findLeader: () => findLeader(cluster(), { timeoutMs: 120_000 }),
    addNode: () => addNode(cluster(), spare(), join()),
    joinNode: () => joinNode(spare(), { ...join(), member: cluster() }),
    removeNode: () => removeNode(cluster(), 'node3'),
    promoteNode: () => promoteNode(cluster(), 'node3'),
    replaceNode: () => replaceNode(cluster(), { oldId: 'node3', node: spare(), join: join() }),
    saveSnapshot: () => saveSnapshot(cluster(), new MemoryStore().put('b.snap')),
    'saveSnapshot of one node': () =>
      saveSnapshot(cluster().withNode(subject.nodes[0]?.address ?? ''), new MemoryStore().put('b.snap')),
    takeBackup: () => takeBackup(cluster(), new MemoryStore()),
    restoreSnapshot: () => restoreSnapshot(cluster(), snapshot),
    'a scheduled backup': async () => {
      const schedule = backupSchedule(cluster(), { everyMs: 3_600_000, store: new MemoryStore() });
      try {
        await schedule.runNow();
      } finally {
        await schedule.close();
      }
    },
  };

  it.each(Object.keys(procedures))('makes %s throw SEALED at once', async name => {
    const begunMs = subject.clock.monotonicMs();
    const error = await failure(procedures[name] as () => Promise<unknown>);
    expect(error).toMatchObject({ code: 'SEALED', retryable: false });
    expect(subject.clock.monotonicMs() - begunMs).toBeLessThan(5000);
    for (const node of members().slice(0, error.message.includes('the only node') ? 1 : 3))
      expect(error.message).toContain(node.address);
  });

  it('is reported by watchCluster in a "no-leader" event that lists all sealed nodes', async () => {
    const events: WatchEvent[] = [];
    for await (const event of watchCluster(cluster())) {
      events.push(event);
      if (event.type === 'no-leader' && event.sealed !== undefined) break;
    }
    expect(events.at(-1)).toMatchObject({
      type: 'no-leader',
      phase: 'begin',
      sealed: members().map(node => node.address),
    });
  });

  it('still throws SEALED while shares are being submitted, and reports the unseal progress', async () => {
    const [first] = members() as [SubjectNode];
    await subject.at(first).sys.unseal({ key: subject.unsealKeys[0] });
    const error = await failure(findLeader(cluster(), { timeoutMs: 120_000 }));
    expect(error.code).toBe('SEALED');
    expect(error.message).toContain(`${first.address} (has 1 of 2 key shares)`);
    expect(error.message).toContain('Unseal more than half of the members, then run this again');
  });

  it('throws a retryable NO_ACTIVE_NODE instead of SEALED once one node is unsealed', async () => {
    const [first, second] = members() as [SubjectNode, SubjectNode];
    await subject.unseal(first);
    const one = await failure(findLeader(cluster()));
    expect(one).toMatchObject({ code: 'NO_ACTIVE_NODE', retryable: true });
    expect(one.message).toContain(`${second.address} is sealed`);
    expect(one.message).toMatch(
      /more than half of the members must be up and unsealed: unseal the sealed ones[^;]*$/,
    );
    await subject.unseal(second);
    const leader = await findLeader(cluster(), { timeoutMs: 60_000 });
    expect(members().map(node => node.address)).toContain(leader.nodes[0]);
  });
});
