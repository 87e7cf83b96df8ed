import type { Cases } from '../project.ts';
import type { Tool } from '../tools.ts';

const test = `import { useEverything } from './everything.js';
  it('works', async () => console.log(await useEverything()));`;

function runner(tools: readonly Tool[], head: string, line: string): Cases[string] {
  return async project => {
    await project.install(...tools);
    project.write({ 'app.test.js': `${head}\n${test}` });
    await project.expect(line, /it works/);
  };
}

export const testRunners: Cases = {
  vitest: runner(
    ['vitest'],
    "import { it } from 'vitest';",
    'vitest run --testTimeout 300000 --reporter verbose',
  ),
  'node-test': runner([], "import { it } from 'node:test';", 'node --test app.test.js'),
  mocha: runner(['mocha'], '', 'mocha --timeout 300000 app.test.js'),
  'bun-test': runner(['bun'], "import { it } from 'bun:test';", 'bun test --timeout 300000'),
  'deno-test': runner(['deno', 'typescript'], 'const it = Deno.test;', 'deno test -A app.test.js'),
};
