// Figures of ./raft/archive: `npx tsx bench/archive.ts [MiB …] [word …] [--no-<flavor>]`: 512 MiB unless
// given, only lines that have all words.
// Each line is a process of its own; `rss` is its peak. The file is created once, by our own writer, in a temporary folder.
import { fork } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createReadStream, createWriteStream, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createServer, get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import * as zlib from 'node:zlib';
import { buildSync } from 'esbuild';
import { crc32 } from '../src/raft/archive/crc32.ts';
import { sha256 } from '../src/raft/archive/sha256.ts';

type Archive = typeof import('../src/raft/archive/index.ts');
type Flavor = 'openbao-2.7' | 'vault-1.21';

interface Job {
  readonly name: string;
  readonly module: string;
  readonly file: string;
  readonly flavor: Flavor;
  readonly mebibytes: number;
  readonly url: string;
}

const hasher = () => createHash('sha256');

/** Random values as storage has them, a quarter of a mebibyte each, the same at every walk. */
function* entries(mebibytes: number): Generator<{ key: string; value: Uint8Array }> {
  const noise = new Uint8Array(
    createHash('shake256', { outputLength: 1 << 20 })
      .update('seed')
      .digest(),
  );
  for (let at = 0; at < mebibytes * 4; at++) {
    const start = (at * 7919) % (noise.length - (1 << 18));
    yield { key: `logical/bench/${at}`, value: noise.subarray(start, start + (1 << 18)) };
  }
}

const jobs: Readonly<Record<string, (job: Job, archive: Archive) => Promise<void>>> = {
  async write({ file, flavor, mebibytes }, archive) {
    const meta = { index: 1, term: 1, configurationIndex: 1, servers: [] };
    const list = { [Symbol.iterator]: () => entries(mebibytes) };
    const unsealKey = new Uint8Array(32);
    const stream = archive.writeSnapshot({ flavor, meta, entries: list, unsealKey, modifiedAtMs: 0 });
    await pipeline(Readable.fromWeb(stream as never), createWriteStream(file));
  },
  async 'read the file only'({ file }) {
    for await (const piece of reading(file)) if (piece.length === 0) throw new Error('an empty piece');
  },
  async 'gunzip and one SHA-256 by node streams'({ file }) {
    const hash = hasher();
    await pipeline(reading(file), zlib.createGunzip(), async source => {
      for await (const piece of source) hash.update(piece as Uint8Array);
    });
  },
  async 'verify, checksums of browsers'({ file }, archive) {
    expectOk(await archive.verifySnapshot(reading(file), { hasher: sha256, crc32 }));
  },
  async verify({ file }, archive) {
    expectOk(await archive.verifySnapshot(reading(file)));
  },
  async inspect({ file }, archive) {
    expectOk((await archive.inspectSnapshot(reading(file))).verdict);
  },
  async 'http to disk'({ url, file }) {
    await save(url, file, async function* (source) {
      yield* source;
    });
  },
  async 'http to disk, verified'({ url, file }, archive) {
    const verifier = archive.snapshotVerifier();
    await save(url, file, async function* (source) {
      for await (const piece of source) {
        verifier.write(piece);
        yield piece;
      }
    });
    expectOk(await verifier.finish());
  },
  async 'http to disk, verified in a worker'({ url, file, module: path }) {
    const worker = new Worker(workerSource, { eval: true, workerData: { path } });
    let behind = 0;
    let caughtUp: (() => void) | undefined;
    const verdict = new Promise<{ ok: boolean }>((resolve, reject) => {
      worker.on('error', reject);
      worker.on('message', (message: number | { ok: boolean }) => {
        if (typeof message !== 'number') return resolve(message);
        behind -= message;
        if (behind < 4 << 20) caughtUp?.();
      });
    });
    await save(url, file, async function* (source) {
      for await (const piece of source) {
        const copy = piece.slice();
        behind += copy.length;
        worker.postMessage(copy, [copy.buffer]);
        yield piece;
        if (behind > 8 << 20) await new Promise<void>(resolve => (caughtUp = resolve));
      }
    });
    worker.postMessage(undefined);
    expectOk(await verdict);
    await worker.terminate();
  },
};

const workerSource = `
const { parentPort, workerData } = require('node:worker_threads');
const ready = import(workerData.path).then(({ snapshotVerifier }) => snapshotVerifier());
parentPort.on('message', async piece => {
  const verifier = await ready;
  if (piece === undefined) return parentPort.postMessage(await verifier.finish());
  verifier.write(piece);
  parentPort.postMessage(piece.length);
});
`;

