import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import {
  type BackupStore,
  backupSchedule,
  findGoodBackup,
  listBackups,
  pruneBackups,
  rekeyCluster,
  restoreDrill,
  restoreSnapshot,
  takeBackup,
} from '../../../../src/lifecycle/index.ts';
import { backupBucket } from '../../../../src/node/bucket/backup-bucket.ts';
import type { BackupBucketOptions } from '../../../../src/node/bucket/bucket-options.ts';
import { backupFolder } from '../../../../src/node/files/backup-folder.ts';
import { waitUntil } from '../../../servers/wait-until.ts';
import { createFakeCluster } from '../../../support/fakes.ts';
import { checkPruning } from './pruning-property.ts';
import { bytesOf } from './s3-stand-in.ts';
import { begin, finish, holds, keysOf, large, partBytes, put, runningVault, sizes, small } from './tools.ts';

/** The contract of `BackupStore`. `emptyPlace` returns a new folder, or the options for a new bucket. */
export function describeStore(title: string, emptyPlace: () => Promise<string | BackupBucketOptions>): void {
  let place: string | BackupBucketOptions;
  let store: BackupStore;
  const newStore = (): BackupStore => (typeof place === 'string' ? backupFolder(place) : backupBucket(place));
  const unfinished = async (): Promise<string[]> =>
    typeof place === 'string'
      ? readdirSync(place).filter(name => name.startsWith('.'))
      : await keysOf(place, 'uploads');
  const untilBegun = (name: string): Promise<boolean> =>
    waitUntil('the write has begun', async () =>
      (await unfinished()).some(found => typeof place === 'string' || found.endsWith(name)),
    );

  describe(title, () => {
    beforeEach(async () => {
      place = await emptyPlace();
      store = newStore();
    });

    it.each([0, 1, partBytes, 5 * partBytes + 1])(
      'exposes a write of %i bytes only after the commit',
      async length => {
        const bytes = randomBytes(length);
        const writing = await begin(store, 'a.snap', bytes);
        expect(await store.list()).toEqual([]);
        await expect(bytesOf(store.read('a.snap'))).rejects.toThrow(/ENOENT|NoSuchKey/);
        expect(await finish(writing)).toMatch(/a\.snap$/);
        expect(await store.list()).toEqual(['a.snap']);
        expect(await holds(store, 'a.snap', bytes)).toBe(true);
        expect(await unfinished()).toEqual([]);
      },
    );

    it.each(sizes)('keeps nothing of a %s write that is discarded', async (_, bytes) => {
      await (await begin(store, 'a', bytes)).discard(new Error('damaged'));
      expect([await store.list(), await unfinished()]).toEqual([[], []]);
    });

    it.each(sizes)('rejects a %s write if another write of that name finished first', async (_, bytes) => {
      const slower = await begin(store, 'a', bytes);
      await put(newStore(), 'a', Buffer.from('first'));
      await expect(finish(slower)).rejects.toThrow('already exists');
      await expect(store.put('a').open()).rejects.toThrow('already exists');
      expect(await holds(store, 'a', Buffer.from('first'))).toBe(true);
      expect(await unfinished()).toEqual([]);
    });

    it('lets exactly one of four concurrent writers of a name succeed', async () => {
      const writings = await Promise.all([0, 1, 2, 3].map(n => begin(newStore(), 'a', Buffer.of(n))));
      const results = await Promise.allSettled(writings.map(finish));
      const winners = results.flatMap(({ status }, n) => (status === 'fulfilled' ? n : []));
      expect([...(await bytesOf(store.read('a')))]).toEqual(winners);
    });

    it('delete() removes only the given name and is idempotent', async () => {
      for (const name of ['a', 'a.json']) await put(store, name);
      await store.delete('a');
      await store.delete('a');
      expect(await store.list()).toEqual(['a.json']);
    });

    it('rejects empty names, hidden names and path traversal', async () => {
      for (const name of ['', '../a', 'a/b', '.a']) {
        expect(() => store.put(name)).toThrow('not a valid backup name');
        await expect(store.delete(name)).rejects.toThrow('not a valid backup name');
        await expect(bytesOf(store.read(name))).rejects.toThrow('not a valid backup name');
      }
    });

    it('keeps an unfinished write of a running process, and removes it once the process is killed', async () => {
      const program = fileURLToPath(new URL('unfinished-run.ts', import.meta.url));
      const child = spawn(process.execPath, ['--import', 'tsx', program, JSON.stringify(place)]);
      onTestFinished(() => void child.kill('SIGKILL'));
      await untilBegun('killed');
      const living = await unfinished();
      await put(store, 'a');
      expect(await unfinished()).toEqual(living);
      child.kill('SIGKILL');
      await once(child, 'exit');
      await put(newStore(), 'b');
      expect([await store.list(), await unfinished()]).toEqual([['a', 'b'], []]);
    });

    it('sweep() deletes an unfinished write only when it is older than the given age', async () => {
      const writing = await begin(store, 'a', large);
      await untilBegun('a');
      expect(await store.sweep?.(3_600_000)).toEqual([]);
      await waitUntil('it is swept', async () => (await store.sweep?.(0))?.length === 1);
      await expect(finish(writing)).rejects.toThrow();
      expect([await store.list(), await unfinished()]).toEqual([[], []]);
    });

    it("never prunes an unrelated file or a cluster's last good backup", { timeout: 600_000 }, () =>
      checkPruning(emptyPlace),
    );

    it('holds only the last two backups after three runs of a backupSchedule that keeps two', async () => {
      await using schedule = backupSchedule(runningVault().vault, {
        store,
        everyMs: 3_600_000,
        keep: { last: 2 },
      });
      await schedule.runNow();
      const kept = [await schedule.runNow(), await schedule.runNow()];
      expect(await listBackups(store)).toEqual({ backups: kept.reverse(), unverified: [], broken: [] });
    });

    it('supports a restore that skips a damaged backup, and a restore drill after a rekey', async () => {
      const { fake, vault, token, shares } = runningVault();
      const sandbox = createFakeCluster({ flavor: 'openbao-2.7', nodes: 1 });
      const hurry = setInterval(() => [fake, sandbox].map(({ clock }) => clock.advance(500)), 10);
      onTestFinished(() => clearInterval(hurry));
      const canary = async (node: VaultClient): Promise<boolean> =>
        (await node.kv1('kv').read('app'))['state'] === 'good';
      await vault.sys.mounts.enable('kv', { type: 'kv' });
      await vault.kv1('kv').write('app', { state: 'good' });
      const good = await takeBackup(vault, store);
      await vault.kv1('kv').write('app', { state: 'bad' });
      const { snapshot } = await takeBackup(vault, store);
      await store.delete(snapshot);
      await put(store, snapshot, small);

      expect(await findGoodBackup(newStore())).toMatchObject({ manifest: good, passedOver: [{ snapshot }] });
      const source = () => store.read(good.snapshot);
      await restoreSnapshot(vault, source);
      expect(await canary(vault)).toBe(true);

      const rekey = await rekeyCluster(vault, {
        backup: false,
        shares,
        secret_shares: 3,
        secret_threshold: 2,
        onKeys() {},
      });
      await takeBackup(vault, store);
      const marks = (await listBackups(store)).backups.map(({ mark }) => mark);
      // A backup's mark has no addresses.
      expect(marks).toEqual([
        { ...rekey.mark, addresses: undefined },
        rekey.previousMark,
        rekey.previousMark,
      ]);

      const client = new VaultClient({ address: sandbox.node('node1').url, transport: sandbox.transport });
      const nodes = [{ id: 'node1', vault: client, restart: async () => void sandbox.restart('node1') }];
      const start = async () => ({ nodes, stop: async () => {} });
      const drill = await restoreDrill({
        source,
        start,
        shares,
        login: node => node.withToken(token),
        canary,
      });
      expect(drill.snapshot.sha256).toBe(good.sha256);
      expect(await pruneBackups(store, { last: 1 }, { nowMs: Date.now() })).toHaveLength(4);
    });
  });
}
