// Injects one bug at a time into a copy of the fake, and runs clusters until an invariant breaks. Every bug must be
// detected. It runs on demand and takes some minutes:
//   npx tsx test/model/fake/run-mutants.ts [--runs 300] [part of a description]
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { noteFigure } from '../../fidelity/figures.ts';
import { type Mutant, mutants } from './mutants.ts';

const { values, positionals } = parseArgs({
  options: { runs: { type: 'string', default: '300' } },
  allowPositionals: true,
});
const root = fileURLToPath(new URL('../../..', import.meta.url));
const copy = mkdtempSync(join(tmpdir(), 'mutants-'));
const wanted = mutants.filter(({ what, file }) => `${file} ${what}`.includes(positionals[0] ?? ''));

try {
  for (const part of ['src', 'test/model/fake', 'test/fidelity', 'package.json', 'tsconfig.json']) {
    cpSync(join(root, part), join(copy, part), { recursive: true });
  }
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
  const untouched = firstBroken();
  if (untouched !== undefined) throw new Error(`an invariant breaks without any change: ${untouched}`);
  const survivors = wanted.filter(mutant => !kill(mutant));
  console.log(`${wanted.length - survivors.length} of ${wanted.length} seen within ${values.runs} runs`);
  if (wanted.length === mutants.length) {
    noteFigure(
      'wrong fakes that the cluster invariants see',
      `${wanted.length - survivors.length} of ${wanted.length}, each within ${values.runs} runs`,
      survivors.length === 0,
    );
  }
  process.exitCode = survivors.length === 0 ? 0 : 1;
} finally {
  rmSync(copy, { recursive: true });
}

/** Returns whether an invariant detects the mutant. */
function kill({ file, what, from, to }: Mutant): boolean {
  const path = join(copy, 'src/testing', file);
  const source = readFileSync(path, 'utf8');
  const at = source.indexOf(from);
  if (at < 0) throw new Error(`${file}: no longer has the code that '${what}' changes`);
  writeFileSync(path, source.slice(0, at) + to + source.slice(at + from.length));
  const broken = firstBroken();
  writeFileSync(path, source);
  console.log(broken === undefined ? `SURVIVED ${what}` : `seen     ${what} (${broken.slice(0, 160)})`);
  return broken !== undefined;
}

/** The first invariant that breaks, or undefined when none does. */
function firstBroken(): string | undefined {
  const args = ['test/model/fake/cluster-runs.ts', '--runs', values.runs, '--until-broken'];
  const { status, stdout, stderr } = spawnSync(process.execPath, ['--import', 'tsx', ...args], {
    cwd: copy,
    encoding: 'utf8',
    timeout: 600_000,
    maxBuffer: 1 << 26,
  });
  if (status === 0) return undefined;
  return stdout.split('\n')[0] || (stderr.trim().split('\n').at(-1) ?? 'exited during startup');
}
