/** Writes the Markdown of the site into `pages/`: the manual, the reference, and the map of routes. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pagesFolder } from './project.ts';
import { withDiagrams } from './write/diagrams.ts';
import { manualPages, withManualLinks } from './write/manual.ts';
import { writeReference } from './write/reference/index.ts';
import { routesPage } from './write/routes.ts';

rmSync(pagesFolder, { recursive: true, force: true });
const functions = await writeReference(join(pagesFolder, 'reference'));
const files = await withDiagrams(manualPages());
for (const [page, text] of files.set('routes.md', withManualLinks(routesPage(functions)))) {
  const file = join(pagesFolder, page);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}
