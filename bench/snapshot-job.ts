// One measurement of bench/snapshot.ts, in a process of its own: bundled, and run by plain Node, so that the peak of
// its memory is that of the work alone. The bare jobs load nothing of the package.
import { once } from 'node:events';
import { createReadStream, createWriteStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { get, type IncomingMessage, request } from 'node:http';
import { pipeline } from 'node:stream/promises';

export interface Job {
  readonly name: string;
  readonly url: string;
  /** The archive to upload or inspect. */
  readonly archive: string;
  /** Where to save. */
  readonly target: string;
}

export interface Figure {
  /** Of the part that is compared. */
  readonly ms: number;
  readonly cpuMs: number;
  readonly rssMiB: number;
}

const jobs: Readonly<Record<string, (job: Job) => Promise<number>>> = {
  async 'save: node:http piped to disk, unverified'({ url, target }) {
    return await timed(async () => {
      const [response] = (await once(get(`${url}/v1/sys/storage/raft/snapshot`), 'response')) as [
        IncomingMessage,
      ];
      await pipeline(response, createWriteStream(target));
      // What is compared with it is on the disk when it is done.
      const file = await open(target, 'r+');
      await file.sync();
      await file.close();
    });
  },
  async 'save: saveSnapshot, verified'({ url, target }) {
    const { fileSink, saveSnapshot, VaultClient } = await ours();
    const vault = new VaultClient({ address: url, token: 'bench' });
    return await timed(async () => {
      const { bytes } = await saveSnapshot(vault, fileSink(target), { onProgress() {} });
      if (bytes === 0) throw new Error('nothing was saved');
    });
  },
  async 'upload: file piped to node:http, unverified'({ url, archive }) {
    return await timed(async () => {
      const outgoing = request(`${url}/v1/sys/storage/raft/snapshot`, { method: 'POST' });
      const responded = once(outgoing, 'response') as Promise<[IncomingMessage]>;
      await pipeline(createReadStream(archive), outgoing);
      const [response] = await responded;
      response.resume();
      await once(response, 'end');
    });
  },
  async 'upload: second pass of restoreSnapshot'({ url, archive }) {
    const { fileSource, restoreSnapshot, VaultClient } = await ours();
    const vault = new VaultClient({ address: url, token: 'bench' });
    let startedMs = 0;
    let endedMs = 0;
    await restoreSnapshot(vault, fileSource(archive), {
      onProgress({ phase }) {
        if (phase === 'verify') startedMs = performance.now();
        if (phase === 'upload') endedMs = performance.now();
      },
    });
    return endedMs - startedMs;
  },
  async 'upload: restoreSnapshot, both passes'({ url, archive }) {
    const { fileSource, restoreSnapshot, VaultClient } = await ours();
    const vault = new VaultClient({ address: url, token: 'bench' });
    return await timed(async () => {
      const { state } = await restoreSnapshot(vault, fileSource(archive));
      if (state !== 'applied') throw new Error(state);
    });
  },
  async 'inspect: inspectSnapshot'({ archive }) {
    const { fileSource, inspectSnapshot } = await ours();
    return await timed(async () => {
      const { verdict } = await inspectSnapshot(fileSource(archive)());
      if (!verdict.ok) throw new Error('the archive was rejected');
    });
  },
};

async function ours() {
  const [client, lifecycle, node, archive, transport] = await Promise.all([
    import('../src/index.ts'),
    import('../src/lifecycle/index.ts'),
    import('../src/node/index.ts'),
    import('../src/node/archive.ts'),
    import('../src/node/platform.ts'),
  ]);
  return { ...client, ...lifecycle, ...node, ...archive, ...transport };
}

async function timed(work: () => Promise<void>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}

const job = JSON.parse(process.env['BENCH_SNAPSHOT_JOB'] ?? '') as Job;
const before = process.cpuUsage();
const ms = await jobs[job.name]?.(job);
if (ms === undefined) throw new Error(`there is no job "${job.name}"`);
const { user, system } = process.cpuUsage(before);
const figure: Figure = {
  ms,
  cpuMs: (user + system) / 1000,
  rssMiB: process.resourceUsage().maxRSS / 1024,
};
process.send?.(figure);
process.disconnect();
