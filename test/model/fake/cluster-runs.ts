import { parseArgs } from 'node:util';
import { runCluster } from './cluster-run.ts';

/**
 * `npx tsx test/model/fake/cluster-runs.ts --runs 10000 --seed 1` runs that many clusters with consecutive seeds.
 * `--show` prints the transcript of one seed, and `--until-broken` stops at the first failure. Every twentieth run is
 * replayed and must produce the same transcript.
 */
const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '1000' },
    seed: { type: 'string', default: '1' },
    show: { type: 'boolean', default: false },
    'until-broken': { type: 'boolean', default: false },
  },
});
const first = Number(values.seed);
const runs = values.show ? 1 : Number(values.runs);
const started = performance.now();
const total = { exchanges: 0, elections: 0, restores: 0, replayed: 0 };
const failures: string[] = [];

for (let seed = first; seed < first + runs; seed++) {
  const report = await runCluster(seed, { keepLines: values.show });
  total.exchanges += report.exchanges;
  total.elections += report.elections;
  total.restores += report.restores;
  if (values.show) process.stdout.write(`${report.lines.join('\n')}\n`);
  if (report.broken !== undefined) {
    failures.push(report.broken);
    process.stdout.write(`${report.broken}\n`);
  }
  if (seed % 20 === 0 || report.broken !== undefined) {
    total.replayed++;
    const again = await runCluster(seed);
    if (again.digest !== report.digest) failures.push(`seed ${seed} is not deterministic`);
  }
  if (values['until-broken'] && failures.length > 0) process.exit(1);
  if ((seed - first + 1) % 1000 === 0 && seed - first + 1 < runs)
    process.stdout.write(`${seed - first + 1} runs\n`);
}
const seconds = (performance.now() - started) / 1000;
process.stdout.write(
  `${runs} runs from seed ${first} in ${seconds.toFixed(1)} s: ${total.exchanges} requests, ${total.elections} elections, ` +
    `${total.restores} restores, ${total.replayed} replayed; ${failures.length} broken\n`,
);
for (const failure of failures.slice(0, 20)) process.stdout.write(`${failure}\n`);
process.exitCode = failures.length === 0 ? 0 : 1;
