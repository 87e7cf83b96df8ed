import { expect, it, vi } from 'vitest';
import { formatManifest } from '../../../../src/lifecycle/backups/backup-manifest.ts';
import { listBackups, pruneBackups, takeBackup } from '../../../../src/lifecycle/index.ts';
import { failure } from '../../../support/failure.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { MemoryStore } from '../memory-store.ts';
import { archive, ScriptedCluster } from '../scripted-cluster.ts';

const nowMs = Date.UTC(2026, 5, 1);

/** Returns the names of three backups, the oldest first. */
async function threeBackups(): Promise<[MemoryStore, string, string, string]> {
  const store = new MemoryStore();
  const clock = new VirtualClock();
  const take = async (): Promise<string> => {
    await clock.advance(60_000);
    return (await takeBackup(new ScriptedCluster('leader').client({ clock }), store)).snapshot;
  };
  return [store, await take(), await take(), await take()];
}

it('pruneBackups keeps the newest intact backup when a newer one is damaged', async () => {
  const [store, oldest, , newest] = await threeBackups();
  store.files.set(newest, archive.subarray(0, 500));
  expect(await pruneBackups(store, { last: 1 }, { nowMs })).toEqual([`${oldest}.json`, oldest]);
});

it('pruneBackups throws and deletes nothing when the newest snapshot cannot be read', async () => {
  const [store, , , newest] = await threeBackups();
  const { read } = store;
  store.read = name => read.call(store, name === newest ? 'it' : name);
  await expect(pruneBackups(store, { last: 1 }, { nowMs })).rejects.toThrow('it is not there');
  expect(store.files.size).toBe(6);
});

it('pruneBackups deletes a manifest without a snapshot only if the retention rules expire that backup', async () => {
  const [store, oldest, , newest] = await threeBackups();
  for (const name of [oldest, newest]) store.files.delete(name);
  expect(await pruneBackups(store, undefined, { nowMs })).toEqual([]);
  expect(await pruneBackups(store, { last: 1 }, { nowMs, prefix: 'other' })).toEqual([]);
  expect(await pruneBackups(store, { last: 1 }, { nowMs })).toEqual([`${oldest}.json`]);
});

it('a dry run of pruneBackups returns the files that a real run deletes, and both report unknown files', async () => {
  const [store] = await threeBackups();
  const unknown = ['notes.txt', 'vault-20200101T000000Z.snap'];
  for (const name of unknown) store.files.set(name, archive);
  const sweep = vi.fn(async () => []);
  Object.assign(store, { sweep });
  const onLeftAlone = vi.fn();
  const options = { nowMs, onLeftAlone };
  const planned = await pruneBackups(store, { last: 1 }, { ...options, planOnly: true });
  expect([planned.length, store.files.size, sweep.mock.calls.length]).toEqual([4, 8, 0]);
  expect(await pruneBackups(store, { last: 1 }, options)).toEqual(planned);
  expect(onLeftAlone.mock.calls).toEqual([[unknown], [unknown]]);
});

it.each([{ dryRun: true }, { planOnly: 'false' }, { prefix: 'Vault' }])(
  'pruneBackups rejects the invalid options %j and deletes nothing',
  async bad => {
    const [store] = await threeBackups();
    const error = await failure(pruneBackups(store, { last: 1 }, { nowMs, ...(bad as object) }));
    expect([error.code, store.files.size]).toEqual(['INVALID_INPUT', 6]);
  },
);

it.each([{ last: 1, planOnly: true }, { last: 0 }])(
  'pruneBackups rejects the retention rules %j before it lists the store',
  async bad => {
    const store = new MemoryStore();
    const list = vi.spyOn(store, 'list');
    const { code, message } = await failure(pruneBackups(store, bad, { nowMs }));
    expect([code, list.mock.calls]).toEqual(['INVALID_INPUT', []]);
    expect(message).toMatch(/^keep.planOnly: |must keep something/);
  },
);

it.each([{ prefix: 'other' }, { clusterId: 'other' }])(
  'pruneBackups with the filter %j deletes no backup outside that filter',
  async selection => {
    const [store] = await threeBackups();
    expect(await pruneBackups(store, { last: 1 }, { nowMs, ...selection })).toEqual([]);
  },
);

it.each(['', '.json'])(
  'pruneBackups keeps both snapshot and manifest if the .snap%s file has a retention lock',
  async suffix => {
    const [store, oldest, middle] = await threeBackups();
    Object.assign(store, { isRetained: async (name: string) => name === oldest + suffix });
    expect(await pruneBackups(store, { last: 1 }, { nowMs })).toEqual([`${middle}.json`, middle]);
    expect(store.files.size).toBe(4);
  },
);

