import { createHash } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { VaultError } from '../../../../src/core/errors.ts';
import {
  type BackupManifest,
  backupName,
  formatManifest,
} from '../../../../src/lifecycle/backups/backup-manifest.ts';
import { findGoodBackup, pruneBackups } from '../../../../src/lifecycle/index.ts';
import { writeSnapshot } from '../../../../src/raft/archive/index.ts';
import { MemoryStore } from '../memory-store.ts';

interface Backup {
  /** The hosts of the raft members. */
  readonly hosts: readonly string[];
  readonly leader: string;
  /** Written by a release that recorded no members. */
  readonly legacy?: boolean;
  readonly term?: number;
}

const nowMs = Date.UTC(2026, 5, 1);
const old: Backup = { hosts: ['10.0.0.1', '10.0.0.2'], leader: 'https://vault-1', legacy: true };
const failedOver: Backup = { hosts: old.hosts, leader: 'https://vault-2' };
const copy: Backup = { hosts: ['10.9.0.1'], leader: 'https://sandbox' };

/** Returns a store with one backup a day from January 30, and the names of the snapshots. */
async function storeOf(...backups: readonly Backup[]): Promise<[MemoryStore, ...string[]]> {
  const store = new MemoryStore();
  const names: string[] = [];
  for (const [day, { hosts, leader, legacy, term = 5 }] of backups.entries()) {
    const ms = Date.UTC(2026, 0, 30 + day);
    const position = { index: 100 + day, term };
    const servers = hosts.map(host => ({ id: 'n', address: `${host}:8201`, suffrage: 'voter' as const }));
    const stream = writeSnapshot({
      flavor: 'vault-1.21',
      meta: { ...position, configurationIndex: 1, servers },
      entries: [{ key: 'core/keyring', value: new Uint8Array(10) }],
      unsealKey: new Uint8Array(32),
      modifiedAtMs: ms,
    });
    const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
    const manifest: BackupManifest = {
      format: 1,
      snapshot: backupName('vault', ms, new Set()),
      takenAt: new Date(ms).toISOString(),
      bytes: bytes.length,
      sha256: createHash('sha256').update(bytes).digest('hex'),
      ...position,
      version: '1.21.4',
      clusterId: 'prod',
      leader,
      ...(!legacy && { members: servers.map(({ id, address }) => `${id}@${address}`) }),
    };
    store.files.set(manifest.snapshot, bytes).set(`${manifest.snapshot}.json`, formatManifest(manifest));
    names.push(manifest.snapshot);
  }
  return [store, ...names];
}

function snapshotsIn(store: MemoryStore): string[] {
  return [...store.files.keys()].filter(name => name.endsWith('.snap'));
}

function failReading(store: MemoryStore, snapshot: string | undefined, error: Error): void {
  const read = store.read.bind(store);
  store.read = name => {
    if (name === snapshot) throw error;
    return read(name);
  };
}

it.each<[string, Backup[]]>([
  ['that coincides with an upgrade of the manifest format', [old, old, failedOver, failedOver]],
  ['with alternating old and new manifest formats', [old, failedOver, old, old, failedOver]],
  ['that coincides with a downgrade of the manifest format', [failedOver, old]],
])("pruneBackups treats backups before and after a failover %s as one cluster's", async (_, backups) => {
  const [store, ...names] = await storeOf(...backups);
  expect((await findGoodBackup(store)).nextSteps).toBeUndefined();
  await pruneBackups(store, { last: 1 }, { nowMs });
  expect([...store.files.keys()]).toEqual([names.at(-1), `${names.at(-1)}.json`]);
});

it.each([copy.leader, old.leader])(
  "pruneBackups keeps a cluster's last backup, whose manifest lists no raft members, if a clone at %s has newer ones",
  async leader => {
    const [store, , original, , ofCopy] = await storeOf(old, old, { ...copy, leader }, { ...copy, leader });
    await pruneBackups(store, { last: 1 }, { nowMs });
    expect(snapshotsIn(store)).toEqual([original, ofCopy]);
    expect((await findGoodBackup(store)).nextSteps?.join()).toContain(original);
  },
);

