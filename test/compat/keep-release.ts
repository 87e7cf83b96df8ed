/**
 * Keeps what a release promises: `npm run build && npx tsx test/compat/keep-release.ts` writes the declarations of
 * `dist/` to `test/compat/VERSION/types`, and the examples to `test/compat/examples/VERSION`.
 * CONTRIBUTING.md says what to store beside them.
 */
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { subpathsOf, valuesOf } from './public-api.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
const folder = join(root, 'test/compat', version, 'types');

const declarations = readdirSync(join(root, 'dist'), { recursive: true, encoding: 'utf8' }).filter(file =>
  file.endsWith('.d.ts'),
);
for (const file of declarations) {
  mkdirSync(dirname(join(folder, file)), { recursive: true });
  writeFileSync(join(folder, file), readFileSync(join(root, 'dist', file)), { flag: 'wx' });
}
const subpaths = subpathsOf(join(root, 'package.json'));
writeFileSync(join(folder, 'subpaths.json'), `${JSON.stringify(subpaths, undefined, 2)}\n`);
const values = await valuesOf(subpaths, join(root, 'dist'));
writeFileSync(join(folder, 'values.json'), `${JSON.stringify(values, undefined, 2)}\n`);
cpSync(join(root, 'examples'), join(root, 'test/compat/examples', version), {
  recursive: true,
  filter: path => !/(?:node_modules|\.next|README\.md|vitest\.config\.ts)$/.test(path),
});
console.log(`kept ${declarations.length} declaration files of ${version}`);
