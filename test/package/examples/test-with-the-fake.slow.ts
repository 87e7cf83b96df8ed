import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { blockOf } from './migration-pages.ts';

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

test("the lasting 503 of docs/testing.md passes within Vitest's default timeout", {
  timeout: 240_000,
}, () => {
  const folder = mkdtempSync(join(tmpdir(), 'testing-page-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { code } = blockOf('testing.md', '## Test a lasting outage');
  buildSync({
    stdin: { contents: code, loader: 'ts', resolveDir: root },
    outfile: join(folder, 'outage.test.mjs'),
    external: ['vitest'],
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node20',
  });
  expect(node(vitest, 'run', '--root', folder)).toMatch(/Tests {2}1 passed \(1\)/);
});
