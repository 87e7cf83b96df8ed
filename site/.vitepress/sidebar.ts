import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { manifest, pagesFolder, subpaths } from '../project.ts';

const pages = readdirSync(pagesFolder)
  .filter(name => name.endsWith('.md'))
  .map(name => name.slice(0, -'.md'.length));
const startingWith = (prefix: string): string[] => pages.filter(page => page.startsWith(prefix));

/** A page that no group names appears under "More". */
const groups: Readonly<Record<string, readonly string[]>> = {
  Start: [
    'index',
    'install',
    'calls',
    'secrets',
    'load-config',
    'service',
    'logins',
    'connections',
    'transport',
    'testing',
  ],
  'Engines and access': [
    'transit',
    'certificates',
    'database',
    'tokens',
    'policies',
    'administration',
    'api',
  ],
  'Run a cluster': [
    'configuration',
    'bootstrap',
    'adopting',
    'members',
    'upgrade',
    'watch',
    'survey',
    'audit-log',
    'backup',
    'buckets',
    'recover-secrets',
    'recovery',
    'keys',
    'key-stores',
    'snapshots',
    'shamir',
  ],
  'Look up': ['errors', 'findings', 'routes'],
  Migrate: startingWith('from-'),
  Examples: ['examples', ...startingWith('example-')],
  Project: ['releases', 'changelog', 'security', 'fidelity', 'benchmarks'],
};

function itemOf(page: string): DefaultTheme.SidebarItem {
  if (page === 'index') return { text: 'Overview', link: '/' };
  const [, title = page] = /^# (.*)/m.exec(readFileSync(join(pagesFolder, `${page}.md`), 'utf8')) ?? [];
  return { text: title.replaceAll('`', '').replaceAll('<', '&lt;'), link: `/${page}` };
}

const named = Object.values(groups).flat();

export const sidebar: DefaultTheme.SidebarItem[] = [
  ...Object.entries({ ...groups, More: pages.filter(page => !named.includes(page)) })
    .map(([text, group]) => ({ text, items: group.filter(page => pages.includes(page)).map(itemOf) }))
    .filter(({ items }) => items.length > 0),
  {
    text: 'Reference',
    items: [
      { text: 'By task', link: '/reference/' },
      ...subpaths.map(({ specifier, page }) => ({
        text: specifier.replace(`${manifest.name}/`, '…/'),
        link: `/reference/${page}`,
      })),
    ],
  },
];
