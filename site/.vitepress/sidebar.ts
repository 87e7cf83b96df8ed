import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { pagesFolder, textOf } from '../project.ts';
import { type Task, tasks } from '../tasks.ts';
import { pageOf } from '../write/manual.ts';

const pages = readdirSync(pagesFolder)
  .filter(name => name.endsWith('.md'))
  .map(name => name.slice(0, -'.md'.length));
const fileOf = (page: string): string => join(pagesFolder, `${page}.md`);

/** The rows of the README's table of pages. A link to a section is left out, because another row has its page. */
function readmeGroups(): Record<string, string[]> {
  const [, table = ''] = textOf('README.md').split('\n## Documentation\n');
  const rows = [...table.matchAll(/^\| (.+?) \| (\[.*)/gm)].map(([, title, links = '']) => {
    const files = links.match(/(?<=\]\()[^)#]+(?=\))/g) ?? [];
    return [title, files.flatMap(file => pageOf.get(file)?.replace(/\.md$/, '') ?? [])];
  });
  if (rows.length === 0) throw new Error('README.md has no table of pages under "Documentation"');
  return Object.fromEntries(rows);
}

const { Everyone = [], Reference = [], ...otherGroups } = readmeGroups();
const examples = pages.filter(page => page.startsWith('example-'));

/** The guides by reader. A page that no group names appears under "More". */
const groups: Readonly<Record<string, readonly string[]>> = {
  Everyone: ['index', ...Everyone],
  ...otherGroups,
  Reference: ['reference/index', 'routes', ...Reference],
  Examples: [...new Set(['examples', 'example-recipes', 'example-programs', ...examples])],
  Project: ['benchmarks', 'architecture'],
};

function itemOf(page: string): DefaultTheme.SidebarItem {
  if (page === 'index') return { text: 'Overview', link: '/' };
  if (page === 'reference/index') return { text: 'Functions and classes', link: '/reference/' };
  const [, title = page] = /^# (.*)/m.exec(readFileSync(fileOf(page), 'utf8')) ?? [];
  return { text: title.replaceAll('`', '').replaceAll('<', '&lt;'), link: `/${page}` };
}

const named = Object.values(groups).flat();

const guides = Object.entries({ ...groups, More: pages.filter(page => !named.includes(page)) })
  .map(([text, group]) => ({ text, items: group.map(itemOf) }))
  .filter(({ items }) => items.length > 0);

/** Lists the pages of one task only. Every page contains its sidebar, so a full list would slow the build down. */
function reference(open?: Task): DefaultTheme.SidebarItem[] {
  const taskItem = ({ name, title }: Task) => ({ text: title, link: `/reference/${name}/` });
  const others = tasks.filter(task => task !== open).map(taskItem);
  return [
    { text: 'Guides', link: '/' },
    { text: 'Reference', link: '/reference/' },
    ...(open === undefined ? [] : [{ ...taskItem(open), items: entriesOf(open) }]),
    { text: open === undefined ? 'Tasks' : 'Other tasks', items: others },
  ];
}

function entriesOf({ name }: Task): DefaultTheme.SidebarItem[] {
  const links = readFileSync(fileOf(`reference/${name}/index`), 'utf8').matchAll(
    /^\| \[(\w+)\]\((\w+\/\w+)\.md\)/gm,
  );
  return [...links].map(([, text = '', page]) => ({ text, link: `/reference/${name}/${page}` }));
}

export const sidebar: DefaultTheme.SidebarMulti = {
  '/': guides,
  '/reference/': reference(),
  ...Object.fromEntries(tasks.map(task => [`/reference/${task.name}/`, reference(task)])),
};
