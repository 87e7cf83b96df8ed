// Figures of saving and restoring snapshots: `npx tsx bench/snapshot.ts [MiB …] [--vault]`, 512 unless given.
//
// The server is a stand-in in another process: it sends a valid archive, made once by our own writer, as a server
// does (chunked, no length), and takes uploads. Real servers are slower; here the client is to be the bottleneck.
import { type ChildProcess, fork } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createReadStream, createWriteStream, mkdtempSync, rmSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { writeSnapshot } from '../src/raft/archive/index.ts';
import type { Figure, Job } from './snapshot-job.ts';

const names = [
  'save: node:http piped to disk, unverified',
  'save: saveSnapshot, verified',
  'upload: file piped to node:http, unverified',
  'upload: second pass of restoreSnapshot',
  'upload: restoreSnapshot, both passes',
  'inspect: inspectSnapshot',
];

const role = process.env['BENCH_SNAPSHOT_SERVE'];
if (role === undefined) await measureAll();
else await serve(role);

async function measureAll(): Promise<void> {
  const sizes = process.argv.slice(2).map(Number).filter(Number.isFinite);
  const flavor = process.argv.includes('--vault') ? 'vault-1.21' : 'openbao-2.7';
  const folder = mkdtempSync(join(tmpdir(), 'bench-snapshot-'));
  try {
    const job = buildJob(folder);
    for (const mebibytes of sizes.length > 0 ? sizes : [512]) await measure(folder, job, flavor, mebibytes);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function buildJob(folder: string): string {
  const entry = fileURLToPath(new URL('./snapshot-job.ts', import.meta.url));
  buildSync({
    entryPoints: [entry],
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    outdir: join(folder, 'job'),
    outExtension: { '.js': '.mjs' },
  });
  return join(folder, 'job', 'snapshot-job.mjs');
}

async function measure(
  folder: string,
  job: string,
  flavor: 'openbao-2.7' | 'vault-1.21',
  mebibytes: number,
): Promise<void> {
  const archive = join(folder, 'made.snap');
  await createArchive(archive, flavor, mebibytes);
  const bytes = statSync(archive).size;
  const { url, process: server } = await startServer(archive);
  const rounds = mebibytes > 1024 ? 2 : 5;
  const seen = new Map<string, Figure[]>();
  // Interleaved, so that a busy moment of the machine does not fall on one of them alone.
  for (let round = 0; round < rounds; round++) {
    for (const name of names) {
      const target = join(folder, 'saved.snap');
      const figure = await inChild(job, { name, url, archive, target });
      seen.set(name, [...(seen.get(name) ?? []), figure]);
      rmSync(target, { force: true });
    }
  }
  server.kill();
  const of = (name: string) => median(seen.get(name) ?? []);
  for (const name of names) {
    const { ms, cpuMs, rssMiB } = of(name);
    const most = Math.max(...(seen.get(name) ?? []).map(one => one.rssMiB));
    const bare = of(name.startsWith('save') ? (names[0] as string) : (names[2] as string));
    const compared = name.includes('piped') || name.startsWith('inspect');
    const ratio = compared
      ? ''
      : `  ${(bare.ms / ms).toFixed(2)}x of bare, ${signed(rssMiB - bare.rssMiB)} MiB`;
    const rate = `${(bytes / 1000 / ms).toFixed(0).padStart(5)} MB/s`;
    const cpu = `${((cpuMs / bytes) * 1e9).toFixed(0).padStart(5)} ms CPU/GB`;
    console.log(
      `${flavor} ${mebibytes} MiB  ${name.padEnd(44)} ${rate} ${cpu}  rss ${rssMiB.toFixed(0).padStart(3)} MiB (at most ${most.toFixed(0)})${ratio}`,
    );
  }
  rmSync(archive);
}

function signed(value: number): string {
  return `${value < 0 ? '' : '+'}${value.toFixed(0)}`;
}

function median(figures: readonly Figure[]): Figure {
  const by = (key: keyof Figure): number =>
    figures.map(one => one[key]).toSorted((a, b) => a - b)[figures.length >> 1] as number;
  return { ms: by('ms'), cpuMs: by('cpuMs'), rssMiB: by('rssMiB') };
}

async function inChild(path: string, job: Job): Promise<Figure> {
  const child = fork(path, [], {
    execArgv: [],
    env: { ...process.env, BENCH_SNAPSHOT_JOB: JSON.stringify(job) },
  });
  const exited = once(child, 'exit').then(([code]) =>
    Promise.reject(new Error(`${job.name}: exit code ${code}`)),
  );
  exited.catch(() => {});
  const [figure] = (await Promise.race([once(child, 'message'), exited])) as [Figure];
  await exited.catch(() => {});
  return figure;
}

/** Random values, as encrypted storage has them. */
async function createArchive(
  path: string,
  flavor: 'openbao-2.7' | 'vault-1.21',
  mebibytes: number,
): Promise<void> {
  const noise = new Uint8Array(
    createHash('shake256', { outputLength: 1 << 20 })
      .update('seed')
      .digest(),
  );
  const entries = {
    *[Symbol.iterator]() {
      for (let at = 0; at < mebibytes * 16; at++) {
        const start = (at * 7919) % (noise.length - (1 << 16));
        yield { key: `logical/bench/${at}`, value: noise.subarray(start, start + (1 << 16)) };
      }
    },
  };
  const meta = { index: 1, term: 1, configurationIndex: 1, servers: [] };
  const stream = writeSnapshot({ flavor, meta, entries, unsealKey: new Uint8Array(32), modifiedAtMs: 0 });
  await pipeline(Readable.fromWeb(stream as never), createWriteStream(path));
}

async function startServer(
  archive: string,
): Promise<{ readonly url: string; readonly process: ChildProcess }> {
  const child = fork(fileURLToPath(import.meta.url), [], {
    env: { ...process.env, BENCH_SNAPSHOT_SERVE: archive },
  });
  const [url] = (await once(child, 'message')) as [string];
  return { url, process: child };
}

/** Serves only the endpoints that saving and restoring need. */
async function serve(archive: string): Promise<void> {
  const bodies: Readonly<Record<string, object>> = {
    '/v1/sys/seal-status': {
      type: 'shamir',
      initialized: true,
      sealed: false,
      t: 1,
      n: 1,
      progress: 0,
      nonce: '',
      version: '2.7.2',
      cluster_id: 'bench',
    },
    '/v1/sys/leader': {
      ha_enabled: true,
      is_self: true,
      leader_address: '',
      raft_committed_index: 1,
      raft_applied_index: 1,
    },
  };
  const server = createServer({ keepAliveTimeout: 60_000 }, async (request, response) => {
    const { method, url = '' } = request;
    if (method === 'GET' && url.endsWith('/snapshot')) {
      response.setHeader('Content-Type', 'application/gzip');
      createReadStream(archive, { highWaterMark: 1 << 18 }).pipe(response);
      return;
    }
    request.resume();
    await once(request, 'end');
    if (method !== 'GET') {
      response.writeHead(204).end();
      return;
    }
    const body = bodies[url];
    response.writeHead(body === undefined ? 404 : 200, { 'Content-Type': 'application/json' });
    response.end(JSON.stringify(body ?? { errors: [] }));
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  process.send?.(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
}
