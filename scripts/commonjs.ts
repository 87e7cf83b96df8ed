/**
 * Writes the CommonJS files of `dist/`, called by `npm run build`. Whatever can `require` an ES module must get that, or
 * it would hold a second copy of the package. So package.json has these conditions under `require`, in this order:
 *
 *   module-sync, module, bun   NAME.js            Node, Deno, Bun and most bundlers
 *   node-addons                NAME.cjs           Jest, and Node without `require(esm)`
 *   default                    NAME.wrapper.cjs   Yarn PnP, file tracers and the other bundlers
 *
 * NAME.cjs is a complete copy. It has no addon, but the tools of the last row set `node` too, so only `node-addons`
 * tells Jest from them. The wrapper requires NAME.js, and is there because the types under `require` promise CommonJS.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type BuildOptions, build, type Plugin } from 'esbuild';

const root = fileURLToPath(new URL('..', import.meta.url));
const dist = join(root, 'dist');
/** The command, and the variants for other platforms than Node. */
const notCopied = ['testing/launcher/vault-fake.js', 'http/platform.js', 'raft/archive/index.js'];
const modules = readdirSync(dist, { recursive: true, encoding: 'utf8' })
  .filter(file => file.endsWith('.js') && !notCopied.includes(file.replaceAll(sep, '/')))
  .map(file => join(dist, file));
const isChunk = (file: string): boolean => basename(file).startsWith('chunk-');

/** Leaves each import in place, and points it at the CommonJS copy. */
const requireCopies: Plugin = {
  name: 'require-copies',
  setup({ onResolve }) {
    onResolve({ filter: /^\..*\.js$/ }, ({ path }) => ({ path: path.replace(/js$/, 'cjs'), external: true }));
    onResolve({ filter: /^#platform$/ }, ({ resolveDir }) => ({
      path: `./${relative(resolveDir, join(dist, 'node/platform.cjs')).replaceAll(sep, '/')}`,
      external: true,
    }));
  },
};

/**
 * Loads the fake's lazy parts together with the file that imports them. After `jest.resetModules()`, a late `require`
 * would give them a second copy of the fake's classes. They require that file in turn, so they come at its end.
 */
const eagerImports: Plugin = {
  name: 'eager-imports',
  setup({ onLoad }) {
    onLoad({ filter: /\.js$/ }, ({ path }) => {
      const requires: string[] = [];
      const code = readFileSync(path, 'utf8').replace(/\bimport\(("\.[^"]+")\)/g, (_, file: string) => {
        const name = `eagerImport${requires.length}`;
        requires.push(`const ${name} = require(${file});`);
        return `Promise.resolve(${name})`;
      });
      return { contents: [code, ...requires].join('\n') };
    });
  },
};

const options: BuildOptions = {
  outbase: dist,
  outdir: dist,
  outExtension: { '.js': '.cjs' },
  format: 'cjs',
  platform: 'neutral',
  bundle: true,
  external: ['node:*'],
  plugins: [requireCopies, eagerImports],
  // Jest rejects `import()` without `--experimental-vm-modules`.
  supported: { 'dynamic-import': false },
};

/** esbuild exports getters, which `jest.spyOn` cannot replace. Chunks keep theirs, because they are live bindings. */
const writableExports =
  'module.exports = Object.defineProperty({ ...module.exports }, "__esModule", { value: true });';

await build({ ...options, entryPoints: modules.filter(isChunk) });
await build({
  ...options,
  entryPoints: modules.filter(file => !isChunk(file)),
  footer: { js: writableExports },
});

for (const [wrapper] of readFileSync(join(root, 'package.json'), 'utf8').matchAll(/[^"]+\.wrapper\.cjs/g))
  writeFileSync(
    join(root, wrapper),
    `module.exports = require("./${basename(wrapper, '.wrapper.cjs')}.js");\n`,
  );
