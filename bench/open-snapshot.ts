// One secret from a snapshot: `npx tsx bench/open-snapshot.ts [SECRETS[xBYTES] …] [--vault] [--quick]`.
// Goals: within 3 times a verifySnapshot, and memory that does not grow with the values.
// `--quick` has one round, and no proof or drill. The first run creates the files, in .servers/bench-snapshots.
import { statSync } from 'node:fs';
import { VaultClient } from '../src/client.ts';
import { restoreDrill } from '../src/lifecycle/rebuild/restore-drill.ts';
import { fileSource } from '../src/node/index.ts';
import { startCluster } from '../test/servers/index.ts';
import { type BenchFile, benchFile } from './open-snapshot-file.ts';
import type { Figure, Job } from './open-snapshot-program.ts';
import { runPlain } from './run-plain.ts';

const requested = process.argv.slice(2).filter(word => /^\d/.test(word));
const flavor = process.argv.includes('--vault') ? 'vault-2.0.1' : 'openbao-2.7.2';
const quick = process.argv.includes('--quick');

for (const size of requested.length > 0 ? requested : ['10000', '100000', '10000x8000', '10000x24000']) {
  const [secrets = 0, valueBytes = 200] = size.split('x').map(Number);
  const snapshot = await benchFile({ flavor, secrets, valueBytes });
  console.log(
    `\n${flavor}, ${secrets} secrets of ${valueBytes} bytes: ${(statSync(snapshot.file).size / 2 ** 20).toFixed(0)} MiB`,
  );
  // Sizes with a length of their own are there for the memory.
  const isBrief = quick || size.includes('x');
  const rounds = isBrief ? 1 : 3;
  const verified = await measure('verifySnapshot', snapshot, rounds);
  const { ms } = await measure('open and get', snapshot, rounds);
  console.log(`  = ${(ms / verified.ms).toFixed(1)} times verifySnapshot (goal: 3)`);
  if (!quick) await measure('open and prove', snapshot, 1);
  if (!isBrief) console.log(`  ${'restoreDrill'.padEnd(28)}${column(await drillMs(snapshot))} ms`);
}

function column(value: number): string {
  return value.toFixed(0).padStart(7);
}

async function measure(job: Job, { file, shares, path }: BenchFile, rounds: number): Promise<Figure> {
  const all: Figure[] = [];
  while (all.length < rounds)
    all.push(await runPlain('./open-snapshot-program.ts', [job, file, ...shares, path]));
  const median = all.sort((one, other) => one.ms - other.ms)[rounds >> 1] as Figure;
  console.log(
    `  ${job.padEnd(28)}${column(median.ms)} ms${column(median.cpuMs)} ms of processor${column(median.peakMiB)} MiB`,
  );
  return median;
}

async function drillMs({ file, shares, token, path }: BenchFile): Promise<number> {
  const { recoveryMs } = await restoreDrill({
    source: fileSource(file),
    shares,
    login: node => node.withToken(token),
    canary: async node => (await node.kv('secret').get(path)).data['path'] === path,
    async start() {
      const server = await startCluster({ flavor, timing: 'restore' });
      const { id, address } = server.first;
      return {
        nodes: [{ id, vault: new VaultClient({ address }), restart: () => server.first.restart() }],
        stop: () => server.stop(),
      };
    },
  });
  return recoveryMs;
}
