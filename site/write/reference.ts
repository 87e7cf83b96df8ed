import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  Application,
  type ProjectReflection,
  Reflection,
  ReflectionKind,
  type TypeDocOptions,
} from 'typedoc';
import { MarkdownPageEvent, ModuleRouter, type PluginOptions } from 'typedoc-plugin-markdown';
import { root, subpaths } from '../project.ts';
import { type PublicFunction, publicFunctions, qualifiedName } from './public-functions.ts';
import { tasksPage } from './tasks.ts';

const options: TypeDocOptions & PluginOptions = {
  plugin: ['typedoc-plugin-markdown'],
  entryPoints: subpaths.map(({ source }) => source),
  tsconfig: join(root, 'site/write/tsconfig.sources.json'),
  skipErrorChecking: true, // `npm run check` does that
  logLevel: 'Warn',
  readme: 'none',
  router: 'stable-anchors',
  entryFileName: 'index',
  disableSources: true,
  excludeExternals: true,
  excludeProtected: true,
  groupOrder: [
    'Functions',
    'Classes',
    'Variables',
    'Constructors',
    'Properties',
    'Accessors',
    'Methods',
    'Interfaces',
    'Type Aliases',
    '*',
  ],
  expandParameters: true,
  expandObjects: true,
  hidePageHeader: true,
  hideBreadcrumbs: true,
  useCustomAnchors: true,
  parametersFormat: 'table',
  propertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: { hideModifiers: true, hideInherited: true, hideOverrides: true, hideDefaults: true },
};

/** Writes a page for each subpath. Returns the functions and methods that are on them. */
export async function writeReference(out: string): Promise<PublicFunction[]> {
  const app = await Application.bootstrapWithPlugins({ ...options, out });
  const project = await app.convert();
  if (project === undefined) throw new Error('TypeDoc could not read the sources');
  for (const module of project.children ?? []) {
    const files = [`${module.name}.ts`, `${module.name}/index.ts`].map(file => join(root, 'src', file));
    module.name = subpaths.find(({ source }) => files.includes(source))?.page ?? module.name;
  }
  removeInheritedMembers(project);
  linkAcrossSubpaths(project);
  app.renderer.defineRouter('stable-anchors', StableAnchors);
  app.renderer.on(MarkdownPageEvent.END, event => {
    const title = subpaths.find(({ page }) => page === event.model.name)?.specifier ?? event.model.name;
    event.contents = shortened(event.contents ?? '').replace(/^# .*/, `# ${title}`);
  });
  await app.generateOutputs(project);
  if (app.logger.hasErrors()) throw new Error('TypeDoc could not write the reference');
  writeFileSync(join(out, 'index.md'), tasksPage(project));
  return publicFunctions(project);
}

/** Makes `#Kv2.list` in place of `#list-7`, which would mean another method in the next release. */
class StableAnchors extends ModuleRouter {
  override buildPages(project: ProjectReflection) {
    const pages = super.buildPages(project);
    const taken = new Set<string>();
    for (const target of this.anchors.keys()) {
      if (!(target instanceof Reflection)) continue;
      const [page] = this.getFullUrl(target).split('#');
      let anchor = qualifiedName(target).replaceAll(/[^\w.]+/g, '-');
      while (target.isDeclaration() && taken.has(`${page}#${anchor}`)) anchor += '_';
      if (target.isDeclaration()) taken.add(`${page}#${anchor}`);
      this.anchors.set(target, anchor);
      this.fullUrls.set(target, `${page}#${anchor}`);
    }
    return pages;
  }
}

/** A class links to the class that it extends. Every error would repeat the same twelve fields otherwise. */
function removeInheritedMembers(project: ProjectReflection): void {
  const inherited = project
    .getReflectionsByKind(ReflectionKind.SomeMember)
    .filter(member => member.parent?.kindOf(ReflectionKind.Class))
    .filter(member => member.isDeclaration() && member.inheritedFrom?.reflection !== undefined);
  for (const member of inherited) project.removeReflection(member);
}

/** TypeDoc finds the target of a link in another subpath only if the file imports it. */
function linkAcrossSubpaths(project: ProjectReflection): void {
  const exported = new Map(
    project.children?.flatMap(({ children = [] }) => children).map(one => [one.name, one]),
  );
  for (const { comment } of Object.values(project.reflections)) {
    if (comment === undefined) continue;
    for (const part of [...comment.summary, ...comment.blockTags.flatMap(({ content }) => content)]) {
      const target = exported.get(part.text.trim());
      if (part.kind === 'inline-tag' && target !== undefined) part.target ??= target;
    }
  }
}

/** Drops sections that only repeat the signature. Only names stay headings, so only they are search results. */
function shortened(page: string): string {
  return page
    .replaceAll(/^#+ (?:Overrides|Inherited from|Implementation of)\n\n.*\n\n?/gm, '')
    .replaceAll(/^#+ Parameters\n\n\| Parameter \| Type \|\n(?:\|.*\n)+\n/gm, '')
    .replaceAll(/^#+ Type Parameters\n\n(?!.*Description)(?:\|.*\n)+\n/gm, '')
    .replaceAll(/^#+ Returns\n\n.*\n(?:\n(?=#|\*\*\*)|(?![\s\S]))/gm, '')
    .replaceAll(/^#+ (?:Constructors|Accessors|Methods|Properties|(?:Get|Call) Signature)\n\n/gm, '')
    .replaceAll(/^#{4,} (.*)$/gm, (_, title: string) =>
      title.includes('{#') ? `#### ${title}` : `**${title}**`,
    );
}
