import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';

const root = fileURLToPath(new URL('../../..', import.meta.url));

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
  const vitest = 'node_modules/vitest/vitest.mjs';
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
