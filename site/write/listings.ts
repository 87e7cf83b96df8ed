/** Prints the files of `examples/` on the site, so that a reader needs no clone. */
import { existsSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { root, textOf } from '../project.ts';

interface Listing {
  readonly page: string;
  readonly folder: string;
  /** Paths below the folder. */
  readonly names: readonly string[];
}

export const starters = readdirSync(join(root, 'examples')).filter(name =>
  existsSync(join(root, `examples/${name}/README.md`)),
);

const recipes = readdirSync(join(root, 'examples/recipes'), { recursive: true, encoding: 'utf8' })
  .filter(name => posix.extname(name) !== '')
  .sort();

const listings: readonly Listing[] = [
  { page: 'example-recipes.md', folder: 'examples/recipes', names: recipes },
  linkedFromReadme('example-programs.md', 'examples'),
  ...starters.map(name => linkedFromReadme(`example-${name}.md`, `examples/${name}`)),
];

function linkedFromReadme(page: string, folder: string): Listing {
  const links = textOf(`${folder}/README.md`).match(/(?<=\]\()\w[\w/.-]*\.(?:tsx?|m?js|ya?ml|jsonc)(?=\))/g);
  return { page, folder, names: [...new Set(links)] };
}

const anchorOf = (name: string): string => name.replaceAll(/\W/g, '-');

/** The page and anchor of each printed file. */
export const sectionOf: ReadonlyMap<string, string> = new Map(
  listings.flatMap(({ page, folder, names }) =>
    names.map(name => [`${folder}/${name}`, `${page}#${anchorOf(name)}`]),
  ),
);

/** Extensions that the highlighter does not know. */
const languages: Readonly<Record<string, string>> = {
  cfg: 'text',
  conf: 'nginx',
  service: 'ini',
  timer: 'ini',
};

/** Returns a section for each file that the page prints. */
export function listingsOn(page: string): string {
  const { folder, names = [] } = listings.find(listing => listing.page === page) ?? {};
  const sections = names.map(name => {
    const extension = posix.extname(name).slice(1);
    const code = `~~~${languages[extension] ?? extension}\n${textOf(`${folder}/${name}`)}~~~`;
    return `\n## ${name} {#${anchorOf(name)}}\n\n${code}\n`;
  });
  return sections.join('');
}
