import { createHash } from 'node:crypto';
import { readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import {
  type BackupManifest,
  backupName,
  formatManifest,
} from '../../../../src/lifecycle/backups/backup-manifest.ts';
import { type BackupStore, pruneBackups } from '../../../../src/lifecycle/index.ts';
import { backupBucket } from '../../../../src/node/bucket/backup-bucket.ts';
import { BucketClient } from '../../../../src/node/bucket/bucket-client.ts';
import type { BackupBucketOptions } from '../../../../src/node/bucket/bucket-options.ts';
import { entriesOf, listPages } from '../../../../src/node/bucket/list-pages.ts';
import { abortUpload } from '../../../../src/node/bucket/multipart-upload.ts';
import { textOf } from '../../../../src/node/bucket/xml.ts';
import { backupFolder } from '../../../../src/node/files/backup-folder.ts';
import { type SnapshotMeta, verifySnapshot } from '../../../../src/raft/archive/index.ts';
import { archive } from '../../lifecycle/scripted-cluster.ts';
import { put } from './tools.ts';

type Place = string | BackupBucketOptions;
type Abort = () => Promise<void>;

/** `VAULT_LIFECYCLE_STORES` fills more stores. */
const numRuns = Number(process.env['VAULT_LIFECYCLE_STORES'] ?? 20);
const startMs = Date.UTC(2026, 0, 1);
const stepMs = 9 * 3_600_000;
const sha256 = createHash('sha256').update(archive).digest('hex');
const meta = (await verifySnapshot(archive)).meta as SnapshotMeta;

/** Its backups before `upgradedAt` have no members in their manifests, and came from another leader. */
const upgraded = {
  clusterId: 'prod',
  prefix: 'upgraded',
  members: meta.servers.map(({ id, address }) => `${id}@${address}`),
  index: meta.index,
  term: meta.term,
} as const;
const formerLeader = 'http://127.0.0.1:8300';

const sources = [
  { clusterId: 'prod', prefix: 'vault', members: ['a@prod:8201'] },
  // A restored copy with the same prefix, and one with its own.
  { clusterId: 'prod', prefix: 'vault', members: ['a@sandbox:8201'] },
  { clusterId: 'prod', prefix: 'vault-staging', members: ['a@prod:8201'] },
  { clusterId: 'other', prefix: 'vault', members: ['a@prod:8201'] },
  // An earlier release recorded no members.
  { clusterId: 'prod', prefix: 'old' },
  upgraded,
  // A restored copy of it, which is reached at the address of the former leader.
  { ...upgraded, members: ['a@sandbox:8201'], leader: formerLeader },
] as const;

const entry = fc.record({
  source: fc.constantFrom(sources[0], sources[0], upgraded, upgraded, ...sources),
  kind: fc.oneof(
    { weight: 3, arbitrary: fc.constant('good') },
    { weight: 1, arbitrary: fc.constant('damaged snapshot') },
    {
      weight: 2,
      arbitrary: fc.constantFrom(
        'damaged manifest',
        'foreign manifest',
        'no manifest',
        'foreign name',
        'foreign upload',
        'killed upload',
      ),
    },
  ),
});
type Entry = typeof entry extends fc.Arbitrary<infer Value> ? Value : never;

const scenario = fc.record({
  entries: fc.array(entry, { minLength: 6, maxLength: 18, size: 'max' }),
  keep: fc.constantFrom({ last: 1 }, { last: 1 }, { last: 2 }, { daily: 2 }, undefined),
  scope: fc.record({ clusterId: fc.constant('prod'), prefix: fc.constant('vault') }, { requiredKeys: [] }),
  killedAtDelete: fc.nat(3),
  upgradedAt: fc.integer({ min: 2, max: 10 }),
});

/** Fills stores with any mix of files, and prunes each three times: as a dry run, killed halfway, and to the end. */
export async function checkPruning(emptyPlace: () => Promise<Place>): Promise<void> {
  let removedInAll = 0;
  const aborts: Abort[] = [];
  const property = fc.property(scenario, async drawn => {
    const { entries, keep, scope, killedAtDelete, upgradedAt } = drawn;
    const place = await emptyPlace();
    const store = typeof place === 'string' ? backupFolder(place) : backupBucket(place);
    const files = entries.map((one, at) => ({
      ...one,
      at,
      legacy: one.source === upgraded && at < upgradedAt,
      name: backupName(one.source.prefix, startMs + at * stepMs, new Set()),
    }));
    // Unfinished writes come last, because each put of the store removes those of killed runs.
    for (const file of files) await addComplete(store, file);
    for (const file of files) await addUnfinished(place, file, aborts);
    const before = await namesIn(place);
    const options = { ...scope, nowMs: Date.now(), unfinishedMs: 0 };

    const planned = await pruneBackups(store, keep, { ...options, planOnly: true });
    expect(await namesIn(place)).toEqual(before);
    let deletes = 0;
    const killed = new Error('killed');
    const dying: BackupStore = {
      ...store,
      delete: name => (deletes++ === killedAtDelete ? Promise.reject(killed) : store.delete(name)),
    };
    await pruneBackups(dying, keep, options).catch(error => expect(error).toBe(killed));
    await pruneBackups(store, keep, options);

    const after = await namesIn(place);
    const removed = before.filter(name => !after.includes(name));
    const leftovers = files
      .filter(({ kind }) => kind === 'killed upload')
      .flatMap(({ name }) => killedNames(place, name));
    expect(removed).toEqual([...planned, ...leftovers].sort());

    const deletable: string[] = [];
    for (const source of sources) {
      const selected = Object.entries(scope).every(
        ([key, value]) => source[key as keyof typeof scope] === value,
      );
      if (!selected || keep === undefined) continue;
      const series = files.filter(
        file =>
          file.source.clusterId === source.clusterId &&
          file.source.prefix === source.prefix &&
          ['good', 'damaged snapshot'].includes(file.kind),
      );
      const own = series.filter(file => file.source === source);
      // The last backup before a copy's newest shows that both wrote side by side.
      const newestOfCopy = series.findLast(file => file.source !== source);
      const evidence = newestOfCopy && own.findLast(({ at }) => at < newestOfCopy.at);
      const newestGood = own.findLast(({ kind }) => kind === 'good');
      deletable.push(
        ...own.filter(file => file !== newestGood).flatMap(({ name }) => [name, `${name}.json`]),
      );
      const left = own.filter(file => file !== newestGood && file !== evidence && after.includes(file.name));
      // The last old backup may stay as the link to an older one that a rule keeps.
      const links = source === upgraded && keep.daily !== undefined ? 1 : 0;
      expect(left.length).toBeLessThanOrEqual((keep.last ?? keep.daily) + links);
      if (keep.last === 1 && newestGood === own.at(-1)) expect(left).toEqual([]);
    }
    expect(planned.filter(name => !deletable.includes(name))).toEqual([]);
    removedInAll += planned.length;
  });
  // MinIO lists the uploads of all its buckets together, so none may stay for the next run.
  const abortAll = async (): Promise<void> => {
    for (const abort of aborts.splice(0)) await abort();
  };
  await fc.assert(property, { numRuns, plugins: [fc.afterEach(abortAll)] });
  expect(removedInAll).toBeGreaterThan(0);
}

async function addComplete(
  store: BackupStore,
  { source, kind, name, at, legacy }: Entry & { name: string; at: number; legacy: boolean },
): Promise<void> {
  if (kind === 'foreign upload' || kind === 'killed upload') return;
  if (kind === 'foreign name') return void (await put(store, `${name}.gz`, archive));
  await put(store, name, kind === 'damaged snapshot' ? archive.subarray(0, -500) : archive);
  if (kind === 'no manifest') return;
  const { prefix: _, ...identity } = source;
  const manifest: BackupManifest = {
    format: 1,
    snapshot: name,
    takenAt: new Date(startMs + at * stepMs).toISOString(),
    bytes: archive.length,
    sha256,
    index: at,
    term: 3,
    version: '2.7.2',
    leader: 'http://127.0.0.1:8200',
    ...identity,
    ...(legacy && { members: undefined, leader: formerLeader }),
  };
  const bytes =
    kind === 'foreign manifest' ? Buffer.from(JSON.stringify({ snapshot: name })) : formatManifest(manifest);
  await put(store, `${name}.json`, kind === 'damaged manifest' ? bytes.subarray(0, 200) : bytes);
}

async function addUnfinished(
  place: Place,
  { kind, name }: Entry & { name: string },
  aborts: Abort[],
): Promise<void> {
  const foreign = typeof place === 'string' ? `.${name}.2026-01-01.partial` : name;
  const names =
    kind === 'killed upload' ? killedNames(place, name) : kind === 'foreign upload' ? [foreign] : [];
  for (const one of names) {
    if (typeof place !== 'string') {
      const client = new BucketClient(place);
      const { xml } = await client.send({
        method: 'POST',
        name: one,
        query: { uploads: '' },
        permission: 's3:*',
      });
      aborts.push(() => abortUpload(client, { name: one, uploadId: textOf(xml, 'UploadId') as string }));
    } else {
      writeFileSync(join(place, one), 'half');
      utimesSync(join(place, one), 0, 0);
    }
  }
}

/** The leftovers of a run on another machine: a hidden file, or an upload and its marker. */
function killedNames(place: Place, name: string): string[] {
  const partial = `.${name}.aaaaaaaa-1-1-bbbbbbbb.partial`;
  return typeof place === 'string' ? [partial] : [partial, name];
}

/** Lists the folder or bucket directly, because the store hides some names. */
async function namesIn(place: Place): Promise<string[]> {
  if (typeof place === 'string') return readdirSync(place).sort();
  const client = new BucketClient(place);
  const objects = await listPages(client, 'objects', { query: { prefix: client.address.prefix } });
  const uploads = await listPages(client, 'uploads');
  const entries = [...entriesOf(client, objects, 'Contents'), ...entriesOf(client, uploads, 'Upload')];
  return entries.map(({ name }) => name).sort();
}
