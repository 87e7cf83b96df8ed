/** Node parses every file that an entry imports, used or not. So one accidental import can double a script's start-up. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, it } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { root } from './snippets.ts';

const names = Object.keys(manifest.exports)
  .filter(subpath => subpath !== './package.json')
  .map(subpath => manifest.name + subpath.slice(1));

/** Returns the files of `dist/` and the built-in modules that an import loads at once on Node. */
async function loadedBy(name: string) {
  const { metafile } = await build({
    stdin: { contents: `export * from '${name}'`, resolveDir: root },
    absWorkingDir: root,
    tsconfigRaw: {},
    platform: 'node',
    format: 'esm',
    bundle: true,
    write: false,
    metafile: true,
    ignoreAnnotations: true,
  });
  const loaded = new Set(['<stdin>']);
  for (const file of loaded)
    for (const { path, kind } of metafile.inputs[file]?.imports ?? [])
      if (kind === 'import-statement') loaded.add(path);
  return {
    texts: [...loaded]
      .filter(file => file.startsWith('dist/'))
      .map(file => readFileSync(join(root, file), 'utf8')),
    builtIns: [...loaded].filter(file => file.startsWith('node:')),
  };
}

it('each entry loads only the recorded modules; --update records an intended change', async () => {
  const records = names.map(async name => {
    const { texts, builtIns } = await loadedBy(name);
    // esbuild begins the code of each source file with its path. Two levels of folders tell the modules apart.
    const folders = new Set(texts.join('\n').match(/(?<=^\/\/ src\/)(?:[\w-]+\/){1,2}/gm));
    return [`${name}: ${texts.length} files`, ...[...folders].sort(), ...builtIns.sort()].join('\n  ');
  });
  await expect(`${(await Promise.all(records)).join('\n\n')}\n`).toMatchFileSnapshot('loaded-modules.txt');
});

it.each(names)('%s loads only ASCII files, which Node decodes faster', async name => {
  const { texts } = await loadedBy(name);
  expect(texts.length).toBeGreaterThan(0);
  expect(texts.join('\n').match(/\P{ASCII}.*/gu)).toBeNull();
});
