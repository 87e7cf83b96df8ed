import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { describeBucket } from './bucket-suite.ts';
import { S3StandIn } from './s3-stand-in.ts';
import { standInPageSize } from './stand-in-bucket.ts';
import { describeStore } from './store-suite.ts';

const folder = mkdtempSync(join(tmpdir(), 'stores-'));
const server = await new S3StandIn().listen();
afterAll(async () => {
  rmSync(folder, { recursive: true });
  await server[Symbol.asyncDispose]();
});

describeStore('backupFolder', async () => mkdtempSync(join(folder, 'backups-')));
describeBucket('backupBucket on the S3 stand-in', () => server, {
  pageSize: standInPageSize,
  checksRegion: true,
  hasKms: true,
});
