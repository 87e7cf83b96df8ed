import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { type BuildOptions, build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { installedBoundBytes, measureSizes } from '../../bench/size.ts';
import { pack } from './install/pack.ts';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../..', import.meta.url));
const project = mkdtempSync(join(tmpdir(), 'consumer-'));
const installed = join(project, 'node_modules', '@org', 'vault-lifecycle');

interface Manifest {
  readonly exports: Readonly<Record<string, unknown>>;
  readonly dependencies?: object;
  readonly peerDependencies?: object;
  readonly optionalDependencies?: object;
  readonly scripts?: Readonly<Record<string, string>>;
}
const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Manifest;
const subpaths = Object.keys(manifest.exports).filter(subpath => subpath !== './package.json');
const names = subpaths.map(subpath => `@org/vault-lifecycle${subpath.slice(1)}`);

/** A consumer's program, which imports every subpath. */
const consumer = `
import { isVaultError, openSession, appRole, VaultClient, type VaultErrorCode } from '@org/vault-lifecycle';
import { api } from '@org/vault-lifecycle/api';
import { bootstrapCluster, saveSnapshot, unsealNode } from '@org/vault-lifecycle/lifecycle';
import { secretCache } from '@org/vault-lifecycle/secrets';
import { combine, split } from '@org/vault-lifecycle/shamir';
import { firstOf, wrappedSecretId } from '@org/vault-lifecycle/auth/methods';
import { verifySnapshot } from '@org/vault-lifecycle/raft/archive';
import { fileSink, fromEnv } from '@org/vault-lifecycle/node';
import { createFakeCluster, createFakeVault } from '@org/vault-lifecycle/testing';
import { mswHandlers } from '@org/vault-lifecycle/testing/msw';
export * as engines from '@org/vault-lifecycle/engines';
export * as audit from '@org/vault-lifecycle/audit';
export * as policy from '@org/vault-lifecycle/policy';

const vault = new VaultClient({ address: 'http://127.0.0.1:1' });
export async function use(): Promise<string> {
  const status = await vault.sys.sealStatus();
  // @ts-expect-error a misspelt route does not compile
  await vault.request('GET /sys/seal-statsu');
  const code: VaultErrorCode | undefined = isVaultError(status) ? status.code : undefined;
  return \`\${status.version} \${code}\`;
}
export const all: readonly unknown[] = [api, openSession, appRole, firstOf, wrappedSecretId, bootstrapCluster, saveSnapshot, unsealNode, secretCache,
  combine, split, verifySnapshot, fileSink, fromEnv, createFakeCluster, createFakeVault, mswHandlers];
`;

beforeAll(async () => {
  const tarball = await pack(project);
  writeFileSync(
    join(project, 'package.json'),
    JSON.stringify({ name: 'consumer', private: true, type: 'module' }),
  );
  await run('npm', ['install', '--offline', '--no-audit', '--no-fund', tarball], { cwd: project });
}, 180_000);
afterAll(() => rmSync(project, { recursive: true, force: true }));

describe('the packed package, installed into an empty project', () => {
  it('has no dependencies and no install scripts', () => {
    expect(
      manifest.dependencies ?? manifest.peerDependencies ?? manifest.optionalDependencies,
    ).toBeUndefined();
    expect(readdirSync(join(project, 'node_modules')).filter(name => !name.startsWith('.'))).toEqual([
      '@org',
    ]);
    // `prepare` builds a clone or a git dependency; it does not run for a package from a registry.
    for (const hook of ['preinstall', 'install', 'postinstall'])
      expect(manifest.scripts?.[hook]).toBeUndefined();
  });

  it.each([
    ['the ES module', [], true],
    ['a CommonJS copy where it cannot load ES modules', ['--no-experimental-require-module'], false],
  ])('gives require, for every subpath, %s', async (_, flags, shared) => {
    const program = `
      import { deepEqual } from 'node:assert/strict';
      import { createRequire } from 'node:module';
      for (const name of ${JSON.stringify(names)}) {
        const [required, imported] = [createRequire(import.meta.url)(name), await import(name)];
        deepEqual(Object.keys(required).sort(), Object.keys(imported));
        console.log(required === imported);
      }`;
    const { stdout } = await run(process.execPath, [...flags, '--input-type=module', '-e', program], {
      cwd: project,
    });
    expect(stdout).toBe(`${shared}\n`.repeat(names.length));
  });

  it.each<BuildOptions>([
    { platform: 'node' },
    { platform: 'node', conditions: ['bun'] },
    { platform: 'node', conditions: ['custom'] },
    { platform: 'browser', conditions: ['workerd'] },
    { platform: 'neutral' },
  ])('gives a bundler with %j the same files for require and import', async options => {
    const filesOf = async (load: string): Promise<string[]> => {
      const { metafile } = await build({
        ...options,
        stdin: { contents: names.map(name => `${load}('${name}');`).join(''), resolveDir: project },
        bundle: true,
        write: false,
        metafile: true,
        external: ['node:*'],
        logLevel: 'silent',
      });
      return Object.keys(metafile.inputs)
        .filter(file => !file.endsWith('.wrapper.cjs'))
        .sort();
    };
    expect(await filesOf('require')).toEqual(await filesOf('import'));
  });

  it('has a ./raft/archive that a browser loads without a bundler or an import map', async () => {
    const { metafile } = await build({
      entryPoints: [join(installed, 'dist/raft/archive/index.js')],
      bundle: true,
      write: false,
      metafile: true,
      format: 'esm',
      external: ['#*', 'node:*'],
      logLevel: 'silent',
    });
    const imports = Object.values(metafile.inputs).flatMap(input => input.imports);
    expect(imports.map(({ original, path }) => original ?? path).filter(to => !to.startsWith('.'))).toEqual(
      [],
    );
  });

  it('has a Node build of ./raft/archive that hashes with node:crypto and shares SnapshotInvalidError with the browser build', async () => {
    const program = `
      import crypto from 'node:crypto';
      import { mock } from 'node:test';
      import * as archive from '@org/vault-lifecycle/raft/archive';
      import * as portable from './node_modules/@org/vault-lifecycle/dist/raft/archive/index.js';
      const createHash = mock.method(crypto, 'createHash');
      await archive.verifySnapshot(new Uint8Array(1));
      console.log(createHash.mock.callCount() > 0, archive.SnapshotInvalidError === portable.SnapshotInvalidError);`;
    const { stdout } = await run(process.execPath, ['--input-type=module', '-e', program], { cwd: project });
    expect(stdout).toBe('true true\n');
  });

  it('can be imported through every subpath', async () => {
    const program = names
      .map(name => `console.log(Object.keys(await import('${name}')).length > 0);`)
      .join('\n');
    const { stdout } = await run(process.execPath, ['--input-type=module', '-e', program], { cwd: project });
    expect(stdout.trim().split('\n')).toEqual(names.map(() => 'true'));
  });

  it('lets VaultClient write and read a secret on the bundled fake', async () => {
    const program = `
      import { VaultClient } from '@org/vault-lifecycle';
      import { createFakeVault } from '@org/vault-lifecycle/testing';
      const fake = createFakeVault();
      const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
      await vault.kv('secret').write('app', { password: 'from the package' });
      console.log((await vault.kv('secret').read('app')).data.password);`;
    const { stdout } = await run(process.execPath, ['--input-type=module', '-e', program], { cwd: project });
    expect(stdout).toBe('from the package\n');
  });

  const withNode = {
    lib: ['ES2023', 'DOM', 'DOM.Iterable', 'DOM.AsyncIterable', 'ESNext.Disposable'],
    types: ['node'],
  };
  // `./node` names types of Node in its declarations; without them only the program itself is checked.
  const withoutNode = { lib: ['ES2022', 'DOM'], types: [], skipLibCheck: true };
  it.each([
    ['node16', 'Node16', 'with @types/node', withNode],
    ['nodenext', 'NodeNext', 'with @types/node', withNode],
    ['bundler', 'ESNext', 'with @types/node', withNode],
    ['bundler', 'ESNext', 'without @types/node', withoutNode],
    // What `module: commonjs` means in TypeScript 5.
    ['node10', 'CommonJS', 'without @types/node', { ...withoutNode, ignoreDeprecations: '6.0' }],
  ])(
    'has types that compile with moduleResolution %s and module %s, %s',
    {
      timeout: 240_000,
    },
    async (moduleResolution, module, _types, options) => {
      const folder = mkdtempSync(join(project, moduleResolution));
      writeFileSync(join(folder, 'consumer.ts'), consumer);
      const compilerOptions = {
        module,
        moduleResolution,
        target: 'ES2022',
        strict: true,
        noEmit: true,
        exactOptionalPropertyTypes: true,
        typeRoots: [join(root, 'node_modules', '@types')],
        ...options,
      };
      writeFileSync(
        join(folder, 'tsconfig.json'),
        JSON.stringify({ compilerOptions, include: ['consumer.ts'] }),
      );
      const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
      const { stdout } = await run(process.execPath, [tsc, '-p', folder]).catch(
        (error: { stdout: string }) => error,
      );
      expect(stdout).toBe('');
    },
  );

  it('contains only the expected files, with no dead links or source map references', () => {
    const files = readdirSync(installed, { recursive: true, encoding: 'utf8' }).filter(file =>
      statSync(join(installed, file)).isFile(),
    );
    const expected =
      /^(dist\/.+\.(c?js|d\.c?ts)|docs\/(reference\/)?[\w-]+\.md|examples\/(0[\w.-]+|ci-job)(\/[\w-]+)?\.ts|examples\/recipes\/.+|package\.json|(README|CHANGELOG|SECURITY)\.md|LICENSE)$/;
    expect(files.filter(file => !expected.test(file.replaceAll('\\', '/')))).toEqual([]);
    expect(files.filter(file => /changelog-0|package-upgrades/.test(file))).toEqual([]);
    const guides = files.filter(name => name.startsWith('docs'));
    expect(guides.length).toBeGreaterThan(3);
    for (const guide of ['README.md', 'CHANGELOG.md', ...guides]) {
      const links = readFileSync(join(installed, guide), 'utf8').matchAll(/\]\(([^):#]+\.(?:md|ts))/g);
      const missing = [...links].filter(({ 1: to = '' }) => !existsSync(join(installed, dirname(guide), to)));
      // These pages are only for contributors.
      const ours = ['ARCHITECTURE.md', 'CONTRIBUTING.md'];
      expect(missing.map(({ 1: to = '' }) => to).filter(to => !ours.includes(to))).toEqual([]);
    }
    for (const file of files.filter(name => /\.c?js$/.test(name))) {
      expect(readFileSync(join(installed, file), 'utf8'), file).not.toMatch(/sourceMappingURL|file:\/\/\//);
    }
  });

  it.each(names.filter(name => !/\/(?:node|testing)\b/.test(name)))(
    '%s bundles for browsers without Node built-ins',
    async name => {
      const { outputFiles } = await build({
        stdin: { contents: `export * from '${name}'`, resolveDir: project },
        bundle: true,
        write: false,
        format: 'esm',
        platform: 'browser',
        logLevel: 'silent',
      });
      expect(outputFiles[0]?.text).toMatch(/^export \{/m);
      expect(outputFiles[0]?.text).not.toMatch(/["']node:/);
    },
  );

  it('stays within its bundle size limits', async () => {
    const sizes = await measureSizes(`${join(installed, 'dist')}/`);
    for (const { program, gzippedBytes, boundBytes } of sizes) {
      if (boundBytes !== undefined) expect(gzippedBytes, program).toBeLessThanOrEqual(boundBytes);
    }
  });

  it('stays within its installed size limit', () => {
    const files = readdirSync(installed, { recursive: true, encoding: 'utf8' });
    const sizes = files.map(file => statSync(join(installed, file))).filter(entry => entry.isFile());
    expect(sizes.reduce((sum, { size }) => sum + size, 0)).toBeLessThanOrEqual(installedBoundBytes);
  });

  it('has a fake whose stack traces point to readable source lines', async () => {
    const program = `
      import { createFakeVault } from '@org/vault-lifecycle/testing';
      try { createFakeVault({ flavor: 'none' }); } catch (error) { console.log(error.stack); }`;
    const { stdout } = await run(process.execPath, ['--input-type=module', '-e', program], { cwd: project });
    const [, file = '', line] = /at createFakeVault \((file:.*):(\d+):\d+\)/.exec(stdout) ?? [];
    expect(readFileSync(new URL(file), 'utf8').split('\n')[Number(line) - 1]).toMatch(/^ {2,}.*\boptions\b/);
  });
});
