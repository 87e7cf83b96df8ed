import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { pageForRelease } from '../../../scripts/release/for-release.ts';
import { problemsOf, type Release } from '../../../scripts/release/problems.ts';
import { versionsAmong } from '../../compat/releases.ts';
import { flavorIds, knownFlavorIds } from '../../servers/flavors.ts';
import { needsProgram } from '../../support/needs-program.ts';
import { shell, userEnv } from './command.ts';
import { root } from './pack.ts';
import { packages } from './tools.ts';

const textOf = (file: string): string => readFileSync(join(root, file), 'utf8');

const page = textOf('docs/install.md');

/** Returns the servers in a row of the table "Tested servers", such as `vault-2.0.1`. */
function testedServers(when: string): string[] {
  const row = page.split('\n').find(line => line.startsWith(`| ${when} |`)) ?? '';
  const cells = row.split('|').slice(2);
  return ['openbao', 'vault'].flatMap((product, column) =>
    (cells[column]?.match(/[\d.]+/g) ?? []).map(version => `${product}-${version}`),
  );
}

/** Returns each version under "Tested runtimes and tools", such as `node 20.19.0`. */
function testedTools(): string[] {
  const [, section = ''] = page.split('\n## Tested runtimes');
  return [...section.matchAll(/(?:^- .*?:|;) (\w+)\D*([\d., ]+)/gm)].flatMap(([, name = '', versions = '']) =>
    versions.split(', ').map(version => `${name.toLowerCase()} ${version}`),
  );
}

describe('the manual', () => {
  it('lists each tested server version with how often it is tested', () => {
    const further = knownFlavorIds.filter(id => !flavorIds.includes(id));
    const [newest, previous] = [
      testedServers('with every change'),
      testedServers('nightly and before a release'),
    ];
    expect(textOf('.ci/stages.sh')).toContain(
      `newest_servers=${newest}\nexport previous_servers=${previous}\n`,
    );
    expect(new Set([...newest, ...previous])).toEqual(new Set(flavorIds));
    expect(testedServers('weekly and before a release')).toEqual(further);
    expect(textOf('.github/workflows/servers.yml').match(/(?<=- )(?:openbao|vault)-.*/g)).toEqual(further);
  });

  it('lists under "Tested runtimes" every runtime and tool of the install tests, with its version', () => {
    const installed = Object.entries(packages)
      .filter(([tool]) => tool !== 'playwright')
      .map(([tool, [first]]) => `${tool.split('-')[0]} ${first?.split('@').at(-1)}`);
    expect(testedTools().sort()).toEqual(installed.sort());
  });

  it('starts its "Tested runtimes" list with the oldest major version of Node that package.json allows', () => {
    const oldest = /^node (\d+)/.exec(testedTools()[0] ?? '')?.[1];
    expect(JSON.parse(textOf('package.json')).engines.node).toBe(`>=${oldest}`);
  });
});

describe('the command name vault-fake, which is not our package on npm,', () => {
  const fetches =
    /\b(?:p?npx|bunx|dlx|(?:npm|bun) (?:x|exec|i|install)|add)\s+(?:-\S+\s+)*vault-fake\b|npm:vault-fake\b/;

  it.each(['npx', 'npx -y', 'npm exec --', 'pnpm dlx', 'bun x', 'npm i -g'])(
    'is matched after "%s" by the regex that finds commands that would download it',
    runner => {
      expect(`${runner} vault-fake server`).toMatch(fetches);
    },
  );

  it('is never passed to a package manager in a page, example, workflow or message', async context => {
    needsProgram(context, 'git');
    const files = (await shell("git grep -l vault-fake -- ':!test'", root)).trim().split('\n');
    expect(files).toEqual(expect.arrayContaining(['docs/install.md', 'src/testing/launcher/launch.ts']));
    expect(files.filter(file => fetches.test(textOf(file)))).toEqual([]);
  });
});

