import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, normalize } from 'node:path';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';
import { sources } from '../support/source-imports.ts';
import { errorsOf, root, type Snippet } from './snippets.ts';

const pages = ['.', 'docs', 'docs/reference', 'bench'].flatMap(folder =>
  readdirSync(join(root, folder))
    .filter(name => name.endsWith('.md'))
    .map(name => normalize(`${folder}/${name}`)),
);
const textOf = (page: string): string => readFileSync(join(root, page), 'utf8');

/** Variables that the code of a page may assume. It must import everything else. */
const given: Readonly<Record<string, string>> = {
  'README.md': `
    declare const vault: import('@org/vault-lifecycle').VaultClient;`,
  'docs/upgrade.md': `
    declare const session: import('@org/vault-lifecycle').Session, shares: readonly string[];`,
  'docs/api.md': `
    declare const vault: import('@org/vault-lifecycle').VaultClient, password: string;`,
  'docs/backup.md': `
    import type { VaultClient as Client } from '@org/vault-lifecycle';
    import type { BackupStore } from '@org/vault-lifecycle/lifecycle';
    declare const vault: Client, token: string, shares: readonly string[], store: BackupStore;
    declare const sandbox: Client, restart: () => Promise<void>, stop: () => Promise<void>;`,
  'docs/bootstrap.md': `
    import type { VaultClient as Client } from '@org/vault-lifecycle';
    import type { BootstrapPlan as Plan, KeyStore } from '@org/vault-lifecycle/lifecycle';
    declare const vault: Client, keyStore: KeyStore, plan: Plan;`,
  'docs/kubernetes.md': `
    declare const plan: import('@org/vault-lifecycle/lifecycle').BootstrapPlan;
    declare const tls: { ca: string; servername: string };`,
  'docs/engines.md': `
    declare const target: import('@org/vault-lifecycle').VaultClient;`,
  'docs/errors.md': `
    declare const vault: import('@org/vault-lifecycle').VaultClient, error: unknown;`,
  'docs/keys.md': `
    import type { VaultClient as Client } from '@org/vault-lifecycle';
    import type { BootstrapPlan, ClusterNode, KeyStore } from '@org/vault-lifecycle/lifecycle';
    import type { AgeHolder } from '@org/vault-lifecycle/node';
    declare const vault: Client, nodes: ClusterNode[], plan: BootstrapPlan, keyStore: KeyStore, policy: string;
    declare const oldHolders: string[], newHolders: AgeHolder[];`,
  'docs/logins.md': `
    declare const password: string;`,
  'docs/members.md': `
    import type { VaultClient as Client } from '@org/vault-lifecycle';
    import type { BackupSchedule, ClusterNode } from '@org/vault-lifecycle/lifecycle';
    declare const vault: Client, node4: ClusterNode, shares: readonly string[], ca: string, token: string;
    declare const backups: BackupSchedule, alert: (event: unknown) => void;`,
  'docs/recovery.md': `
    declare const vault: import('@org/vault-lifecycle').VaultClient;`,
  'docs/reference/recovery-steps.md': `
    declare const restart: (node: import('@org/vault-lifecycle/lifecycle').ClusterNode) => Promise<void>;`,
  'docs/restore.md': `
    import type { ClusterNode } from '@org/vault-lifecycle/lifecycle';
    declare const nodes: [ClusterNode, ...ClusterNode[]];
    declare const restart: (node: ClusterNode) => Promise<void>, start: typeof restart;`,
  'docs/sessions.md': `
    declare const login: import('@org/vault-lifecycle').AuthMethod;
    declare function openPool(from: import('@org/vault-lifecycle').Session): Promise<import('pg').Pool>;`,
  'docs/shamir.md': `
    declare const shares: readonly string[], holders: readonly string[];`,
  'docs/testing.md': `
    declare const fake: import('@org/vault-lifecycle/testing').FakeVault;`,
};

/** What the code of every page may use. */
const usual = Object.entries({
  vault: `import('@org/vault-lifecycle').VaultClient`,
  session: `import('@org/vault-lifecycle').Session`,
  nodes: `import('@org/vault-lifecycle/lifecycle').ClusterNode[]`,
  shares: 'readonly string[]',
});
const isDeclared = (name: string, declarations = ''): boolean => declarations.includes(` ${name}:`);

/** The TypeScript blocks of a page, also those that are indented in a list. */
function snippetsOf(page: string): Snippet[] {
  const text = textOf(page);
  return [...text.matchAll(/^( *)```ts\n([\s\S]*?)^\1```$/gm)].map(({ 2: code = '', index }) => ({
    place: `${page}:${text.slice(0, index).split('\n').length}`,
    code: code.replaceAll(/^ +(?=import )/gm, ''),
    given: [
      ...usual
        .filter(([name]) => !isDeclared(name, given[page]))
        .map(([name, type]) => `declare const ${name}: ${type};`),
      given[page],
    ].join('\n'),
  }));
}

interface Link {
  readonly target: string;
  /** The file that it leads to, from the root of the project. */
  readonly file: string;
  readonly anchor: string | undefined;
}

function linksOf(page: string): Link[] {
  const prose = textOf(page).replaceAll(/^( *)```[\s\S]*?^\1```$/gm, '');
  return [...prose.matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]*))?\)/g)].map(
    ({ 0: link, 1: to, 2: anchor }) => ({
      target: link.slice(2, -1),
      file: to ? normalize(join(page, '..', to)) : page,
      anchor,
    }),
  );
}

