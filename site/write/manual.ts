import { readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { repository, root, textOf } from '../project.ts';
import { listingsOn, sectionOf, starters } from './listings.ts';

/** The page of each Markdown file of the repository that is on the site. */
export const pageOf: ReadonlyMap<string, string> = new Map<string, string>([
  ['README.md', 'index.md'],
  ['CHANGELOG.md', 'changelog.md'],
  ['SECURITY.md', 'security.md'],
  ['ARCHITECTURE.md', 'architecture.md'],
  ['bench/README.md', 'benchmarks.md'],
  ['examples/README.md', 'examples.md'],
  ...readdirSync(join(root, 'docs'))
    .filter(name => name.endsWith('.md'))
    .map(name => [`docs/${name}`, name] as const),
  ...readdirSync(join(root, 'docs/reference')).map(
    name => [`docs/reference/${name}`, `reference-${name}`] as const,
  ),
  ...starters.map(name => [`examples/${name}/README.md`, `example-${name}.md`] as const),
]);

/** The openings of the pages that only print files. */
const openings = new Map([
  ['example-recipes.md', '# Recipes\n\nThe files of `examples/recipes/`, which the guides link to.\n'],
  ['example-programs.md', '# Programs\n\nThe [single files](./examples.md#single-files) of `examples/`.\n'],
]);

/** Returns the text of each page. Links lead to other pages, or else to the file in the repository. */
export function manualPages(): Map<string, string> {
  const texts = [...pageOf].map(([file, page]) => [page, withSiteLinks(file)] as const);
  return new Map([...texts, ...openings].map(([page, text]) => [page, text + listingsOn(page)]));
}

/** Turns the pages that a doc comment names, such as `docs/keys.md#rehearse`, into links. */
export function withManualLinks(text: string): string {
  return text.replaceAll(/`(docs\/[\w/-]+\.md)(#[\w-]+)?`/g, (_, file: string, anchor = '') => {
    const [, title] = /^# (.*)/.exec(textOf(file)) ?? [];
    return `[${title}](/${pageOf.get(file)}${anchor})`;
  });
}

/** Matches code blocks too, so that nothing inside them is taken for a link. */
const codeOrLink = /^( *)```[\s\S]*?^\1```$|(?<=\]\()(?!\w+:)([^)#\s]+)/gm;

function withSiteLinks(file: string): string {
  return textOf(file).replaceAll(codeOrLink, (code, _, link?: string) => {
    if (link === undefined) return code;
    const target = posix.join(file, '..', link);
    const page = pageOf.get(target) ?? pageOf.get(posix.join(target, 'README.md')) ?? sectionOf.get(target);
    return page === undefined ? `${repository}/blob/main/${target}` : `./${page}`;
  });
}
