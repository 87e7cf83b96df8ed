import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import {
  type BackupManifest,
  backupName,
  formatManifest,
} from '../../../../src/lifecycle/backups/backup-manifest.ts';
import { findGoodBackup } from '../../../../src/lifecycle/backups/find-good-backup.ts';
import { takeBackup } from '../../../../src/lifecycle/backups/take-backup.ts';
import { failure } from '../../../support/failure.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { fixture } from '../../raft/archive/archives.ts';
import { MemoryStore } from '../memory-store.ts';
import { archive, ScriptedCluster } from '../scripted-cluster.ts';

it('findGoodBackup requires clusterId if the newest backup is of an empty cluster that replaced a lost one', async () => {
  const clock = new VirtualClock(0);
  const connect = (seed: number): VaultClient => {
    const fake = createFakeVault({ seed, storage: 'raft' });
    return new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root, clock });
  };
  const store = new MemoryStore();
  const used = connect(1);
  await used.sys.policies.write('app', 'path "app" { capabilities = ["read"] }');
  const lost = await takeBackup(used, store);
  await clock.advance(1000);
  const empty = await takeBackup(connect(2), store);

  const error = await failure(findGoodBackup(store));
  expect(error.message).toMatch(new RegExp(`^clusterId: .*${empty.clusterId}.*${lost.clusterId}`));
  for (const manifest of [lost, empty])
    expect(await findGoodBackup(store, { clusterId: manifest.clusterId })).toEqual({
      manifest,
      passedOver: [],
    });
});

const taken = await takeBackup(new ScriptedCluster('leader').client(), new MemoryStore());

type Facts = Partial<BackupManifest> & { readonly day: number };

/** Returns a store with an intact backup for each day of January 2026 that is given. */
function storeOf(...all: readonly Facts[]): MemoryStore {
  const store = new MemoryStore();
  for (const { day, ...facts } of all) {
    const time = new Date(Date.UTC(2026, 0, day));
    const snapshot = backupName('vault', time.getTime(), new Set(store.files.keys()));
    const manifest = { ...taken, snapshot, takenAt: time.toISOString(), ...facts };
    store.files.set(snapshot, archive).set(`${snapshot}.json`, formatManifest(manifest));
  }
  return store;
}

const lost: Facts = { day: 1, clusterId: 'lost', index: 100, bytes: 5000 };
const larger: Facts = { day: 9, clusterId: 'new', index: 101, bytes: 5001 };

it.each<[string, readonly Facts[]]>([
  ['has no higher raft index than the other', [lost, { ...larger, index: 100 }]],
  ['has no larger snapshot than the other', [lost, { ...larger, bytes: 5000 }]],
  [
    'began its backups at the same time as the other, and is smaller',
    [lost, { ...larger, day: 1 }, { ...larger, bytes: 1 }],
  ],
  ['is larger than only one of two others', [lost, { ...lost, clusterId: 'big', bytes: 9000 }, larger]],
])(
  'findGoodBackup requires clusterId if, of the clusters in the store, the one with the newest backup %s',
  async (_, all) => {
    expect((await failure(findGoodBackup(storeOf(...all)))).message).toMatch(/^clusterId: is needed/);
  },
);

it('findGoodBackup requires clusterId also if the newest of two clusters in the store has more data', async () => {
  expect(await failure(findGoodBackup(storeOf(lost, larger)))).toMatchObject({ where: 'clusterId' });
});

it('findGoodBackup requires clusterId if the newest backup is damaged and the next is of another, possibly empty cluster', async () => {
  const damaged = { ...lost, day: 10, sha256: '00'.repeat(32) };
  const error = await failure(findGoodBackup(storeOf(lost, { ...larger, bytes: 1 }, damaged)));
  expect(error.message).toMatch(/cluster lost .*cluster new /);
});

it('findGoodBackup needs no clusterId for a store with two clusters if unsealKey decrypts the newest backup', async () => {
  const { unsealKey } = fixture('openbao-2.7');
  const found = await findGoodBackup(storeOf(lost, { ...larger, bytes: 1 }), { unsealKey });
  expect([found.manifest.clusterId, found.nextSteps]).toEqual(['new', undefined]);
});

it('findGoodBackup returns the newest backup even if its manifest has no cluster ID', async () => {
  const { manifest } = await findGoodBackup(storeOf(lost, { day: 2, clusterId: undefined }));
  expect(manifest.snapshot).toBe('vault-20260102T000000Z.snap');
});

it("findGoodBackup names a cluster's last backup in nextSteps if the cluster stopped taking backups and its clone continued", async () => {
  const on = (member: string, ...days: number[]): Facts[] => days.map(day => ({ day, members: [member] }));
  const { nextSteps } = await findGoodBackup(storeOf(...on('original', 1, 3, 4), ...on('copy', 2, 19, 20)));
  expect(nextSteps).toEqual([expect.stringContaining('would write it: vault-20260104T000000Z.snap')]);
});