describe('the release check', () => {
  const ready: Release = {
    tag: 'v1.2.3',
    repository: 'acme/vault',
    manifest: { version: '1.2.3', repository: { url: 'git+https://github.com/acme/vault.git' } },
    changelog: '# Changelog\n\n## 1.2.3 (2030-01-01)\n\n## 1.2.2\n',
    promised: ['1.2.2', '1.2.3'],
    shipped: { 'README.md': 'It is on npm. The name vault-fake on npm is not ours.' },
  };

  const prerelease: Release = {
    ...ready,
    tag: 'v1.2.3-rc.1',
    manifest: { ...ready.manifest, version: '1.2.3-rc.1', publishConfig: { tag: 'next' } },
    changelog: '## 1.2.3-rc.1 (2030-01-01)\n',
    promised: ['1.2.3-rc.1'],
    shipped: { 'README.md': 'npm install @org/vault-lifecycle@next\n' },
  };

  it.each([ready, prerelease])(
    'accepts $tag if its tag, manifest, changelog and compatibility files agree',
    release => {
      expect(problemsOf(release)).toEqual([]);
    },
  );

  it.each<[string, Partial<Release>, string]>([
    [
      'whose manual says that it is unpublished',
      { shipped: { 'docs/a.md': 'It is not\non npm yet.' } },
      'docs/a.md: says',
    ],
    [
      'with the placeholder as its repository',
      {
        repository: 'org/vault-lifecycle',
        manifest: { version: '1.2.3', repository: { url: 'git+https://github.com/org/vault-lifecycle.git' } },
      },
      'is a placeholder',
    ],
    ['from a fork', { repository: 'fork/vault' }, 'but this is fork/vault'],
    ['whose tag differs from the package version', { tag: 'v1.2.30' }, 'needs the tag v1.2.3, not v1.2.30'],
    ['with unreleased changes', { changelog: '## Unreleased\n\n## 1.2.3\n' }, 'first section is not 1.2.3'],
    ['without a date', { changelog: '## 1.2.3\n\n## 1.2.2 (2030-01-01)\n' }, '1.2.3 has no date'],
    ['without its compatibility files', { promised: ['1.2.2'] }, 'test/compat/1.2.3: is missing'],
    ['with an invalid version', { manifest: { ...ready.manifest, version: '1.2' } }, '1.2 is no version'],
    [
      'as a prerelease that would replace the stable release',
      { ...prerelease, manifest: { ...prerelease.manifest, publishConfig: {} } },
      'belongs under the dist-tag next',
    ],
    [
      'that has kept the dist-tag of its prerelease',
      { manifest: { ...ready.manifest, publishConfig: { tag: 'next' } } },
      'belongs under the dist-tag latest',
    ],
    [
      'as a prerelease whose README installs another version',
      { ...prerelease, shipped: { 'README.md': 'npm install @org/vault-lifecycle\n' } },
      'README.md: its install command',
    ],
    [
      'whose README installs its prerelease',
      { shipped: prerelease.shipped },
      'README.md: its install command',
    ],
    [
      'that names a file of the repository without a link',
      { shipped: { 'docs/a.md': "See the repository's\n`bench/`." } },
      'prepare.ts v1.2.3 acme/vault',
    ],
  ])('rejects a release %s', (_, change, words) => {
    expect(problemsOf({ ...ready, ...change })[0]).toContain(words);
  });

  it.each([
    ['a release', ready, '\nnpm install @org/vault-lifecycle\n'],
    ['a prerelease', prerelease, '\nnpm install @org/vault-lifecycle@next\n'],
  ])("accepts today's pages once they are prepared for %s", (_, release, command) => {
    const publication = { version: release.manifest.version, repository: release.repository };
    const pages = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
      .filter(name => name.endsWith('.md'))
      .map(name => `docs/${name}`);
    const shipped = Object.fromEntries(
      ['README.md', 'CHANGELOG.md', 'SECURITY.md', 'examples/README.md', ...pages].map(path => [
        path,
        pageForRelease(textOf(path), publication),
      ]),
    );
    expect(problemsOf({ ...release, shipped })).toEqual([]);
    for (const path of ['README.md', 'docs/install.md', 'examples/README.md'])
      expect(shipped[path], path).toContain(command);
    const linked = Object.values(shipped).flatMap(text => text.match(/(?<=\/blob\/main\/)[^)]+/g) ?? []);
    expect(linked).toEqual(expect.arrayContaining(['docs/package-upgrades.md', 'docs/changelog-0.md']));
    expect(linked.filter(path => !existsSync(join(root, path)))).toEqual([]);
  });
});

it('the kept releases are sorted with each prerelease before its release', () => {
  const sorted = ['0.9.0', '0.12.0', '1.0.0-rc.2', '1.0.0-rc.10', '1.0.0', '1.1.0-rc.1'];
  expect(versionsAmong(['stored', ...sorted.toReversed(), 'releases.ts'])).toEqual(sorted);
});

it('dist-branch.sh commits a build only if it changed, keeps earlier commits, and strips scripts from package.json', async context => {
  needsProgram(context, 'git', 'bash', 'tar');
  const folder = mkdtempSync(join(tmpdir(), 'dist-branch-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const run = (line: string) =>
    shell(line, folder, { ...userEnv, SCRIPT: join(root, 'scripts/release/dist-branch.sh') });
  const build = (repository: string, message: string) =>
    run(`tar -czf p.tgz package && cd ${repository} && bash "$SCRIPT" ../p.tgz ${message}`);
  mkdirSync(join(folder, 'package'));
  const manifest = { name: 'a', scripts: { prepare: 'false' }, devDependencies: { b: '1' } };
  writeFileSync(join(folder, 'package/package.json'), JSON.stringify(manifest));
  await run('touch package/old.js && git init -q origin && git -C origin commit -q --allow-empty -m sources');
  await build('origin', 'first');
  await run('git clone -q origin clone && mv package/old.js package/new.js');
  await build('clone', 'second');
  await build('clone', 'unchanged');
  expect(await run('git -C clone log --format=%s dist')).toBe('second\nfirst\n');
  expect(await run('git -C clone ls-tree --name-only dist')).toBe('new.js\npackage.json\n');
  expect(JSON.parse(await run('git -C clone show dist:package.json'))).toEqual({ name: 'a' });
  expect(await run('git -C clone status --porcelain')).toBe('');
});
