// KV reads of the built package beside node:http(s), undici and four npm clients, in one run.
//
//   npm run build && npx tsx bench/http.ts
//     --rounds 5      how often each figure is measured; the table has the medians
//     --minutes 60    also lets every client read for so long, and reports its memory
//     --no-peers      compares with node:http(s) only
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { contestants as all, type Place, type Round, startReader } from './http/contestants.ts';
import { serve } from './http/serve.ts';
import { bundledBytes, installedBytes } from './http/sizes.ts';
import { inTurns, medians, print, printRow } from './http/table.ts';

const { values: options } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    minutes: { type: 'string' },
    'no-peers': { type: 'boolean' },
  },
});
const rounds = Number(options.rounds);
const contestants = options['no-peers'] ? all.slice(0, 2) : all;
const folder = new URL('./http/', import.meta.url);
if (!existsSync(new URL('node_modules', folder)))
  execFileSync('npm', ['ci'], { cwd: folder, stdio: 'ignore' });

const { http, https } = await serve();
printRow([`Node ${process.versions.node}`, ...contestants.map(({ name }) => name)]);
printRow(['---', ...contestants.map(() => '--:')]);
if (rounds > 0) {
  await steady(http, '', [1, 64, 1000]);
  await steady(https, ', TLS', [1, 64]);
  await cold();
  print(
    'bundle, kB gzip',
    contestants.map(each => bundledBytes(each) / 1000),
  );
  print(
    'installed, MB',
    contestants.map(each => installedBytes(each) / 1e6),
  );
}
if (options.minutes !== undefined) await memory(Number(options.minutes));

async function steady(place: Place, suffix: string, loads: readonly number[]): Promise<void> {
  const readers = await Promise.all(contestants.map(each => startReader(each, place)));
  for (const reader of readers) await reader.run({ atOnce: 64, forMs: 1500 });
  for (const atOnce of loads) {
    const measured = await inTurns(rounds, readers, reader =>
      reader.run({ atOnce, forMs: atOnce > 64 ? 600 : 300 }),
    );
    print(`reads/s, ${atOnce} at once${suffix}`, medians(measured, 'perSecond'));
    if (atOnce === 64) print(`µs of processor a read${suffix}`, medians(measured, 'cpuMicroseconds'));
  }
  for (const reader of readers) reader.stop();
}

/** New processes. Times count from before the import. */
async function cold(): Promise<void> {
  const plain = await inTurns(rounds, contestants, async each => {
    const reader = await startReader(each, http);
    return {
      ...reader,
      ...(await reader.run({ atOnce: 64, forMs: 1000 - reader.firstSecretMs }).finally(reader.stop)),
    };
  });
  const secure = await inTurns(rounds, contestants, async each => {
    const reader = await startReader(each, https);
    reader.stop();
    return reader;
  });
  print('reads in the first second', medians(plain, 'reads'));
  print('import, ms', medians(plain, 'importMs'));
  print('first secret, ms', medians(plain, 'firstSecretMs'));
  print('first secret, ms, TLS', medians(secure, 'firstSecretMs'));
}

/** Ten reads a second. The first tenth of the time is left out of the growth: code is still being compiled. */
async function memory(minutes: number): Promise<void> {
  const measured = await Promise.all(
    contestants.map(async each => {
      const reader = await startReader(each, http, ['--expose-gc']);
      const read = (part: number): Promise<Round> =>
        reader.run({ atOnce: 1, forMs: part * minutes * 60_000, pauseMs: 100 });
      return { early: await read(0.1), late: await read(0.9).finally(reader.stop) };
    }),
  );
  print(
    `memory after ${minutes} min, MB`,
    measured.map(({ late }) => late.rss / 1e6),
  );
  print(
    'growth of the heap, MB',
    measured.map(({ early, late }) => (late.heapUsed - early.heapUsed) / 1e6),
  );
}
