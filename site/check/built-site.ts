import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Parser } from 'htmlparser2';
import { address, builtFolder } from '../project.ts';

export interface BuiltPage {
  readonly ids: ReadonlySet<string>;
  readonly links: readonly URL[];
  readonly text: string;
  readonly html: string;
}

const files = readdirSync(builtFolder, { recursive: true, encoding: 'utf8' });

/** Each page by its path below the site's address: `''`, `errors`, `reference/keys/`. */
export const pages: ReadonlyMap<string, BuiltPage> = new Map(
  files
    .filter(file => file.endsWith('.html') && file !== '404.html')
    .map(file => {
      const path = file.replace(/(?:\bindex)?\.html$/, '');
      return [path, parse(readFileSync(join(builtFolder, file), 'utf8'), new URL(path, address))];
    }),
);

/** Whether the site has this page or file, and this anchor on it. */
export function isOnSite({ pathname, hash }: URL): boolean {
  if (!pathname.startsWith(address.pathname)) return false;
  const path = decodeURIComponent(pathname.slice(address.pathname.length));
  if (hash === '') return pages.has(path) || files.includes(path);
  return pages.get(path)?.ids.has(decodeURIComponent(hash.slice(1))) ?? false;
}

function parse(html: string, url: URL): BuiltPage {
  const page = { ids: new Set<string>(), links: [] as URL[], text: '', html };
  new Parser({
    onattribute(name, value) {
      if (name === 'id') page.ids.add(value);
      if (name === 'href' || name === 'src') page.links.push(new URL(value, url));
    },
    ontext(text) {
      page.text += text;
    },
  }).end(html);
  return page;
}
