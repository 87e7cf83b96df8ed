import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { blockOf, outputOf } from './migration-pages.ts';
import { bundleServicePage } from './service-page.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const vitest = 'node_modules/vitest/vitest.mjs';

/** Output of a Node program in this project, colours off. A program that fails throws. */
function node(...args: string[]): string {
  const { NODE_OPTIONS, VITEST, ...env } = process.env;
  return execFileSync(process.execPath, args, {
    cwd: root,
    encoding: 'utf8',
    env: { ...env, NO_COLOR: '1' },
  });
}

test('03-test-with-the-fake passes under vitest, with MSW', { timeout: 240_000 }, () => {
  const output = node(vitest, 'run', '--config', 'examples/vitest.config.ts', '--reporter=verbose');
  expect(output).toMatch(/Tests {2}6 passed \(6\)/);
  expect(output).toContain('with MSW > reads a secret through global fetch');
});

test('03-test-with-the-fake passes under node:test', { timeout: 240_000 }, () => {
  const output = node(
    '--import',
    'tsx',
    '--test',
    '--test-reporter=tap',
    'examples/03-test-with-the-fake.node-test.ts',
  );
  expect(output).toMatch(/^# pass 4$/m);
  expect(output).toMatch(/^# fail 0$/m);
});

test('the test of service.md passes without Vault or PostgreSQL', { timeout: 240_000 }, () => {
  const folder = dirname(bundleServicePage('service.test'));
  expect(node(vitest, 'run', '--root', folder, '--testTimeout=60000')).toMatch(/Tests {2}1 passed \(1\)/);
});

test.for([
  { recipe: 'outage.test.ts', tests: 1, timeoutMs: 5000 },
  // The restore needs a second of CPU time, which a busy machine stretches. On real timers it takes 20 s.
  { recipe: 'procedures.test.ts', tests: 3, timeoutMs: 18_000 },
])(
  'the recipe $recipe passes without waiting in real time',
  { timeout: 240_000 },
  ({ recipe, tests, timeoutMs }) => {
    const folder = mkdtempSync(join(tmpdir(), 'testing-page-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    buildSync({
      entryPoints: [join(root, 'examples/recipes', recipe)],
      outfile: join(folder, 'page.test.mjs'),
      external: ['vitest'],
      bundle: true,
      format: 'esm',
      platform: 'node',
      target: 'node26',
    });
    const output = node(vitest, 'run', '--root', folder, '--testTimeout', String(timeoutMs));
    expect(output).toContain(`Tests  ${tests} passed (${tests})`);
  },
);

/** Runs the fixture program of docs/testing.md in a new process, in which no engine is loaded yet. */
function runWithFixture(json: string, edit: (code: string) => string): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'testing-page-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'fixture.json');
  writeFileSync(file, json);
  const code = blockOf('testing.md', '**Await a `seed`').code.replace(
    "'./fixture.json'",
    JSON.stringify(file),
  );
  return outputOf({ language: 'ts', code: edit(code) }, { folder, env: {} });
}

const credentials = "fake.fetch('/v1/database/creds/app', { headers: { 'X-Vault-Token': fake.keys.root } })";

test.each(['await', 'void'])(
  'the fixture of docs/testing.md serves credentials after "%s fake.seed"',
  async keyword => {
    const json = readFileSync(join(root, 'examples/recipes/fixture.json'), 'utf8');
    const output = runWithFixture(
      json,
      code => `${code.replace('await', keyword)} console.log((await ${credentials}).status);`,
    );
    expect(await output).toBe('200');
  },
);

test('a bad fixture that is not awaited fails a program that expects its request to fail', async () => {
  const output = runWithFixture(
    '{"writes":[{"path":"none/a"}]}',
    code => `${code.replace('await', 'void')} await ${credentials}.catch(() => {});`,
  );
  await expect(output).rejects.toThrow('seed.writes[0] (none/a)');
});
