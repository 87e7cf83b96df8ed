import { readFileSync, writeFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';

/** What is measured in addition to the score, in the order of the reports. */
export const figureNames = [
  'create one fake (p95)',
  'create three nodes (p95)',
  'reset (p95)',
  'audited reads in process',
  'reads through the http.Agent',
  'reads over loopback',
  'import of ./testing',
  'seeded cluster runs',
  'wrong fakes that the cluster invariants see',
  'differential fuzz, dev servers',
  'differential fuzz, one unsealed raft node',
  'differential fuzz, one new raft node',
  "castellan's functional tests",
  "hashi-vault-js's own tests",
  'node-vault',
  "HashiCorp's Go client",
  'fuzz inputs of the HTTP parser',
  'fuzz inputs of the HCL reader',
] as const;

export type FigureName = (typeof figureNames)[number];

export interface Figure {
  readonly figure: string;
  readonly holds: boolean;
  readonly command: string;
  /** In UTC. */
  readonly date: string;
  /** The number of cores, and the Node version. */
  readonly machine: string;
}

const path = fileURLToPath(new URL('./figures.json', import.meta.url));

export function readFigures(): Partial<Record<FigureName, Figure>> {
  return JSON.parse(readFileSync(path, 'utf8')) as Partial<Record<FigureName, Figure>>;
}

/** Records a figure in `figures.json` if `VAULT_LIFECYCLE_FIGURES` is `write`. Otherwise it changes no file. */
export function noteFigure(
  name: FigureName,
  figure: string,
  holds: boolean,
  command: string = calledAs(),
): void {
  if (process.env['VAULT_LIFECYCLE_FIGURES'] !== 'write') return;
  const all = readFigures();
  const mine: Figure = {
    figure,
    holds,
    command,
    date: `${new Date().toISOString().slice(0, 16)}Z`,
    machine: `${cpus().length} cores, Node ${process.versions.node}`,
  };
  const next = Object.fromEntries(
    figureNames.flatMap(each => {
      const one = each === name ? mine : all[each];
      return one === undefined ? [] : [[each, one]];
    }),
  );
  writeFileSync(path, `${JSON.stringify(next, undefined, 2)}\n`);
}

/** Returns the current command line, relative to the project root. */
function calledAs(): string {
  const [, script = '', ...args] = process.argv;
  const root = fileURLToPath(new URL('../..', import.meta.url));
  const program = script.startsWith(root) ? script.slice(root.length) : basename(script);
  return ['npx tsx', program, ...args].join(' ');
}
