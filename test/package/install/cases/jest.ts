import { ok } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../pack.ts';
import type { Cases, Project } from '../project.ts';

const command = 'jest --runInBand --testTimeout 300000 --cacheDirectory .cache';
const babel = { presets: [['@babel/preset-env', { targets: { node: 'current' } }]] };

const test = `import { useEverything } from './everything.js';
  it('works', async () => console.log(await useEverything()));`;

const enginesTest = `import { createFakeVault } from '@org/vault-lifecycle/testing';
  it('loads several engines and the listener', async () => {
    const fake = createFakeVault();
    fake.seed({ mounts: { pki: 'pki', ssh: 'ssh', transit: 'transit' } });
    await (await fake.listen()).close();
    await fake.seed({ writes: [{ path: 'transit/keys/app' }] });
  });`;

const mockTest = `jest.mock('@org/vault-lifecycle');
  it('mocks a module', () => {
    const { openSession, VaultClient } = require('@org/vault-lifecycle');
    expect([openSession, new VaultClient().kv].map(jest.isMockFunction)).toEqual([true, true]);
  });
  it('spies on an export', () => {
    jest.spyOn(require('@org/vault-lifecycle/node'), 'fromEnv').mockReturnValue('replaced');
    expect(require('@org/vault-lifecycle/node').fromEnv()).toBe('replaced');
  });`;

const resetTest = `it.each(['resetModules', 'isolateModules'])('the fake survives %s', async method => {
    let testing;
    const load = () => { testing = require('@org/vault-lifecycle/testing'); };
    if (method === 'resetModules') load();
    jest[method](load);
    const { VaultClient } = require('@org/vault-lifecycle');
    const fake = testing.createFakeVault({ url: 'http://vault.invalid' });
    fake.seed({ mounts: { database: 'database' } });
    const { url: address, transport, keys, clock } = fake;
    const vault = new VaultClient({ address, transport, token: keys.root, clock: clock.forClient });
    await expect(vault.read('database/creds/nobody')).rejects.toThrow('400 unknown role');
  });`;

const mswTest = `import { createFakeVault } from '@org/vault-lifecycle/testing';
  import { mswHandlers } from '@org/vault-lifecycle/testing/msw';
  import { http } from 'msw';
  import { setupServer } from 'msw/node';
  it('works', async () => {
    const server = setupServer(...mswHandlers(createFakeVault(), http, 'https://vault.invalid'));
    server.listen({ onUnhandledRequest: 'error' });
    const response = await fetch('https://vault.invalid/v1/sys/health').finally(() => server.close());
    expect(await response.json()).toMatchObject({ sealed: false });
    console.log('it works');
  });`;

/** Runs Jest in a CommonJS project. */
async function runJest(project: Project, config?: object): Promise<void> {
  project.write({ 'package.json': { private: true, jest: config } });
  await project.expect(command, /it works/);
  // Another run would take `raft.snap` for an obsolete snapshot of Jest's, and fail.
  await project.run('rm -rf files-*');
}

/** Returns the code block of the manual that begins with `start`. */
function fromManual(start: string): string {
  const blocks = readFileSync(join(root, 'docs/install.md'), 'utf8').split(/^```\w*\n/m);
  const block = blocks.find(text => text.startsWith(start));
  ok(block, `docs/install.md has no code that begins with ${start}`);
  return block;
}

/** Runs both of the manual's recipes for a project whose tests use jsdom. */
async function followJsdomAdvice(project: Project, wrapper = ''): Promise<void> {
  for (const [testEnvironment, head] of [
    ['jsdom', fromManual('/** @jest-environment')],
    ['./jsdom-environment.cjs', "it('has a DOM', () => expect(document.body).toBeDefined());"],
  ]) {
    project.write({
      'jsdom-environment.cjs': fromManual('// jsdom-environment.cjs'),
      'jest.config.js': `module.exports = ${wrapper}(${JSON.stringify({ testEnvironment })});`,
      'app.test.js': head + test,
      'reset.test.js': head + resetTest,
    });
    await runJest(project);
  }
}

function unconfigured(tool: 'jest' | 'jest-29'): Cases[string] {
  return async project => {
    await project.install(tool);
    await project.use('esbuild');
    project.write({ 'app.js': test, 'mock.test.js': mockTest, 'reset.test.js': resetTest });
    // This only turns the imports of the fixtures into `require`.
    await project.run('esbuild app.js --bundle --packages=external --platform=node --outfile=app.test.js');
    await runJest(project);
  };
}

export const jest: Cases = {
  'jest-29': unconfigured('jest-29'),
  'jest-30': unconfigured('jest'),

  async 'jest-esm'(project) {
    await project.install('jest');
    project.write({ 'app.test.js': test, 'engines.test.js': enginesTest });
    await project.expect(`NODE_OPTIONS=--experimental-vm-modules ${command} --transform {}`, /it works/);
  },

  async 'jest-babelrc'(project) {
    await project.install('jest');
    project.write({ '.babelrc': babel, 'app.test.js': test, 'mock.test.js': mockTest });
    await runJest(project);
  },

  /** jsdom does not set the condition `node-addons`, so Jest gets the ES modules without the manual's recipes. */
  async 'jest-jsdom'(project) {
    await project.install('jest-29');
    project.write({ '.babelrc': babel });
    await followJsdomAdvice(project);
  },

  async 'jest-next'(project) {
    await project.install('next', 'jest-29');
    project.write({ 'app/page.js': 'export default () => null;' });
    await followJsdomAdvice(project, "require('next/jest')({ dir: './' })");
  },

  async 'jest-msw'(project) {
    const config = fromManual('// jest.config.js');
    await project.install('jest');
    project.write({ '.babelrc': babel, 'app.test.js': mswTest, 'jest.config.js': config });
    await runJest(project);
  },

  async 'jest-pnpm'(project) {
    await project.use('pnpm');
    await project.run('pnpm add "$TARBALL"');
    await project.add('jest');
    project.write({ 'babel.config.json': babel, 'app.test.js': test });
    await runJest(project);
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
    await runJest(project, { preset: 'ts-jest' });
  },
};
