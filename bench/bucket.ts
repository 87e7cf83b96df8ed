// An upload to MinIO on this machine, beside @aws-sdk/lib-storage, in one run. Needs micromamba.
//
//   npx tsx bench/bucket.ts
//     --mib 1024    the size of the upload
//     --rounds 2    uploads of each, in turns; the table has the fastest, and the most memory
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { checkInteger } from '../src/core/check-number.ts';
import { BucketClient } from '../src/node/bucket/bucket-client.ts';
import { BucketObjects } from '../src/node/bucket/bucket-objects.ts';
import { startS3 } from '../test/servers/start-s3.ts';
import type { Job, Measured } from './bucket-program.ts';
import { runPlain } from './run-plain.ts';

const { values } = parseArgs({ options: { mib: { type: 'string' }, rounds: { type: 'string' } } });
const mib = checkInteger('--mib', Number(values.mib ?? 1024), { min: 1 });
const rounds = checkInteger('--rounds', Number(values.rounds ?? 2), { min: 1 });
const peers = new URL('./bucket/', import.meta.url);
if (!existsSync(new URL('node_modules', peers))) execFileSync('npm', ['ci'], { cwd: peers, stdio: 'ignore' });

await using minio = await startS3('minio');
const runs = { ours: [] as Measured[], peer: [] as Measured[] };
for (let round = 0; round < rounds; round++) {
  runs.ours.push(await upload({}));
  runs.peer.push(await upload({ peers: peers.href }));
}

console.log(`| ${mib} MiB | MiB/s | processor, s | peak MiB after each quarter |\n| --- | --: | --: | --: |`);
const ours = printRow('backupBucket', runs.ours);
const peer = printRow('@aws-sdk/lib-storage', runs.peer);
const [, atHalf = 0, , atEnd = 0] = ours.peaksMib;
const goals = {
  'at least as fast': ours.ms <= peer.ms,
  'under 150 MiB': atEnd < 150,
  'flat: the second half adds less than 10%': atEnd < atHalf * 1.1,
};
for (const [goal, met] of Object.entries(goals)) console.log(`${met ? 'met' : 'MISSED'}: ${goal}`);

async function upload(by: Pick<Job, 'peers'>): Promise<Measured> {
  const options = await minio.createBucket();
  const measured = await runPlain<Measured>('bucket-program.ts', [JSON.stringify({ options, mib, ...by })]);
  const objects = new BucketObjects(new BucketClient(options), false);
  const stored = Number((await objects.head('upload'))?.header('content-length'));
  if (stored !== mib * 2 ** 20) throw new Error(`MinIO has ${stored} bytes of ${mib} MiB`);
  await objects.delete('upload');
  return measured;
}

function printRow(name: string, all: readonly Measured[]): Measured {
  const { ms, processorMs } = all.reduce((best, run) => (run.ms < best.ms ? run : best));
  const peaksMib = [0, 1, 2, 3].map(at => Math.max(...all.map(run => run.peaksMib[at] ?? 0)));
  const cells = [
    name,
    Math.round((mib * 1000) / ms),
    (processorMs / 1000).toFixed(1),
    peaksMib.map(Math.round).join(', '),
  ];
  console.log(`| ${cells.join(' | ')} |`);
  return { ms, processorMs, peaksMib };
}
