import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { pagesFolder } from '../project.ts';
import { type Task, tasks } from '../tasks.ts';

const pages = readdirSync(pagesFolder)
  .filter(name => name.endsWith('.md'))
  .map(name => name.slice(0, -'.md'.length));
const fileOf = (page: string): string => join(pagesFolder, `${page}.md`);
const startingWith = (prefix: string): string[] => pages.filter(page => page.startsWith(prefix));

/** The guides by reader. A page that no group names appears under "More". */
const groups: Readonly<Record<string, readonly string[]>> = {
  Start: ['index', 'getting-started', 'core', 'install', 'troubleshooting'],
  Services: [
    'service',
    'calls',
    'secrets',
    'load-config',
    'sessions',
    'logins',
    'tokens',
    'database',
    'database-libraries',
    'transit',
    'certificates',
    'connections',
    'failover',
    'tls',
    'gateways',
    'embedding',
    'api',
  ],
  Tests: ['testing', 'testing-clusters', 'transport'],
  Operators: [
    'configuration',
    'bootstrap',
    'adopting',
    'administration',
    'policies',
    'members',
    'upgrade',
    'kubernetes',
    'watch',
    'survey',
    'audit-log',
    'backup',
    'restore',
    'buckets',
    'snapshots',
    'recover-secrets',
    'recovery',
    'keys',
    'key-stores',
    'shamir',
  ],
  Reference: ['reference/index', 'routes', 'errors', 'findings', 'topics', ...startingWith('reference-')],
  Migration: startingWith('from-'),
  Examples: ['examples', ...startingWith('example-')],
  Project: ['releases', 'package-upgrades', 'changelog', 'security', 'benchmarks', 'architecture'],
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
