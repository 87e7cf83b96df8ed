import { existsSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { repository, root, textOf } from '../project.ts';

/** The page of each Markdown file of the repository that is on the site. */
const pageOf = new Map<string, string>([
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
    name => [`docs/reference/${name}`, name === 'README.md' ? 'topics.md' : `reference-${name}`] as const,
  ),
  ...readdirSync(join(root, 'examples'))
    .map(name => [`examples/${name}/README.md`, `example-${name}.md`] as const)
    .filter(([file]) => existsSync(join(root, file))),
]);

/** Returns the text of each page. Links lead to other pages, or else to the file in the repository. */
export function manualPages(): Map<string, string> {
  return new Map([...pageOf].map(([file, page]) => [page, withSiteLinks(file) + programsOf(file)]));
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
    const page = pageOf.get(target) ?? pageOf.get(posix.join(target, 'README.md'));
    return page === undefined ? `${repository}/blob/main/${target}` : `./${page}`;
  });
}

/** The page of a starter ends with the files that its README links to. */
function programsOf(file: string): string {
  if (!/^examples\/.+\/README\.md$/.test(file)) return '';
  const links = textOf(file).matchAll(/\]\((\w[\w/.-]*\.(tsx?|m?js|ya?ml|jsonc))\)/g);
  return [...links]
    .map(([, name = '', type]) => `\n## ${name}\n\n~~~${type}\n${textOf(posix.join(file, '..', name))}~~~\n`)
    .join('');
}