it('pruneBackups expires an old-format backup from before a node replacement, even after the backups taken during the replacement are pruned', async () => {
  const before = { ...old, hosts: ['10.0.0.7'] };
  const between = { ...old, hosts: ['10.0.0.7', '10.0.0.1'] };
  const [store, ...names] = await storeOf(before, before, between, ...Array<Backup>(8).fill(failedOver));
  await pruneBackups(store, { monthly: 2 }, { nowMs });
  expect(snapshotsIn(store)).toEqual([names[1], names.at(-1)]);
  await pruneBackups(store, { monthly: 1 }, { nowMs });
  expect(snapshotsIn(store)).toEqual([names.at(-1)]);
});

it('pruneBackups expires a damaged backup without a member list if an intact one has the same leader address', async () => {
  const [store, , last = '', newest] = await storeOf(old, old, failedOver);
  store.files.set(last, new Uint8Array(2000));
  expect((await findGoodBackup(store)).nextSteps).toBeUndefined();
  await pruneBackups(store, { last: 1 }, { nowMs });
  expect(snapshotsIn(store)).toEqual([newest]);
});

it('findGoodBackup names a mistyped prefix, and lists the prefixes in the store', async () => {
  const [store] = await storeOf(old);
  await expect(findGoodBackup(store, { prefix: 'valut' })).rejects.toThrow(
    'with the prefix "valut"; it has "vault"',
  );
});

it('pruneBackups deletes an old-format manifest whose snapshot an interrupted prune has already deleted', async () => {
  const [store, deleted = ''] = await storeOf(old, failedOver);
  store.files.delete(deleted);
  expect(await pruneBackups(store, { last: 1 }, { nowMs })).toEqual([`${deleted}.json`]);
});

it('pruneBackups keeps an old-format backup with a higher raft term than later backups, since a clone may have taken it', async () => {
  const [store, ofCopy, , newest] = await storeOf({ ...old, term: 9 }, old, failedOver);
  await pruneBackups(store, { last: 1 }, { nowMs });
  expect(snapshotsIn(store)).toEqual([ofCopy, newest]);
});

it("pruneBackups deletes an expired manifest without a snapshot even if the store also has a clone's backups", async () => {
  const [store, deleted = ''] = await storeOf(failedOver, failedOver, copy);
  store.files.delete(deleted);
  expect(await pruneBackups(store, { last: 1 }, { nowMs })).toEqual([`${deleted}.json`]);
});

it('pruneBackups reads only the start of a snapshot to find the raft members that its manifest lacks, even in one-byte chunks', async () => {
  const [store, last = ''] = await storeOf(old, failedOver);
  const bytes = store.files.get(last) as Uint8Array;
  const read = store.read.bind(store);
  let served = 0;
  store.read = async function* (name) {
    if (name !== last) return yield* read(name);
    while (served < bytes.length) yield bytes.subarray(served, ++served);
  };
  expect(await pruneBackups(store, { last: 1 }, { nowMs })).toContain(last);
  expect(served).toBeLessThan(bytes.length);
});

it('findGoodBackup returns an old-format manifest as stored, without adding the raft members from its snapshot', async () => {
  const [store, , , last = '', newest = ''] = await storeOf(old, old, old, failedOver);
  const stored: unknown = JSON.parse(new TextDecoder().decode(store.files.get(`${last}.json`)));
  store.files.set(newest, new Uint8Array(1));
  const { manifest, nextSteps } = await findGoodBackup(store);
  expect(manifest).toStrictEqual(stored);
  expect(nextSteps).toEqual([expect.stringContaining('is not the newest snapshot')]);
});