function reading(file: string): AsyncIterable<Uint8Array> {
  return createReadStream(file, { highWaterMark: 1 << 18 });
}

function expectOk(verdict: { readonly ok: boolean }): void {
  if (!verdict.ok) throw new Error('the archive was rejected');
}

async function save(
  url: string,
  file: string,
  through: (source: AsyncIterable<Uint8Array>) => AsyncGenerator<Uint8Array>,
): Promise<void> {
  const [response] = (await once(get(url), 'response')) as [IncomingMessage];
  await pipeline(response, through, createWriteStream(`${file}.saved`, { highWaterMark: 1 << 20 }));
}

async function runJob(job: Job): Promise<void> {
  const archive = (await import(job.module)) as Archive;
  const before = process.cpuUsage();
  const start = performance.now();
  await jobs[job.name]?.(job, archive);
  const ms = performance.now() - start;
  const { user, system } = process.cpuUsage(before);
  process.send?.({ ms, cpuMs: (user + system) / 1000, rssMiB: process.resourceUsage().maxRSS / 1024 });
}

interface Figure {
  readonly ms: number;
  readonly cpuMs: number;
  readonly rssMiB: number;
}

async function inChild(job: Job): Promise<Figure> {
  const child = fork(fileURLToPath(import.meta.url), [], {
    env: { ...process.env, BENCH_ARCHIVE_JOB: JSON.stringify(job) },
  });
  const exited = once(child, 'exit');
  const [figure] = (await Promise.race([
    once(child, 'message'),
    exited.then(([code]) => Promise.reject(new Error(`${job.name}: exit code ${code}`))),
  ])) as [Figure];
  await exited;
  return figure;
}

async function serve(file: string): Promise<{ url: string; close(): void }> {
  const server = createServer((_, response) => {
    createReadStream(file, { highWaterMark: 1 << 18 }).pipe(response);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, close: () => server.close() };
}

function median(figures: readonly Figure[]): Figure {
  return figures.toSorted((a, b) => a.ms - b.ms)[figures.length >> 1] as Figure;
}

const sizes = process.argv.slice(2).map(Number).filter(Number.isFinite);
const words = process.argv.slice(2).filter(word => !Number.isFinite(Number(word)) && !word.startsWith('--'));
const flavors = (['openbao-2.7', 'vault-1.21'] as const).filter(one => !process.argv.includes(`--no-${one}`));

async function measure(sizes: readonly number[]): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'bench-archive-'));
  const entryPoints = [fileURLToPath(new URL('../src/raft/archive/index.ts', import.meta.url))];
  const outfile = join(folder, 'archive.mjs');
  try {
    buildSync({ entryPoints, bundle: true, format: 'esm', minify: true, target: 'es2022', outfile });
    const small = readFileSync(outfile);
    console.log(
      `entire subpath: ${small.length} bytes minified, ${zlib.gzipSync(small, { level: 9 }).length} gzipped`,
    );
    const onNode = [fileURLToPath(new URL('../src/node/archive.ts', import.meta.url))];
    buildSync({
      entryPoints: onNode,
      bundle: true,
      format: 'esm',
      platform: 'node',
      target: 'es2022',
      outfile,
    });
    for (const mebibytes of sizes) {
      for (const flavor of flavors) await measureFile(folder, outfile, flavor, mebibytes);
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function measureFile(folder: string, built: string, flavor: Flavor, mebibytes: number): Promise<void> {
  const file = join(folder, 'made.snap');
  const job = { module: pathToFileURL(built).href, file, flavor, mebibytes };
  const served = await serve(file);
  const rounds = mebibytes > 1024 ? 1 : 3;
  for (const name of Object.keys(jobs)) {
    if (name !== 'write' && !words.every(word => name.includes(word))) continue;
    const figures: Figure[] = [];
    for (let round = 0; round < (name === 'write' ? 1 : rounds); round++) {
      figures.push(await inChild({ ...job, name, url: served.url }));
      rmSync(`${file}.saved`, { force: true });
    }
    const { ms, cpuMs, rssMiB } = median(figures);
    const bytes = statSync(file).size;
    const rate = (time: number): string => `${(bytes / 1e3 / time).toFixed(0).padStart(5)} MB/s`;
    console.log(
      `${flavor} ${mebibytes} MiB  ${name.padEnd(40)} ${rate(ms)}  ${rate(cpuMs)} of CPU  rss ${rssMiB.toFixed(0)} MiB`,
    );
  }
  served.close();
  rmSync(file);
}

const given = process.env['BENCH_ARCHIVE_JOB'];
if (given !== undefined) await runJob(JSON.parse(given) as Job);
else await measure(sizes.length > 0 ? sizes : [512]);
