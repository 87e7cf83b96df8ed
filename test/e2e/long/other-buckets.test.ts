import { afterAll, beforeAll, expect, it } from 'vitest';
import { systemClock } from '../../../src/core/clock.ts';
import { findGoodBackup, pruneBackups, takeBackup } from '../../../src/lifecycle/index.ts';
import { backupBucket } from '../../../src/node/bucket/backup-bucket.ts';
import { type S3Server, startS3 } from '../../servers/start-s3.ts';
import { describeBucket } from '../../unit/node/bucket/bucket-suite.ts';
import { holds, large, partBytes, put, runningVault } from '../../unit/node/bucket/tools.ts';

let server: S3Server;
beforeAll(async () => {
  server = await startS3('seaweedfs');
});
afterAll(() => server?.[Symbol.asyncDispose]());

describeBucket('a bucket of SeaweedFS', () => server, { pageSize: 1000, checksRegion: false, hasKms: false });

it('backupBucket detects that rclone lacks If-None-Match and Object Lock, and works with allowUnconditionalWrites', async () => {
  await using rclone = await startS3('rclone');
  const options = { ...(await rclone.createBucket({ objectLock: true })), partBytes };
  await expect(put(backupBucket(options), 'a')).rejects.toThrow('ignores If-None-Match');
  const lock = { mode: 'COMPLIANCE', forMs: 60_000 } as const;
  await expect(put(backupBucket({ ...options, lock }), 'a')).rejects.toThrow('has no Object Lock');
  const clock = { ...systemClock, nowMs: () => Date.now() - 3_600_000 };
  await expect(backupBucket({ ...options, clock }).list()).rejects.toThrow('60 minutes behind');

  const store = backupBucket({ ...options, allowUnconditionalWrites: true });
  expect(await backupBucket(await rclone.createBucket()).sweep?.(0)).toEqual([]);
  await put(store, 'a', large);
  await expect(put(store, 'a')).rejects.toThrow('already exists');
  expect(await holds(store, 'a', large)).toBe(true);
  const { vault } = runningVault();
  await takeBackup(vault, store);
  const manifest = await takeBackup(vault, store);
  expect(await pruneBackups(store, { last: 1 }, { nowMs: Date.now() })).toHaveLength(2);
  expect(await findGoodBackup(store)).toEqual({ manifest, passedOver: [] });
});
