// One measurement of open-snapshot.ts, in a new process: JOB FILE SHARE PATH.
import { openSnapshot } from '../src/lifecycle/snapshot-reader/open-snapshot.ts';
import { verifySnapshot } from '../src/node/archive.ts';
import { fileSource } from '../src/node/index.ts';

export interface Figure {
  readonly ms: number;
  readonly cpuMs: number;
  readonly peakMiB: number;
}

export type Job = 'verifySnapshot' | 'open and get' | 'open and prove';

const [job, file = '', share = '', path = ''] = process.argv.slice(2);
const source = fileSource(file);
const open = () => openSnapshot(source, { shares: [share] });
const jobs: Record<Job, () => Promise<boolean>> = {
  verifySnapshot: async () => (await verifySnapshot(source())).ok,
  'open and get': async () => (await (await open()).secrets('secret').get(path)).data['path'] === path,
  'open and prove': async () => (await (await open()).prove()).ok,
};

// Not maxRSS: on Linux it starts at the size of the parent.
let peak = 0;
const sample = (): void => {
  peak = Math.max(peak, process.memoryUsage.rss());
};
setInterval(sample, 20).unref();
const [started, cpu] = [performance.now(), process.cpuUsage()];
if (!(await jobs[job as Job]())) throw new Error(`${job} returned a wrong result`);
const { user, system } = process.cpuUsage(cpu);
sample();
const figure: Figure = {
  ms: performance.now() - started,
  cpuMs: (user + system) / 1000,
  peakMiB: peak / 2 ** 20,
};
console.log(JSON.stringify(figure));
