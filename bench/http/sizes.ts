import { execFileSync } from 'node:child_process';
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { buildSync } from 'esbuild';
import type { Contestant } from './contestants.ts';

/** The program of a contestant, bundled for Node, minified and gzipped. */
export function bundledBytes({ file }: Contestant): number {
  const { outputFiles } = buildSync({
    entryPoints: [fileURLToPath(file)],
    bundle: true,
    minify: true,
    write: false,
    format: 'esm',
    platform: 'node',
    logLevel: 'silent',
  });
  return gzipSync(outputFiles[0]?.contents ?? '', { level: 9 }).length;
}

/** The files of a package and of all that it depends on. */
export function installedBytes({ name }: Contestant): number {
  if (name.startsWith('node:')) return 0;
  if (name === '@org/vault-lifecycle') {
    const [packed] = npm<[{ unpackedSize: number }]>('../..', 'pack', '--dry-run', '--ignore-scripts');
    return packed.unpackedSize;
  }
  return npm<{ path: string }[]>('.', 'query', `:root > [name="${name}"], :root > [name="${name}"] *`)
    .flatMap(({ path }) =>
      readdirSync(path, { recursive: true, encoding: 'utf8' })
        .filter(file => !file.startsWith('node_modules'))
        .map(file => statSync(join(path, file))),
    )
    .reduce((sum, entry) => sum + (entry.isFile() ? entry.size : 0), 0);
}

function npm<Result>(folder: string, ...words: string[]): Result {
  const cwd = new URL(folder, import.meta.url);
  const output = execFileSync('npm', [...words, '--json'], { cwd, encoding: 'utf8', maxBuffer: 2 ** 26 });
  return JSON.parse(output.slice(output.search(/^\[/m))) as Result;
}
