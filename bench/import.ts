import { execFile } from 'node:child_process';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

/** What loading one subpath of the built package costs a fresh Node, over a fresh Node that loads an empty file. */
export interface ImportCost {
  readonly subpath: string;
  readonly ms: number;
  readonly rssMiB: number;
}

const run = promisify(execFile);
const dist = new URL('../dist/', import.meta.url);
const rounds = 15;

const program = `
const started = performance.now();
await import(process.argv[1]);
const ms = performance.now() - started;
console.log(JSON.stringify({ ms, rss: process.memoryUsage().rss }));
`;

interface Run {
  readonly ms: number;
  readonly rss: number;
}

async function once(what: string): Promise<Run> {
  // No variables: NODE_EXTRA_CA_CERTS alone can triple the time that Node takes to start.
  const { stdout } = await run(process.execPath, ['--input-type=module', '-e', program, what], { env: {} });
  return JSON.parse(stdout) as Run;
}

function median(values: readonly number[]): number {
  return [...values].sort((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}

/** Rounds that alternate between the subpath and nothing: of times the least disturbed, of memory the median. */
export async function measureImport(subpath: string, file: string, folder: URL = dist): Promise<ImportCost> {
  const url = new URL(file, folder).href;
  const empty = pathToFileURL(fileURLToPath(new URL('import-nothing.mjs', import.meta.url))).href;
  const costs: Run[] = [];
  const bare: Run[] = [];
  for (let round = 0; round < rounds; round++) {
    bare.push(await once(empty));
    costs.push(await once(url));
  }
  return {
    subpath,
    ms: Math.min(...costs.map(cost => cost.ms)) - Math.min(...bare.map(cost => cost.ms)),
    rssMiB: (median(costs.map(cost => cost.rss)) - median(bare.map(cost => cost.rss))) / 2 ** 20,
  };
}

/** The costs as rows of a table. Needs `npm run build`. */
export async function importRows(): Promise<readonly object[]> {
  const rows: object[] = [];
  for (const [subpath, file, boundMs, boundMiB] of [
    ['.', 'index.js', 10, 4],
    ['./shamir', 'shamir/index.js', undefined, undefined],
    ['./testing', 'testing/index.js', 30, undefined],
  ] as const) {
    const { ms, rssMiB } = await measureImport(subpath, file);
    const holds = ms <= (boundMs ?? Infinity) && rssMiB <= (boundMiB ?? Infinity);
    rows.push({ subpath, 'import ms': ms.toFixed(1), 'RSS MiB': rssMiB.toFixed(1), holds });
  }
  return rows;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) console.table(await importRows());
