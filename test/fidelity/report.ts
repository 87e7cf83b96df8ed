import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { type Figure, type FigureName, figureGoals, figureNames, type readFigures } from './figures.ts';
import type { KillCount } from './kill-rate.ts';
import { nameOf, type Operation } from './operations.ts';
import type { Provenance } from './recording.ts';
import type { KnownDivergence } from './register.ts';
import { allFlavors } from './scenario.ts';
import { type Figures, rate, type Score } from './score.ts';

const scorePath = fileURLToPath(new URL('./score.json', import.meta.url));
const reportPath = fileURLToPath(new URL('../../FIDELITY.md', import.meta.url));
const speedPath = fileURLToPath(new URL('../../bench/fake.md', import.meta.url));

export interface Findings {
  readonly score: Score;
  readonly kills: readonly KillCount[];
  readonly register: readonly KnownDivergence[];
  readonly operations: readonly Operation[];
  readonly provenance: readonly Provenance[];
  readonly figures: ReturnType<typeof readFigures>;
  /** The share of leaves in bodies that may be lower on the real server. */
  readonly toleratedBodyLeaves: number;
}

export function readScore(): Score {
  return JSON.parse(readFileSync(scorePath, 'utf8')) as Score;
}

export function writeScore(score: Score): void {
  const { perOperation, ...figures } = score;
  const lines = perOperation.map(each => `    ${JSON.stringify(each)}`).join(',\n');
  const head = JSON.stringify(figures, undefined, 2).replace(/\n\}$/, '');
  writeFileSync(scorePath, `${head},\n  "perOperation": [\n${lines}\n  ]\n}\n`);
}

export function writeReport(findings: Findings): void {
  writeFileSync(reportPath, reportText(findings));
  writeFileSync(speedPath, speedText(findings.figures));
}

/** The text of FIDELITY.md. The same findings give the same text. */
function reportText({
  score,
  kills,
  register,
  operations,
  provenance,
  figures,
  toleratedBodyLeaves,
}: Findings): string {
  const made = kills.reduce((total, each) => total + each.made, 0);
  const killed = kills.reduce((total, each) => total + each.killed, 0);
  const mutatorCount = new Set(kills.map(({ mutator }) => mutator)).size;
  const asked = new Set(score.perOperation.map(({ operation }) => operation));
  const not = operations.filter(each => !asked.has(nameOf(each)));
  return `# Fidelity of the fake

How often the fake answers like the real servers. \`npx tsx test/fidelity/run.ts --report\` writes this file.

${table(
  ['Answers that are equal', ...allFlavors],
  [
    ['in everything', ...each(score, ({ strict }) => `**${rate(strict)}**`)],
    ['in status', ...each(score, ({ status }) => rate(status))],
    ['in their keys and types', ...each(score, ({ shape }) => rate(shape))],
    ['in status and text of a refusal', ...each(score, ({ error }) => rate(error))],
    ['answers compared', ...each(score, ({ strict }) => String(strict.of))],
  ],
)}

- ${score.scenarios} scenarios send ${score.interactions} requests to the four servers together.
- The four servers list ${score.operations.listed} operations in this scope. The scenarios use ${score.operations.asked} of them, and ${score.operations.covered} with
  a success and an error.
- Known differences count as unequal. They are listed below.

## Known differences

${register.length === 0 ? 'None.' : register.map(divergence).join('\n')}

## Other evidence

Each has the last result of its command, and speaks of the fake of that date. The fake of November 2026 had no flavor
\`vault-2.0\`, no auto-unseal and fewer engines. Run the command with \`VAULT_LIFECYCLE_FIGURES=write\` to put a new one here.
[bench/fake.md](bench/fake.md) has the speed of the fake.

${figureNames
  .filter(name => !isSpeed(figures[name]))
  .map(name => evidence(name, figures[name]))
  .join('\n')}

## How answers are compared

\`test/fidelity/scenarios/\` has the requests. The same ones go to a real server, started for each file, and to the fake. Status,
headers and body must be equal. \`null\` is not the same as a missing field, 204 is not 200, keys and lists keep their order, and
error messages are equal to the letter. The date and the headers of the connection are left out.

**Random values** are renamed, not ignored. A token becomes \`<token-s#1>\` by its form, and has the same name wherever it comes
again. ${percent(score.renamedLeaves)} of all values are renamed, and ${percent(score.renamedBodyLeaves)} of those in bodies.

**Times** must have the same form and lie as far from the start of the scenario. Seconds that run down may be lower on the real
server by the time that it took, at least 2. These are ${percent(toleratedBodyLeaves)} of the values in bodies.

**Ciphertexts, signatures and keys** are compared by prefix and length. Other steps decrypt and verify them. With known keys they are
compared to the byte. Only lists that are sorted by such values may have another order (\`test/fidelity/classes.ts\`).

**Does the comparison notice mistakes?** ${mutatorCount} kinds of mistakes were put into ${made} recorded answers. It noticed ${killed}
(${rate({ equal: killed, of: made })}).

An operation is a method and a path of \`GET sys/internal/specs/openapi\` (\`test/fidelity/operations.json\`). The four servers had
KV 1 and 2, transit, AppRole, userpass and JWT mounted.

\`\`\`sh
npm run servers                                       # installs the real servers
npx tsx test/fidelity/run.ts                          # compares everything, prints each difference
npx tsx test/fidelity/run.ts --only scenarios/kv      # some files
npx tsx test/fidelity/run.ts --recorded               # compares with the recordings, without a server
npx tsx test/fidelity/run.ts --record --report        # new recordings, new figures
\`\`\`

The slow tests compare the fake with the recordings, and fail when a figure falls.

## Recorded on

${table(
  ['flavour', 'server', 'made from', 'recorded'],
  provenance.map(({ flavor, build, source, date }) => [flavor, build, source, date]),
)}

That build of Vault 1.21 has no logins for clouds, GitHub or Okta. Their scenarios (\`dev-full\`) are recorded on Vault 1.21.2 from
conda-forge, with stand-ins on loopback for the providers.

## Per operation

How many answers are equal. Four numbers mean: in everything, in status, in keys and types, in the text of a refusal.

${table(
  ['operation', ...allFlavors, 'success', 'error'],
  score.perOperation.map(({ operation, flavors, succeeded, failed }) => [
    `\`${operation}\``,
    ...allFlavors.map(flavor => cell(flavors[flavor])),
    succeeded ? 'yes' : 'no',
    failed ? 'yes' : 'no',
  ]),
)}

