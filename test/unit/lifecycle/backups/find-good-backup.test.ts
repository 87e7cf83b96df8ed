import { expect, it } from 'vitest';
import { InvalidInputError, VaultError } from '../../../../src/core/errors.ts';
import { type BackupManifest, findGoodBackup, takeBackup } from '../../../../src/lifecycle/index.ts';
import { failure } from '../../../support/failure.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { MemoryStore } from '../memory-store.ts';
import { archive, ScriptedCluster } from '../scripted-cluster.ts';

async function twoBackups(prefix = 'vault', apartMs = 60_000) {
  const store = new MemoryStore();
  const clock = new VirtualClock();
  const vault = new ScriptedCluster('leader').client({ clock });
  const older = await takeBackup(vault, store);
  clock.sleepMachine(apartMs);
  const newer = await takeBackup(vault, store, { prefix });
  return { store, older, newer };
}

function failReads(store: MemoryStore, isFailing: (name: string) => boolean, error: unknown): void {
  const { read } = store;
  store.read = name => {
    if (isFailing(name)) throw error;
    return read.call(store, name);
  };
}

it.each<[string, (store: MemoryStore, name: string) => unknown]>([
  ['its manifest is damaged', ({ files }, name) => files.set(`${name}.json`, new Uint8Array())],
  ['it has no manifest', ({ files }, name) => files.delete(`${name}.json`)],
  ['only its manifest exists', ({ files }, name) => files.delete(name)],
  ['it cannot be read', (store, name) => failReads(store, one => one === name, new Error('EIO'))],
  [
    'its manifest cannot be read',
    (store, name) =>
      failReads(store, one => one === `${name}.json` && store.files.delete(one), new Error('ENOENT')),
  ],
])('a newer backup is a next step when %s, and an older one is not', async (problem, damage) => {
  const { store, older, newer } = await twoBackups();
  damage(store, newer.snapshot);
  expect(await findGoodBackup(store, { clusterId: older.clusterId })).toEqual({
    manifest: older,
    passedOver: [{ snapshot: newer.snapshot, problem: expect.stringContaining(problem) }],
    nextSteps: [expect.stringContaining(`${newer.snapshot}: ${problem}`)],
  });
  const other = await twoBackups();
  damage(other.store, older.snapshot);
  expect(await findGoodBackup(other.store)).toEqual({ manifest: newer, passedOver: [] });
});

it('a backup that is dated into the future is a next step', async () => {
  const { store, older, newer } = await twoBackups('vault', 100 * 365 * 86_400_000);
  expect(await findGoodBackup(store)).toMatchObject({
    manifest: older,
    nextSteps: [expect.stringContaining(`${newer.snapshot}: it is dated in the future`)],
  });
});

it('the newer backup of an upgrade is a next step', async () => {
  const { store } = await twoBackups();
  for (const year of [2025, 2027]) store.files.set(`before-2.7.2.vault-${year}0101T000000Z.snap`, archive);
  expect((await findGoodBackup(store)).passedOver).toEqual([
    { snapshot: 'before-2.7.2.vault-20270101T000000Z.snap', problem: 'an upgrade keeps it for a rollback' },
  ]);
});

it('the error names a snapshot whose damaged manifest is the only one', async () => {
  const { store, older, newer } = await twoBackups();
  for (const { snapshot } of [older, newer]) store.files.set(`${snapshot}.json`, new Uint8Array());
  expect(await failure(findGoodBackup(store))).toMatchObject({
    code: 'SNAPSHOT_INVALID',
    message: expect.stringContaining(`${newer.snapshot}: its manifest is damaged`),
  });
});

it.each([
  ['a 503', new VaultError('SERVER_ERROR', 'down', { retryable: true })],
  ['expired keys', new VaultError('CREDENTIALS_REJECTED', 'expired')],
  ['a stale network folder', Object.assign(new Error('stale'), { code: 'ESTALE' })],
  ['a failed fetch', new TypeError('fetch failed', { cause: { code: 'ECONNREFUSED' } })],
  ['invalid input', new InvalidInputError('name', 'is wrong')],
])('%s is thrown, and is no reason to choose an older backup', async (_, error) => {
  for (const ending of ['', '.json']) {
    const { store, newer } = await twoBackups();
    failReads(store, name => name === newer.snapshot + ending, error);
    await expect(findGoodBackup(store)).rejects.toBe(error);
  }
});

it('backups that cannot be read are not called bad', async () => {
  const { store } = await twoBackups();
  const error = new Error('the store is down');
  failReads(store, name => name.endsWith('.snap'), error);
  await expect(findGoodBackup(store)).rejects.toBe(error);
});

it('the same cluster id under two prefixes is a next step, until a prefix is given', async () => {
  const { store, older, newer } = await twoBackups('staging');
  const find = (prefix?: string): Promise<{ manifest: BackupManifest }> =>
    findGoodBackup(store, { clusterId: older.clusterId, prefix });
  expect(await find()).toMatchObject({
    manifest: newer,
    nextSteps: [expect.stringContaining('Pass the "prefix"')],
  });
  store.files.set('staging-20270101T000000Z.snap', archive);
  expect(await find('vault')).toEqual({ manifest: older, passedOver: [] });
  expect((await failure(find('Vault'))).code).toBe('INVALID_INPUT');
});
