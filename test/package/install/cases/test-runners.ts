import { ok } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../pack.ts';
import type { Cases, Project } from '../project.ts';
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

const jest = 'jest --testTimeout 300000 --cacheDirectory .cache';
const babel = { presets: [['@babel/preset-env', { targets: { node: 'current' } }]] };

/** Runs Jest in a CommonJS project, with the configuration that the manual shows. */
async function runJest(project: Project, transform: 'Babel' | 'ts-jest'): Promise<void> {
  const manual = readFileSync(join(root, 'docs/install.md'), 'utf8');
  const [config] = new RegExp(`// jest.config.js, with ${transform}\n[^\`]+`).exec(manual) ?? [];
  ok(config, `docs/install.md has no configuration for ${transform}`);
  project.write({ 'package.json': { private: true }, 'jest.config.js': config });
  await project.expect(jest, /it works/);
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
  'jest-esm': runner(['jest'], '', `NODE_OPTIONS=--experimental-vm-modules ${jest} --transform {}`),

  async 'jest-babelrc'(project) {
    await project.install('jest');
    project.write({ '.babelrc': babel, 'app.test.js': test });
    await runJest(project, 'Babel');
  },

  async 'jest-msw'(project) {
    await project.install('jest');
    project.write({
      '.babelrc': babel,
      'app.test.js': `import { createFakeVault } from '@org/vault-lifecycle/testing';
        import { mswHandlers } from '@org/vault-lifecycle/testing/msw';
        import { http } from 'msw';
        import { setupServer } from 'msw/node';
        it('works', async () => {
          const server = setupServer(...mswHandlers(createFakeVault(), http, 'https://vault.invalid'));
          server.listen({ onUnhandledRequest: 'error' });
          const response = await fetch('https://vault.invalid/v1/sys/health').finally(() => server.close());
          expect(await response.json()).toMatchObject({ sealed: false });
          console.log('it works');
        });`,
    });
    await runJest(project, 'Babel');
  },

  async 'jest-pnpm'(project) {
    await project.use('pnpm');
    await project.run('pnpm add "$TARBALL"');
    await project.add('jest');
    project.write({ 'babel.config.json': babel, 'app.test.js': test });
    await runJest(project, 'Babel');
  },

  async 'ts-jest'(project) {
    await project.install('jest');
    await project.run(
      'for name in client everything; do (echo // @ts-nocheck; cat $name.js) >$name.ts; rm $name.js; done',
    );
    await project.run("sed -i.old 's/client.js/client/' everything.ts");
    project.write({
      'tsconfig.json': {
        compilerOptions: { module: 'commonjs', target: 'es2022', strict: true, esModuleInterop: true },
      },
      'app.test.ts': `import { createFakeVault } from '@org/vault-lifecycle/testing';
        it('has types', () => expect(createFakeVault().url.length).toBeGreaterThan(0));
        ${test.replace('.js', '')}`,
    });
    await runJest(project, 'ts-jest');
  },
};
