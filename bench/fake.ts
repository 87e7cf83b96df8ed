import { fileURLToPath } from 'node:url';
import { createFakeCluster, createFakeVault } from '../src/testing/index.ts';

const audit = [{ type: 'file', path: 'file', options: { file_path: 'audit.log' } }];

/** The 95th percentile of how long `work` takes, in milliseconds, after a warm-up. */
function slowest(work: () => unknown, rounds: number): number {
  for (let round = 0; round < rounds; round++) work();
  const times = Array.from({ length: rounds }, () => {
    const startedMs = performance.now();
    work();
    return performance.now() - startedMs;
  });
  return times.sort((a, b) => a - b)[Math.floor(rounds * 0.95)] ?? Number.NaN;
}

async function readsPerSecond(): Promise<number> {
  const fake = createFakeVault({ flavor: 'openbao-2.7', audit });
  const headers = { 'X-Vault-Token': fake.keys.root };
  const read = () =>
    fake
      .transport({ method: 'GET', origin: fake.url, path: '/v1/secret/data/app', headers })
      .then(response => response.text());
  const body = JSON.stringify({ data: { colour: 'blue' } });
  await fake
    .transport({ method: 'POST', origin: fake.url, path: '/v1/secret/data/app', headers, body })
    .then(response => response.text());
  let best = 0;
  for (let round = 0; round < 6; round++) {
    const startedMs = performance.now();
    for (let request = 0; request < 3000; request++) await read();
    best = Math.max(best, 3000 / ((performance.now() - startedMs) / 1000));
  }
  if (fake.audit.lines().length < 30_000) throw new Error('the reads were not audited');
  return best;
}

/** What the fake costs, as rows of a table. */
export async function fakeRows(): Promise<readonly object[]> {
  const one = slowest(() => createFakeVault(), 100);
  const three = slowest(() => createFakeCluster({ nodes: 3 }), 100);
  const fake = createFakeVault();
  const mark = fake.mark();
  const reset = slowest(() => fake.reset(mark), 500);
  const reads = await readsPerSecond();
  return [
    { what: 'create one (p95)', measured: `${one.toFixed(2)} ms`, goal: '< 2 ms', holds: one < 2 },
    {
      what: 'create three nodes (p95)',
      measured: `${three.toFixed(2)} ms`,
      goal: '< 5 ms',
      holds: three < 5,
    },
    { what: 'reset (p95)', measured: `${reset.toFixed(3)} ms`, goal: '< 0.1 ms', holds: reset < 0.1 },
    {
      what: 'audited reads in process',
      measured: `${Math.round(reads)}/s`,
      goal: '>= 10000/s',
      holds: reads >= 10_000,
    },
  ];
}

if (process.argv[1] === fileURLToPath(import.meta.url)) console.table(await fakeRows());