/** The anchors of a page's headings, as GitHub makes them. */
function anchorsOf(page: string): string[] {
  return [...textOf(page).matchAll(/^#+ (.*)$/gm)].map(({ 1: heading = '' }) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-'),
  );
}

const isDead = ({ file, anchor }: Link): boolean =>
  !existsSync(join(root, file)) || (anchor !== undefined && !anchorsOf(file).includes(anchor));

const unpublished = /https:\/\/(?:org\.github\.io|github\.com\/org)\/\S*/;

/** The strings of a source file, with `...` for what is put into them. */
function stringsOf(node: ts.Node): string[] {
  const found = ts.isStringLiteralLike(node) ? [node.text] : [];
  if (ts.isTemplateExpression(node))
    found.push([node.head.text, ...node.templateSpans.map(span => span.literal.text)].join('...'));
  node.forEachChild(child => void found.push(...stringsOf(child)));
  return found;
}

const { files } = JSON.parse(textOf('package.json')) as { files: readonly string[] };
const isPacked = (file: string): boolean =>
  !files.includes(`!${file}`) &&
  files.some(entry => new RegExp(`^${entry.replaceAll('.', '\\.').replace('*', '[^/]*')}(?:/|$)`).test(file));

describe('the documents', () => {
  it('have only code blocks that compile', () => {
    const snippets = pages.flatMap(snippetsOf);
    expect(snippets.length).toBeGreaterThan(40);
    expect(errorsOf(snippets)).toEqual([]);
  });

  it.each(pages)('%s has no dead link', page => {
    const dead = linksOf(page).filter(isDead);
    expect(dead.map(({ target }) => target)).toEqual([]);
  });

  it.each(pages.filter(isPacked))('%s links only to files that the npm package contains', page => {
    const dead = linksOf(page).filter(({ file }) => !isPacked(file));
    expect(dead.map(({ target }) => target)).toEqual([]);
  });

  it.each(pages.filter(isPacked))('%s has no line of code over 84 columns, the docs site width', page => {
    const blocks = textOf(page).match(/^( *)```(?:ts|js)\n.*?^\1```$/gms) ?? [];
    expect(blocks.flatMap(block => block.split('\n')).filter(line => line.length > 84)).toEqual([]);
  });

  it.each(pages.filter(isPacked))('%s does not link to the unpublished site or repository', page => {
    expect(textOf(page)).not.toMatch(unpublished);
  });

  it('include no link to the unpublished site in package.json', () => {
    // npm needs `repository` to publish with provenance, and derives `homepage` and `bugs` from it.
    const manifest = { ...JSON.parse(textOf('package.json')), repository: undefined };
    expect(JSON.stringify(manifest)).not.toMatch(unpublished);
  });

  it('are all linked from the README', () => {
    const linked = linksOf('README.md').map(({ file }) => file);
    expect(pages.filter(page => page.startsWith('docs') && isPacked(page) && !linked.includes(page))).toEqual(
      [],
    );
  });

  it('have every page and heading that the sources name', () => {
    const text = [...sources.values()].map(source => source.text).join('\n');
    const named = [...text.matchAll(/\b(docs\/[\w/-]+\.md)(?:#([\w-]+))?/g)];
    expect(named.length).toBeGreaterThan(30);
    const dead = named.filter(([target, file = '', anchor]) => isDead({ target, file, anchor }));
    expect(dead.map(([target]) => target)).toEqual([]);
    expect(unpublished.exec(text)?.[0]).toBeUndefined();
  });

  it('list every source folder in ARCHITECTURE.md, and no file that does not exist', () => {
    const architecture = textOf('ARCHITECTURE.md');
    const folders = ['src', 'src/testing'].flatMap(folder =>
      readdirSync(join(root, folder), { withFileTypes: true }).flatMap(entry =>
        entry.isDirectory() ? [`${entry.name}/`] : [],
      ),
    );
    expect(folders.filter(folder => !architecture.includes(`\`${folder}\``))).toEqual([]);
    const named = [...architecture.matchAll(/`([\w/-]+(?:\.(?:test\.)?ts|\/))`/g)].map(
      match => match[1] ?? '',
    );
    expect(named.length).toBeGreaterThan(40);
    const places = ['', 'src', 'src/testing', 'src/session', 'src/seal'];
    expect(named.filter(file => !places.some(place => existsSync(join(root, place, file))))).toEqual([]);
  });

  it('quote error messages exactly as the sources have them', () => {
    const strings = [...sources.values()].flatMap(stringsOf);
    const quoted = pages.flatMap(page =>
      [...textOf(page).matchAll(/^\| Message \|.*\n(?:\|.*\n)+/gm)].flatMap(([table]) =>
        [...table.matchAll(/^\| `(?:\.\.\. )?(.*?)` \|/gm)].map(match => match[1] ?? ''),
      ),
    );
    expect(quoted.length).toBeGreaterThan(5);
    // `...` stands for the variable part of a message. Every other word is in one string of the source.
    const isThere = (message: string): boolean =>
      strings.some(text => message.split('...').every(part => text.includes(part.trim())));
    expect(isThere('keys are never written over your keys')).toBe(false);
    expect(quoted.filter(message => !isThere(message))).toEqual([]);
  });

  it('explain every error code', () => {
    const [union = ''] = /type VaultErrorCode =[^;]*/.exec(textOf('src/core/errors.ts')) ?? [];
    const codes = [...union.matchAll(/'(\w+)'/g)].map(({ 1: code }) => code);
    expect(codes.length).toBeGreaterThan(30);
    const page = textOf('docs/errors.md');
    expect(codes.filter(code => !page.includes(`\n### ${code}\n`))).toEqual([]);
  });
});