it('pruneBackups deletes the oldest backup first, so that a failure leaves the newer ones', async () => {
  const [store, oldest, middle] = await threeBackups();
  const deleted = vi.spyOn(store, 'delete');
  await pruneBackups(store, { last: 1 }, { nowMs });
  expect(deleted.mock.calls.flat()).toEqual([oldest, `${oldest}.json`, middle, `${middle}.json`]);
});

it('pruneBackups deletes partial files only after a day, and does not call onLeftAlone if the store has no unknown file', async () => {
  const [store] = await threeBackups();
  const [sweep, onLeftAlone] = [vi.fn(async () => ['killed.partial']), vi.fn()];
  Object.assign(store, { sweep });
  expect(await pruneBackups(store, undefined, { nowMs, onLeftAlone })).toEqual(['killed.partial']);
  expect([sweep.mock.calls, onLeftAlone.mock.calls]).toEqual([[[86_400_000]], []]);
});

it('pruneBackups keeps the backup with the highest raft index even if clock skew dates another one later', async () => {
  const [store, , middle, last] = await threeBackups();
  const manifestOf = (name: string) => JSON.parse(new TextDecoder().decode(store.files.get(`${name}.json`)));
  const { takenAt, index } = manifestOf(last);
  const ahead = { ...manifestOf(middle), index: index + 1, takenAt: new Date(Date.parse(takenAt) - 30_000) };
  store.files.set(`${middle}.json`, new TextEncoder().encode(JSON.stringify(ahead)));
  await pruneBackups(store, { last: 1 }, { nowMs });
  expect([store.files.has(middle), store.files.size]).toEqual([true, 4]);
});

it.each([
  ['of another cluster', { clusterId: 'other', snapshot: 'vault-20250101T000000Z.snap' }],
  ['with another prefix', { snapshot: 'staging-20250101T000000Z.snap' }],
])('pruneBackups keeps the manifest of a missing snapshot %s', async (_, changes) => {
  const [store] = await threeBackups();
  for (const manifest of (await listBackups(store)).backups.slice(0, 1)) {
    const orphan = { ...manifest, takenAt: '2025-01-01T00:00:00.000Z', ...changes };
    store.files.set(`${orphan.snapshot}.json`, formatManifest(orphan));
  }
  expect(await pruneBackups(store, { last: 3 }, { nowMs })).toEqual([]);
  expect(store.files.size).toBe(7);
});

it('pruneBackups reads no snapshot if no backup has expired', async () => {
  const [store] = await threeBackups();
  const read = vi.spyOn(store, 'read');
  await pruneBackups(store, { last: 3 }, { nowMs });
  expect(read.mock.calls.flat().filter(name => name.endsWith('.snap'))).toEqual([]);
});

it('pruneBackups keeps a manifest without a snapshot if it is dated in the future', async () => {
  const [store] = await threeBackups();
  const future: string[] = [];
  for (const days of [1, 2]) {
    const clock = new VirtualClock(nowMs + days * 86_400_000);
    const { snapshot } = await takeBackup(new ScriptedCluster('leader').client({ clock }), store);
    store.files.delete(snapshot);
    future.push(`${snapshot}.json`);
  }
  await pruneBackups(store, { last: 1 }, { nowMs });
  expect(future.filter(name => store.files.has(name))).toEqual(future);
});

it.each<[string, unknown, unknown, string]>([
  ['a prefix in place of the options', { last: 1 }, 'vault', 'options'],
  ['true in place of the options', { last: 1 }, true, 'options'],
  ['options that were not awaited', { last: 1 }, Promise.resolve({ planOnly: true }), 'options'],
  ['a misspelt rule beside a valid one', { last: 1, keepLast: 3 }, { nowMs }, 'keep.keepLast'],
  ['a dry run among the rules', { last: 1, dryRun: true }, { nowMs }, 'keep.dryRun'],
  ['a cluster ID under another name', { last: 1 }, { cluster: crypto.randomUUID() }, 'cluster'],
  ['a list of prefixes', { last: 1 }, { prefixes: ['staging'] }, 'prefixes'],
  ['a dry run under another name', { last: 1 }, { dry: true }, 'dry'],
  ['null as the rules', null, { nowMs }, 'keep'],
])('pruneBackups rejects %s and deletes nothing', async (_, keep, options, where) => {
  const [store] = await threeBackups();
  const error = await failure(pruneBackups(store, keep as never, options as never));
  expect([error.code, error.message.split(':')[0], store.files.size]).toEqual(['INVALID_INPUT', where, 6]);
});
