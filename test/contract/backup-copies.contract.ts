import { expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { formatManifest } from '../../src/lifecycle/backups/backup-manifest.ts';
import {
  type BackupEvent,
  backupSchedule,
  findGoodBackup,
  listBackups,
  pruneBackups,
  restoreDrill,
  takeBackup,
} from '../../src/lifecycle/index.ts';
import { MemoryStore } from '../unit/lifecycle/memory-store.ts';
import { startReady } from './shared.ts';
import { type SubjectNode, start, target } from './target.ts';

it("backupSchedule on a cluster restored from a backup does not count or delete the original cluster's backups", async ({
  onTestFinished,
}) => {
  const original = await startReady({ shares: 3, threshold: 2 });
  onTestFinished(() => original.stop());
  const sandbox = await start({ nodes: 2, timing: 'restore' });
  onTestFinished(() => sandbox.stop());
  const store = new MemoryStore();
  const older = await takeBackup(original.root, store);
  const newer = await takeBackup(original.root, store);
  const { servers } = await original.root.raft.configuration();
  expect(newer.members).toEqual(servers.map(({ node_id, address }) => `${node_id}@${address}`));

  const events: BackupEvent[] = [];
  const runSchedule = async (copy: VaultClient): Promise<boolean> => {
    await using schedule = backupSchedule(copy, { store, everyMs: 3_600_000, keep: { last: 1 } });
    for await (const event of schedule.events) {
      events.push(event);
      if (event.type === 'planned' || event.type === 'failed') break;
    }
    return true;
  };
  // The first nodes of two fakes have the same id and address.
  const node = sandbox.nodes[1] as SubjectNode;
  const restart = async (): Promise<void> => {
    await node.kill();
    await node.start();
  };
  const nodes = [{ id: node.id, vault: sandbox.vault.withNode(node.address), restart }];
  const drill = restoreDrill({
    source: () => store.read(newer.snapshot),
    start: async () => ({ nodes, stop: async () => {} }),
    shares: original.unsealKeys.slice(0, 2),
    login: copy => copy.withToken(original.rootToken),
    canary: runSchedule,
  });
  let settled = false;
  void Promise.allSettled([drill]).then(() => (settled = true));
  const timeoutMs = target().flavor === undefined ? 36_000_000 : 110_000;
  const isSettled = (): Promise<boolean> => new Promise(resolve => setTimeout(() => resolve(settled), 5));
  await sandbox.eventually('the drill is done', isSettled, { timeoutMs, everyMs: 50 });
  await drill;

  expect(events.map(({ type }) => type)).toEqual(['started', 'saved', 'removed', 'planned']);
  expect(events[2]).toMatchObject({ names: [], leftAlone: expect.arrayContaining([newer.snapshot]) });
  const { backups } = await listBackups(store, { clusterId: newer.clusterId });
  expect(backups).toHaveLength(3);
  const { nextSteps } = await findGoodBackup(store, { clusterId: newer.clusterId, prefix: 'vault' });
  expect(nextSteps?.join()).toMatch(/restored copy/);
  expect(nextSteps?.join()).toContain(newer.snapshot);

  // An earlier release recorded no members, and its leader may have been another one.
  const legacy = formatManifest({ ...older, members: undefined, leader: 'http://former-leader:8200' });
  store.files.set(`${older.snapshot}.json`, legacy);
  const nowMs = Math.max(...backups.map(({ takenAt }) => Date.parse(takenAt)));
  expect(await pruneBackups(store, { last: 1 }, { nowMs })).toEqual([
    `${older.snapshot}.json`,
    older.snapshot,
  ]);
});
