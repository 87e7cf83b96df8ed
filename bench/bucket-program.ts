// One upload of bench/bucket.ts, in a process of its own.
import { randomBytes } from 'node:crypto';
import { createRequire } from 'node:module';
import { devNull } from 'node:os';
import { Readable } from 'node:stream';
import type { SnapshotFacts } from '../src/lifecycle/snapshots/snapshot-sink.ts';
import { backupBucket } from '../src/node/bucket/backup-bucket.ts';
import type { BackupBucketOptions } from '../src/node/bucket/bucket-options.ts';

export interface Job {
  readonly options: BackupBucketOptions;
  readonly mib: number;
  /** The folder with the AWS SDK. Without it, `backupBucket` uploads. */
  readonly peers?: string;
}

export interface Measured {
  readonly ms: number;
  readonly processorMs: number;
  /** The most resident memory so far, after each quarter. */
  readonly peaksMib: readonly number[];
}

const { options, mib, peers } = JSON.parse(process.argv[2] ?? '') as Job;
const peaksMib: number[] = [];
const notePeak = (): number => peaksMib.push(process.resourceUsage().maxRSS / 1024);

/** New pieces of 64 KiB, as they come from a server. */
async function* pieces(): AsyncGenerator<Buffer> {
  const piece = randomBytes(1 << 16);
  for (let quarter = 0; quarter < 4; quarter++) {
    if (quarter > 0) notePeak();
    for (let count = 0; count < mib * 4; count++) yield Buffer.from(piece);
  }
}

async function ours(): Promise<void> {
  const writing = await backupBucket(options).put('upload').open();
  for await (const piece of pieces()) await writing.write(piece);
  await writing.commit({} as SnapshotFacts);
}

/** With its defaults. Loading it is not timed. */
function loadPeer(folder: string): () => Promise<void> {
  process.env = {
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: devNull,
    AWS_SHARED_CREDENTIALS_FILE: devNull,
  };
  const load = createRequire(folder);
  const { S3Client } = load('@aws-sdk/client-s3');
  const { Upload } = load('@aws-sdk/lib-storage');
  const { bucket, endpoint, region, credentials } = options;
  const client = new S3Client({ endpoint, region, credentials, forcePathStyle: true });
  return () =>
    new Upload({ client, params: { Bucket: bucket, Key: 'upload', Body: Readable.from(pieces()) } }).done();
}

const upload = peers === undefined ? ours : loadPeer(peers);
const [startedMs, before] = [performance.now(), process.cpuUsage()];
await upload();
const { user, system } = process.cpuUsage(before);
notePeak();
const measured: Measured = {
  ms: performance.now() - startedMs,
  processorMs: (user + system) / 1000,
  peaksMib,
};
console.log(JSON.stringify(measured));
