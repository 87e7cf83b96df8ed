import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { VaultError, type VaultErrorCode } from '../../src/core/errors.ts';
import { address, repository, root, textOf } from '../project.ts';
import { isOnSite, pages } from './built-site.ts';

function isDead(link: URL): boolean {
  const [, file] = (link.origin + link.pathname).split(`${repository}/blob/main/`);
  if (file !== undefined) return !existsSync(join(root, file));
  return link.origin === address.origin && !isOnSite(link);
}

/** Errors and findings name a file of the installed manual. The site has the same anchors. */
const siteLink = (docs = 'missing'): URL => new URL(docs.replace(/^.*\/docs\/(.*)\.md/, '$1'), address);

test('no link to a page, an anchor or a file of the repository is dead', context => {
  const links = [...pages].flatMap(([path, page]) => page.links.map(link => ({ path, link })));
  context.diagnostic(`${links.length} links on ${pages.size} pages`);
  assert.ok(links.length > 1000);
  assert.ok(isDead(new URL('errors#no_such_code', address)));
  const dead = links.filter(({ link }) => isDead(link)).map(({ path, link }) => `${path}: ${link}`);
  assert.deepEqual([...new Set(dead)], []);
});

test('every file of examples/ that a guide links to is on the site', () => {
  const links = [...pages].flatMap(([path, { links }]) => (path.startsWith('example-') ? [] : links));
  assert.deepEqual(
    links.map(String).filter(link => link.startsWith(`${repository}/blob/main/examples/`)),
    [],
  );
});

test('every page is linked from the home page or from the reference index', () => {
  const linked = ['', 'reference/'].flatMap(path => pages.get(path)?.links.map(({ href }) => href));
  assert.deepEqual(
    [...pages.keys()].filter(path => !linked.includes(address.href + path)),
    [],
  );
});

test('the docs link of every error code leads to an existing anchor', () => {
  const [union = ''] = /type VaultErrorCode =[^;]*/.exec(textOf('src/core/errors.ts')) ?? [];
  const links = [...union.matchAll(/'(\w+)'/g)].map(
    ([, code]) => new VaultError(code as VaultErrorCode, '').docs,
  );
  assert.ok(links.length > 30);
  assert.deepEqual(
    links.filter(link => !isOnSite(siteLink(link))),
    [],
  );
});

test('every finding has its anchor', () => {
  const folder = 'src/lifecycle/survey/checks';
  const ids = readdirSync(join(root, folder)).flatMap(
    file => textOf(`${folder}/${file}`).match(/(?<=id: ')[A-Z]+-\d+/g) ?? [],
  );
  assert.ok(ids.length > 50);
  assert.deepEqual(
    ids.filter(id => !isOnSite(new URL(`findings#${id.toLowerCase()}`, address))),
    [],
  );
});

test('the routes page lists the method, capability and retry behaviour of a route', () => {
  const rows = [
    ['LIST /sys/policies/acl', 'vault.sys.policies.list', 'list', 'yes'],
    // The doc comment of this route has its labels after the example.
    ['POST /sys/policies/acl/{name}', 'vault.sys.policies.write', 'update', 'yes, unless cas is given'],
    ['GET /{kv2}/metadata/{path}', 'vault.kv().readMetadata', 'read', 'yes'],
  ];
  assert.deepEqual(
    rows.filter(row => !pages.get('routes')?.text.includes(row.join(''))),
    [],
  );
  assert.ok(pages.get('routes')?.links.some(({ href }) => href.endsWith('/Kv2#Kv2.readMetadata')));
});

test('every comment with "Request:" also has "Permissions:" and "Retries:"', () => {
  assert.deepEqual(textOf('site/pages/routes.md').match(/^.*\| {2}\|.*$/gm), null);
});
