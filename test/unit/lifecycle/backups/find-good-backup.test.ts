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
])(
  'findGoodBackup reports a newer backup in nextSteps, but not an older one, if %s',
  async (problem, damage) => {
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
  },
);

it('findGoodBackup skips a backup dated in the future, and reports it in nextSteps', async () => {
  const { store, older, newer } = await twoBackups('vault', 100 * 365 * 86_400_000);
  expect(await findGoodBackup(store)).toMatchObject({
    manifest: older,
    nextSteps: [expect.stringContaining(`${newer.snapshot}: it is dated in the future`)],
  });
});

it('findGoodBackup lists a newer pre-upgrade backup in passedOver', async () => {
  const { store } = await twoBackups();
  for (const year of [2025, 2027]) store.files.set(`before-2.7.2.vault-${year}0101T000000Z.snap`, archive);
  expect((await findGoodBackup(store)).passedOver).toEqual([
    { snapshot: 'before-2.7.2.vault-20270101T000000Z.snap', problem: 'an upgrade keeps it for a rollback' },
  ]);
});

it('findGoodBackup names the snapshot in its error if every manifest is damaged', async () => {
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
])(
  'findGoodBackup rethrows the error for %s, and does not fall back to an older backup',
  async (_, error) => {
    for (const ending of ['', '.json']) {
      const { store, newer } = await twoBackups();
      failReads(store, name => name === newer.snapshot + ending, error);
      await expect(findGoodBackup(store)).rejects.toBe(error);
    }
  },
);

it('findGoodBackup rethrows the read error if no snapshot can be read', async () => {
  const { store } = await twoBackups();
  const error = new Error('the store is down');
  failReads(store, name => name.endsWith('.snap'), error);
  await expect(findGoodBackup(store)).rejects.toBe(error);
});

it('findGoodBackup advises passing a prefix if one cluster ID has backups under two', async () => {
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