it.each<[string, (store: MemoryStore, name: string, other: string) => unknown]>([
  ['cannot be read', (store, name) => failReading(store, name, new Error('archived'))],
  ['is damaged', (store, name) => store.files.set(name, new Uint8Array(2000))],
  [
    'has the content of another backup',
    (store, name, other) => store.files.set(name, store.files.get(other) as Uint8Array),
  ],
])('pruneBackups keeps a backup that lists no raft members if its snapshot %s', async (_, damage) => {
  const [store, last = '', newest = ''] = await storeOf(old, failedOver);
  damage(store, last, newest);
  expect(await pruneBackups(store, { last: 1 }, { nowMs })).toEqual([]);
});

it('pruneBackups keeps a backup that lists no raft members if its snapshot and manifest differ in raft term', async () => {
  const [store, last = ''] = await storeOf(old, failedOver);
  const [other] = await storeOf({ ...old, term: 4 });
  store.files.set(last, other.files.get(last) as Uint8Array);
  expect(await pruneBackups(store, { last: 1 }, { nowMs })).toEqual([]);
});

it('pruneBackups and findGoodBackup throw if the store is unreachable while they read raft members from a snapshot', async () => {
  const [store, last] = await storeOf(old, { ...copy, leader: old.leader });
  const outage = new VaultError('NETWORK', 'the store is unreachable');
  failReading(store, last, outage);
  await expect(pruneBackups(store, { last: 1 }, { nowMs })).rejects.toBe(outage);
  await expect(findGoodBackup(store)).rejects.toBe(outage);
});

it.each<[string, Backup[], number]>([
  ['if all manifests have the old format', [old, old, { ...copy, legacy: true }], 1],
  ['if both have the same leader address', [old, old, { ...copy, leader: old.leader, legacy: true }], 1],
  ['after an SDK downgrade', [failedOver, failedOver, old, { ...copy, legacy: true }], 2],
  ['if the clone also has a new-format backup', [{ ...old, term: 9 }, copy, { ...copy, legacy: true }], 0],
])(
  "pruneBackups keeps a cluster's last backup despite a clone's later old-format backup, %s",
  async (_, backups, newest) => {
    const [store, ...names] = await storeOf(...backups);
    await pruneBackups(store, { last: 1 }, { nowMs });
    expect(snapshotsIn(store)).toEqual([names[newest], names.at(-1)]);
  },
);

it('findGoodBackup warns that a cluster and its clone share the store, even if both have one address and old-format manifests', async () => {
  const [store, original] = await storeOf(old, { ...copy, leader: old.leader, legacy: true });
  expect((await findGoodBackup(store)).nextSteps?.join()).toContain(original);
});

it('pruneBackups does not read the raft members from an old-format backup over eight days older than the newest', async () => {
  const [store, ...names] = await storeOf(old, old, ...Array<Backup>(8).fill(failedOver));
  const read = vi.spyOn(store, 'read');
  await pruneBackups(store, { last: 1 }, { nowMs });
  expect(read.mock.calls.flat().filter(name => name.endsWith('.snap'))).toEqual([names[1], names.at(-1)]);
});

it('pruneBackups keeps the monthly old-format backups of both a cluster and its clone, even if they are over eight days older than the newest', async () => {
  const upgraded = Array.from({ length: 10 }, (_, day) => (day % 2 ? copy : { ...old, legacy: false }));
  const [store, ...names] = await storeOf(old, { ...copy, legacy: true }, ...upgraded);
  await pruneBackups(store, { monthly: 2 }, { nowMs });
  // The clone's previous backup shows that both wrote side by side.
  expect(snapshotsIn(store)).toEqual([...names.slice(0, 2), ...names.slice(-3)]);
});

it('pruneBackups keeps an unreadable old-format backup although a clone with the same address has a newer one', async () => {
  const [store, original] = await storeOf(old, { ...copy, leader: old.leader });
  failReading(store, original, new Error('archived'));
  expect(await pruneBackups(store, { last: 1 }, { nowMs })).toEqual([]);
});
