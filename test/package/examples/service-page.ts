import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { testFolder } from '../../unit/audit/logs.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const page = readFileSync(join(root, 'docs/service.md'), 'utf8');

export const servicePolicy: string = /const policy = `(.*?)`/s.exec(page)![1]!;

/** Bundles a file of docs/service.md with the sources, and returns the path of the result. */
export function bundleServicePage(
  entry: 'run' | 'service.test',
  edit = (code: string): string => code,
): string {
  const folder = testFolder();
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'));
  for (const [, code = '', name = ''] of page.matchAll(/^```ts\n(\/\/ (\S+)\n.*?)^```$/gms))
    writeFileSync(join(folder, name), edit(code));
  const outfile = join(folder, 'built', `${entry}.mjs`);
  buildSync({
    entryPoints: [join(folder, `${entry}.mts`)],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    tsconfig: join(root, 'tsconfig.json'),
    external: ['pg', 'pino', 'prom-client', 'vitest', 'zod'],
  });
  return outfile;
}
