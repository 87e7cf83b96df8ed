import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Application, type TypeDocOptions } from 'typedoc';
import { MarkdownPageEvent, type PluginOptions } from 'typedoc-plugin-markdown';
import { root, subpaths } from '../../project.ts';
import { withManualLinks } from '../manual.ts';
import { firstPage } from './first-page.ts';
import { groupByTask } from './group-by-task.ts';
import { importPaths } from './import-paths.ts';
import { type PublicFunction, publicFunctions } from './public-functions.ts';
import { ReferenceRouter } from './router.ts';
import { referenceTheme } from './theme.ts';
import { tidy } from './tidy.ts';

const options: TypeDocOptions & PluginOptions = {
  // The second plugin adds the types that signatures use and no subpath exports.
  plugin: ['typedoc-plugin-markdown', 'typedoc-plugin-missing-exports'],
  entryPoints: subpaths.map(({ source }) => source),
  tsconfig: join(root, 'site/write/tsconfig.sources.json'),
  skipErrorChecking: true, // `npm run check` does that
  logLevel: 'Warn',
  readme: 'none',
  router: 'reference',
  theme: 'reference',
  entryFileName: 'index',
  disableSources: true,
  excludeExternals: true,
  excludeProtected: true,
  groupOrder: ['Constructors', 'Properties', 'Accessors', 'Methods', '*'],
  sort: ['required-first', 'source-order'],
  expandParameters: true,
  expandObjects: true,
  hidePageHeader: true,
  hideBreadcrumbs: true,
  useCustomAnchors: true,
  indexFormat: 'table',
  parametersFormat: 'table',
  propertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: { hideModifiers: true, hideInherited: true, hideOverrides: true, hideDefaults: true },
};

/** Writes a page for each task, function and class. Returns the functions and methods that are on them. */
export async function writeReference(out: string): Promise<PublicFunction[]> {
  const app = await Application.bootstrapWithPlugins({ ...options, out });
  const project = await app.convert();
  if (project === undefined) throw new Error('TypeDoc could not read the sources');
  const imports = importPaths(project);
  tidy(project, imports);
  groupByTask(project, imports);
  app.renderer.defineRouter('reference', ReferenceRouter);
  app.renderer.defineTheme('reference', referenceTheme(imports));
  app.renderer.on(MarkdownPageEvent.END, page => {
    page.contents &&= withManualLinks(page.contents);
  });
  await app.generateOutputs(project);
  if (app.logger.hasErrors()) throw new Error('TypeDoc could not write the reference');
  const router = new ReferenceRouter(app);
  router.buildPages(project);
  writeFileSync(join(out, 'index.md'), firstPage(project, router));
  return publicFunctions(project, router);
}
