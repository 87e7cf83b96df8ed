// Applies one mutant at a time to a copy of ./shamir, and expects its tests to fail. It takes some minutes:
//   npx tsx test/unit/shamir/mutation/shamir.ts [part of a description]
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Mutant, mutants } from './shamir-mutants.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
const copy = mkdtempSync(join(tmpdir(), 'mutants-'));
// The slow ones come last, and only when the others noticed nothing.
const quick = ['gf256', 'twin', 'split', 'combine', 'reissue', 'share-text', 'vault-vectors', 'diagnose'].map(
  name => `test/unit/shamir/${name}.test.ts`,
);
const thorough = ['uniform.slow', 'wiping.test', 'data-independence.slow'].map(
  name => `test/unit/shamir/${name}.ts`,
);
const wanted = mutants.filter(({ what, file }) => `${file} ${what}`.includes(process.argv[2] ?? ''));

try {
  for (const part of [
    'src/core',
    'src/shamir',
    'test/unit/shamir',
    'test/unit/shamir/vectors',
    'package.json',
    'tsconfig.json',
  ]) {
    cpSync(join(root, part), join(copy, part), { recursive: true });
  }
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
  writeFileSync(
    join(copy, 'vitest.config.js'),
    'export default { test: { include: ["test/**/*.{test,slow}.ts"], bail: 1, pool: "threads", maxWorkers: 1, isolate: false, testTimeout: 60_000 } };\n',
  );

  const untouched = runTests(quick) ?? runTests(thorough);
  if (untouched !== undefined) throw new Error(`the tests fail without any change: ${untouched}`);
  console.log(`without a change all tests pass; now ${wanted.length} changes`);
  const survivors = wanted.filter(mutant => !kill(mutant));
  console.log(`${wanted.length - survivors.length} of ${wanted.length} killed`);
  process.exitCode = survivors.length === 0 ? 0 : 1;
} finally {
  rmSync(copy, { recursive: true });
}

/** Whether a test noticed the change. */
function kill({ file, what, from, to }: Mutant): boolean {
  const path = join(copy, 'src/shamir', `${file}.ts`);
  const source = readFileSync(path, 'utf8');
  const at = source.indexOf(from);
  if (at < 0) throw new Error(`${file}: no longer holds what '${what}' changes`);
  writeFileSync(path, source.slice(0, at) + to + source.slice(at + from.length));
  const killer = runTests(quick) ?? runTests(thorough);
  writeFileSync(path, source);
  console.log(
    `${killer === undefined ? 'SURVIVED' : 'killed  '} ${file}: ${what}${killer === undefined ? '' : ` (${killer})`}`,
  );
  return killer !== undefined;
}

/** The first test that fails, or undefined when all pass. */
function runTests(files: readonly string[]): string | undefined {
  const vitest = join(root, 'node_modules/vitest/vitest.mjs');
  const { status, stdout } = spawnSync(process.execPath, [vitest, 'run', '--reporter=json', ...files], {
    cwd: copy,
    encoding: 'utf8',
    env: { ...process.env, VAULT_LIFECYCLE_TRIALS: '200' },
    maxBuffer: 1 << 28,
    timeout: 180_000,
    killSignal: 'SIGKILL', // with its threads, which a mutant may have sent into an endless loop
  });
  if (status === 0) return undefined;
  if (status === null) return 'timed out';
  return /"status":"failed","title":"((?:[^"\\]|\\.)*)"/.exec(stdout)?.[1] ?? 'a file does not load';
}
