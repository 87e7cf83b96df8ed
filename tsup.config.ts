import { readdirSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, relative, resolve, sep } from 'node:path';
import type { Plugin } from 'esbuild';
import { defineConfig } from 'tsup';

/** With what the client shares with both transports. */
const core = [
  'src/core/index.ts',
  'src/http/transport.ts',
  'src/http/request-timer.ts',
  'src/http/pulled-stream.ts',
];
const client = [...core, 'src/http/index.ts', 'src/index.ts'];
const shamir = [...core, 'src/shamir/index.ts'];
const fake = [...shamir, 'src/testing/api/fake-cluster.ts'];

/** The files that package.json names, each with the modules that it loads as a whole. */
const entries: Readonly<Record<string, readonly string[]>> = {
  'src/index.ts': client,
  'src/api/index.ts': client,
  'src/engines/index.ts': client,
  'src/policy/index.ts': client,
  'src/audit/index.ts': client,
  'src/lifecycle/index.ts': [...client, ...shamir],
  'src/secrets/index.ts': client,
  'src/shamir/index.ts': core,
  'src/session/methods/index.ts': client,
  'src/raft/archive/index.ts': core,
  'src/node/archive.ts': core,
  'src/node/index.ts': client,
  'src/testing/index.ts': fake,
  'src/testing/msw/index.ts': core,
  'src/testing/launcher/vault-fake.ts': core,
  // What `#platform` of package.json chooses from; src/package.json says the same for the sources.
  'src/node/platform.ts': core,
  'src/http/platform.ts': core,
};

/** What the fake loads with `import()` when a test needs it: most engines, PGP keys, ports. */
const importedLater = new Set(
  readdirSync('src/testing', { recursive: true, encoding: 'utf8' })
    .filter(name => name.endsWith('.ts'))
    .flatMap(name => {
      const file = resolve('src/testing', name);
      const calls = readFileSync(file, 'utf8').matchAll(/(?<=(?:await|=>)\s+import\(\s*')\.[^']+/g);
      return [...calls].map(([to]) => resolve(dirname(file), to));
    }),
);

/**
 * Adds an import of each of those modules to the end of an entry. What the same entries load is one file in `dist/`, so a
 * module stays in one file, where esbuild alone cuts it into a file for every set of entries that use a part of it.
 *
 * esbuild has no setting for this, and Node pays for each file. Processor time of an import on Node 20, best of 7:
 *
 *                with the plugin     without
 *   .            5 files, 19 ms      32 files, 49 ms
 *   ./testing    6 files, 63 ms      32 files, 89 ms
 */
const wholeModules: Plugin = {
  name: 'whole-modules',
  setup({ onLoad }) {
    onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const file = relative('.', path).replaceAll(sep, '/');
      const modules = entries[file] ?? (importedLater.has(path) ? fake : undefined);
      if (modules === undefined) return undefined;
      const imports = modules.map(module => `import ${JSON.stringify(resolve(module))};`);
      return { contents: [await readFile(path, 'utf8'), ...imports].join('\n'), loader: 'ts' };
    });
  },
};

/** The sources import package.json for its version. esbuild would copy the whole file into `dist/`. */
const versionOnly: Plugin = {
  name: 'version-only',
  setup({ onLoad }) {
    onLoad({ filter: /\bpackage\.json$/ }, async ({ path }) => {
      const { version } = JSON.parse(await readFile(path, 'utf8'));
      return { contents: JSON.stringify({ version }), loader: 'json' };
    });
  },
};

const config: ReturnType<typeof defineConfig> = defineConfig({
  // tsup passes an array through a glob, whose varying order would change the chunks' names from build to build.
  entry: Object.fromEntries(Object.keys(entries).map(file => [file.replace(/^src\/|\.ts$/g, ''), file])),
  format: 'esm',
  platform: 'neutral',
  external: ['#platform', /^node:/],
  esbuildPlugins: [wholeModules, versionOnly],
  // Below `await using`, so that it is written out for Node 20.
  target: 'node20',
  // Classes that two subpaths share exist once, in a file of their own; `instanceof` holds across subpaths.
  splitting: true,
  treeshake: false,
  // The code is readable as it is; maps would point at sources that are not in the package.
  sourcemap: false,
  removeNodeProtocol: false,
  clean: true,
});

export default config;