## Operations without a scenario

${not.map(each => `\`${nameOf(each)}\``).join(', ')}
`;
}

function speedText(figures: Findings['figures']): string {
  return `# Speed of the fake

\`npx tsx test/fidelity/run.ts --report\` writes this file. To measure again, run a command of the table with
\`VAULT_LIFECYCLE_FIGURES=write\` on a quiet machine.

${table(
  ['what', 'figure', 'goal', 'reached', 'command', 'when, on'],
  figureNames.filter(name => isSpeed(figures[name])).map(name => speedRow(name, figures[name])),
)}
`;
}

/** Speeds are measured by a bench. */
function isSpeed(figure: Figure | undefined): boolean {
  return figure?.command.includes(' bench/') ?? false;
}

function speedRow(name: FigureName, figure: Figure | undefined): string[] {
  const { figure: said = '', holds = false, command = '', date = '', machine = '' } = figure ?? {};
  return [name, said, figureGoals[name], holds ? 'yes' : '**no**', `\`${command}\``, `${date}, ${machine}`];
}

function evidence(name: FigureName, figure: Figure | undefined): string {
  if (figure === undefined) return `- **${name}**: not measured yet. Goal: ${figureGoals[name]}.`;
  const { figure: said, holds, command, date, machine } = figure;
  const goal = `${holds ? 'Goal' : '**Missed goal**'}: ${figureGoals[name]}.`;
  return `- **${name}**: ${said}. ${goal}\\\n  \`${command}\` (${date}, ${machine})`;
}

function divergence({ id, flavors, steps, paths, reason }: KnownDivergence): string {
  const where = steps.join(', ') + (paths === undefined ? '' : ` (${paths.join(', ')})`);
  return `- **${id}**, ${flavors?.join(', ') ?? 'all servers'}: ${reason}\\\n  In ${where}`;
}

function each(score: Score, show: (figures: Figures) => string): string[] {
  return allFlavors.map((flavor: FakeFlavor) => show(score.flavors[flavor]));
}

function cell(figures: Figures | undefined): string {
  if (figures === undefined) return '';
  const { strict, status, shape, error } = figures;
  const all = [strict, status, shape, error];
  if (all.every(({ equal, of }) => equal === of)) return `all ${strict.of}`;
  return all.map(({ equal, of }) => `${equal}/${of}`).join(' ');
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map(text => text.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

function percent(share: number): string {
  return `${(100 * share).toFixed(1)} %`;
}
