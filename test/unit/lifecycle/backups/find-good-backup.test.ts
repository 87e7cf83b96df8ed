import { expect, it } from 'vitest';
import { InvalidInputError, VaultError } from '../../../../src/core/errors.ts';
import { formatManifest } from '../../../../src/lifecycle/backups/backup-manifest.ts';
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
  ['it cannot be read: EIO', (store, name) => failReads(store, one => one === name, new Error('EIO'))],
  [
    'it cannot be read: EIO after the last chunk',
    (store, name) => {
      const { read } = store;
      store.read = async function* failing(one) {
        yield* read.call(store, one);
        if (one === name) throw new Error('EIO after the last chunk');
      };
    },
  ],
  [
    'it cannot be read: its KMS key was deleted',
    (store, name) =>
      failReads(store, one => one === name, new VaultError('PERMISSION_DENIED', 'its KMS key was deleted')),
  ],
  [
    'its manifest cannot be read',
    (store, name) =>
      failReads(store, one => one === `${name}.json` && store.files.delete(one), new Error('ENOENT')),
  ],
])(
  'findGoodBackup reports an unusable backup only if it is newer than the chosen one: %s',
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

it('findGoodBackup skips a newer snapshot that a server upgrade saved for rollback, and lists it in passedOver', async () => {
  const { store, newer } = await twoBackups();
  for (const year of [2025, 2027]) store.files.set(`before-2.7.2.vault-${year}0101T000000Z.snap`, archive);
  const { manifest, passedOver } = await findGoodBackup(store);
  expect(manifest.snapshot).toBe(newer.snapshot);
  expect(passedOver).toEqual([
    {
      snapshot: 'before-2.7.2.vault-20270101T000000Z.snap',
      problem: expect.stringContaining('before an upgrade'),
    },
  ]);
});

it('findGoodBackup throws SNAPSHOT_INVALID and names the newest snapshot if every manifest is damaged', async () => {
  const { store, older, newer } = await twoBackups();
  for (const { snapshot } of [older, newer]) store.files.set(`${snapshot}.json`, new Uint8Array());
  expect(await failure(findGoodBackup(store))).toMatchObject({
    code: 'SNAPSHOT_INVALID',
    message: expect.stringContaining(`${newer.snapshot}: its manifest is damaged`),
  });
});

it.each([
  ['a 503', new VaultError('SERVER_ERROR', 'down', { retryable: true })],
  ['expired credentials', new VaultError('CREDENTIALS_REJECTED', 'expired')],
  ['a stale network folder', Object.assign(new Error('stale'), { code: 'ESTALE' })],
  ['a failed fetch', new TypeError('fetch failed', { cause: { code: 'ECONNREFUSED' } })],
  ['invalid input', new InvalidInputError('name', 'is wrong')],
])(
  'findGoodBackup rethrows the read error of the store for %s, and does not fall back to an older backup',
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

it('findGoodBackup requires a prefix if one cluster ID has backups under two prefixes', async () => {
  const { store, older, newer } = await twoBackups('staging');
  const find = (prefix?: string): Promise<{ manifest: BackupManifest }> =>
    findGoodBackup(store, { clusterId: older.clusterId, prefix });
  expect(await failure(find())).toMatchObject({ code: 'INVALID_INPUT', where: 'prefix' });
  expect((await find('staging')).manifest).toEqual(newer);
  store.files.set('staging-20270101T000000Z.snap', archive);
  expect(await find('vault')).toEqual({ manifest: older, passedOver: [] });
  expect((await failure(find('Vault'))).code).toBe('INVALID_INPUT');
});

it('findGoodBackup can be aborted, even while the store does not respond', async () => {
  const { store } = await twoBackups();
  const signal = AbortSignal.abort();
  expect((await failure(findGoodBackup(store, { signal }))).code).toBe('ABORTED');
  store.list = () => new Promise(() => {});
  expect((await failure(findGoodBackup(store, { signal }))).code).toBe('ABORTED');
});

it('findGoodBackup with a prefix reports the unusable snapshots of that prefix only', async () => {
  const { store, older, newer } = await twoBackups('staging');
  failReads(store, name => name === `${newer.snapshot}.json`, new Error('EIO'));
  store.files.set('vault-20270101T000000Z.snap', archive);
  expect(await findGoodBackup(store, { prefix: 'vault' })).toEqual({
    manifest: older,
    passedOver: [{ snapshot: 'vault-20270101T000000Z.snap', problem: 'it has no manifest' }],
    nextSteps: [expect.stringContaining('is not the newest snapshot')],
  });
});

it('findGoodBackup lists each unusable snapshot since the chosen backup once in passedOver, newest first', async () => {
  const { store, newer } = await twoBackups();
  const [damaged, sameSecond] = ['vault-20270101T000000Z.snap', 'vault-20260101T000000.000Z.snap'];
  store.files.delete(newer.snapshot);
  store.files.set(`${damaged}.json`, new Uint8Array());
  store.files.set(sameSecond, archive);
  const { passedOver } = await findGoodBackup(store);
  expect(passedOver.map(({ snapshot }) => snapshot)).toEqual([damaged, newer.snapshot, sameSecond]);
});

it('findGoodBackup with a cluster ID does not report the missing snapshot of another cluster', async () => {
  const { store, older, newer } = await twoBackups();
  store.files.delete(newer.snapshot);
  store.files.set(`${newer.snapshot}.json`, formatManifest({ ...newer, clusterId: 'other' }));
  expect((await findGoodBackup(store, { clusterId: older.clusterId })).passedOver).toEqual([]);
});

it('findGoodBackup warns that a cluster and its clone share a prefix, even if a third backup is dated in the future', async () => {
  const { store, older, newer } = await twoBackups();
  const ahead = { ...newer, snapshot: 'vault-21260101T000000Z.snap', takenAt: '2126-01-01T00:00:00.000Z' };
  store.files.set(ahead.snapshot, archive);
  store.files.set(`${ahead.snapshot}.json`, formatManifest({ ...ahead, members: ['other'] }));
  store.files.set(`${newer.snapshot}.json`, formatManifest({ ...newer, members: ['copy'] }));
  expect((await findGoodBackup(store)).nextSteps?.[0]).toMatch(
    new RegExp(`would write it: ${older.snapshot}.*Give each copy its own "prefix"`),
  );
});

it('findGoodBackup names the existing prefixes if the requested one has no backup', async () => {
  const { store } = await twoBackups();
  const messageFor = async (options: object) => (await failure(findGoodBackup(store, options))).message;
  expect(await messageFor({ prefix: 'prod' })).toMatch(/with the prefix "prod"; it has "vault"$/);
  expect(await messageFor({ clusterId: 'other' })).toMatch(/in this store$/);
  store.files.clear();
  expect(await messageFor({ prefix: 'prod' })).toMatch(/in this store$/);
});

it.each([
  [10, /2011\d+T\d+Z.snap: it has no manifest$/],
  [12, /2013\d+T\d+Z.snap: it has no manifest; and 2 more$/],
])('findGoodBackup names at most ten of %i unusable snapshots in its error', async (count, ending) => {
  const store = new MemoryStore();
  for (let at = 1; at <= count; at++) store.files.set(`vault-${2010 + at}0101T000000Z.snap`, archive);
  expect((await failure(findGoodBackup(store))).message).toMatch(ending);
});
