// Prunes stores of 2,000 and 8,000 hourly backups. The store is in memory, so that the disk is not measured.
import { createHash } from 'node:crypto';
import { backupName, formatManifest } from '../src/lifecycle/backups/backup-manifest.ts';
import { pruneBackups } from '../src/lifecycle/backups/prune-backups.ts';
import { MemoryStore } from '../test/unit/lifecycle/memory-store.ts';
import { archive } from '../test/unit/lifecycle/scripted-cluster.ts';

interface Shape {
  readonly prefix?: (hour: number) => string;
  readonly isMissing?: (hour: number) => boolean;
  readonly members: (hour: number) => readonly string[] | undefined;
}

const shapes: Readonly<Record<string, Shape>> = {
  complete: { members: () => ['a@10.0.0.1:8201'] },
  'half the snapshots missing': { members: () => ['a@10.0.0.1:8201'], isMissing: hour => hour % 2 === 0 },
  'manifests without members': { members: () => undefined },
  'new machines for each backup': { members: hour => [`node${hour}@10.0.0.1:8201`] },
  'a prefix for each backup, half the snapshots missing': {
    members: () => ['a@10.0.0.1:8201'],
    prefix: hour => `run-${hour}`,
    isMissing: hour => hour % 2 === 0,
  },
};
const sha256 = createHash('sha256').update(archive).digest('hex');
const counts = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [2000, 8000];

function storeOf(count: number, { prefix, isMissing, members }: Shape): MemoryStore {
  const store = new MemoryStore();
  for (let hour = 0; hour < count; hour++) {
    const ms = Date.UTC(2020, 0, 1, hour);
    const snapshot = backupName(prefix?.(hour) ?? 'vault', ms, new Set());
    const manifest = formatManifest({
      format: 1,
      snapshot,
      takenAt: new Date(ms).toISOString(),
      bytes: archive.length,
      sha256,
      index: hour,
      term: 3,
      version: '2.7.2',
      clusterId: 'prod',
      leader: 'https://10.0.0.1:8200',
      members: members(hour),
    });
    store.files.set(`${snapshot}.json`, manifest);
    if (!isMissing?.(hour)) store.files.set(snapshot, archive);
  }
  return store;
}

const rows: object[] = [];
for (const [name, shape] of Object.entries(shapes)) {
  for (const manifests of counts) {
    const store = storeOf(manifests, shape);
    const startedMs = performance.now();
    await pruneBackups(store, { last: 4, daily: 7, weekly: 5, monthly: 12 }, { nowMs: Date.now() });
    const ms = Math.round(performance.now() - startedMs);
    rows.push({ store: name, manifests, ms, 'files left': store.files.size });
  }
}
console.table(rows);
