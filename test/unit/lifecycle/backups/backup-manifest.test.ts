import { expect, it } from 'vitest';
import { type BackupManifest, parseManifest } from '../../../../src/lifecycle/backups/backup-manifest.ts';
import { chooseBackups } from '../../../../src/lifecycle/backups/backup-retention.ts';
import { listBackups } from '../../../../src/lifecycle/backups/list-backups.ts';
import { MemoryStore } from '../memory-store.ts';

const manifest: BackupManifest = {
  format: 1,
  snapshot: 'vault-20260101T000000Z.snap',
  takenAt: '2026-01-01T00:00:00.000Z',
  bytes: 1,
  sha256: '00'.repeat(32),
  index: 100,
  term: 5,
  version: '2.7.2',
  clusterId: 'one',
  leader: 'http://a:8200',
};

const parse = (changes: object): BackupManifest | undefined =>
  parseManifest(Buffer.from(JSON.stringify({ ...manifest, ...changes })));

it.each([
  ['invalid JSON', 'x'],
  ['null', 'null'],
  ['a list', '[]'],
])('parseManifest returns undefined for %s', (_, text) => {
  expect(parseManifest(Buffer.from(text))).toBeUndefined();
});

it.each<object>([
  { format: 2 },
  { snapshot: '../vault.snap' },
  { snapshot: [manifest.snapshot] },
  { takenAt: 2026 },
  { sha256: '0'.repeat(65) },
  { sha256: [manifest.sha256] },
  { bytes: -1 },
  { index: '100' },
  { term: 1.5 },
  { version: '' },
  { leader: 1 },
  { clusterId: 1 },
  { members: 'a' },
  { members: ['a', 1] },
  { fence: -1 },
])('parseManifest rejects a manifest with %j', changes => {
  expect(parse(changes)).toBeUndefined();
});

it.each<[string, object]>([
  ['no cluster ID', { clusterId: undefined }],
  ['a fence of 0', { fence: 0 }],
  ['a key generation', { mark: { seal: 'shamir', shares: 3, threshold: 2 } }],
])('parseManifest accepts a manifest with %s', (_, changes) => {
  expect(parse(changes)).toEqual({ ...manifest, ...changes });
});

it.each<[string, Partial<BackupManifest>]>([
  ['the higher raft index', { index: 101, snapshot: 'vault-20260101T000000.000Z.snap' }],
  ['the later name', { snapshot: 'vault-20260101T000001Z.snap' }],
])('of two backups with the same time, chooseBackups keeps the one with %s', (_, changes) => {
  const newer = { ...manifest, ...changes };
  expect(chooseBackups([manifest, newer], { last: 1 }).keep).toEqual([newer]);
  expect(chooseBackups([newer, manifest], { last: 1 }).keep).toEqual([newer]);
});

function storeWith(text: string): MemoryStore {
  const store = new MemoryStore();
  store.files.set(manifest.snapshot, new Uint8Array(1));
  store.files.set(`${manifest.snapshot}.json`, Buffer.from(text));
  return store;
}

it.each([
  [65_536, []],
  [65_537, [`${manifest.snapshot}.json`]],
])('listBackups lists a manifest as broken only above 64 KiB: %i bytes', async (bytes, broken) => {
  expect((await listBackups(storeWith(JSON.stringify(manifest).padEnd(bytes)))).broken).toEqual(broken);
});

it('listBackups omits the backups of other clusters than clusterId', async () => {
  const store = storeWith(JSON.stringify(manifest));
  expect((await listBackups(store, { clusterId: 'one' })).backups).toEqual([manifest]);
  expect((await listBackups(store, { clusterId: 'two' })).backups).toEqual([]);
});

it('listBackups lists an unreadable manifest as broken if its snapshot is missing', async () => {
  const store = storeWith('');
  store.files.delete(manifest.snapshot);
  store.read = () => {
    throw new Error('EIO');
  };
  expect((await listBackups(store)).broken).toEqual([`${manifest.snapshot}.json`]);
});
