import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('..', import.meta.url));
/** The Markdown that `write-pages.ts` writes and VitePress reads. */
export const pagesFolder = join(root, 'site/pages');
export const builtFolder = join(root, 'site/dist');

export const textOf = (file: string): string => readFileSync(join(root, file), 'utf8');

export const manifest = JSON.parse(textOf('package.json')) as {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly repository: { readonly url: string };
  readonly exports: Readonly<Record<string, { readonly types?: string }>>;
};

export const repository = manifest.repository.url.replaceAll(/^git\+|\.git$/g, '');
const [, owner, name] = new URL(repository).pathname.split('/');
/** Where GitHub Pages serves the site. */
export const address = new URL(`https://${owner}.github.io/${name}/`);

/** What users can import, each with its source file. */
export const subpaths = Object.entries(manifest.exports).flatMap(([subpath, { types }]) =>
  types === undefined
    ? []
    : {
        specifier: manifest.name + subpath.slice(1),
        source: join(root, types.replace('dist/', 'src/').replace('.d.ts', '.ts')),
      },
);
