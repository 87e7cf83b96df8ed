import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import { build } from 'esbuild';

const resolveDir = fileURLToPath(new URL('../../src', import.meta.url));
const copies = new Map<string, Promise<unknown>>();

/**
 * Returns the exports of these files of `src/` from a minified bundle, which has its own classes and module
 * state. Each list of files gives one copy.
 */
export function packageCopy<Exports>(...files: string[]): Promise<Exports> {
  const entry = files.map(file => `export * from './${file}';`).join('\n');
  if (!copies.has(entry)) copies.set(entry, load(entry));
  return copies.get(entry) as Promise<Exports>;
}

async function load(contents: string): Promise<unknown> {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir },
    bundle: true,
    minify: true,
    write: false,
    format: 'cjs',
    platform: 'node',
    target: 'node26',
  });
  const module = { exports: {} };
  compileFunction(`'use strict';${outputFiles[0]?.text}`, ['module', 'require'])(
    module,
    createRequire(import.meta.url),
  );
  return { ...module.exports };
}
