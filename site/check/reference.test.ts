/** Reads the Markdown of the reference. `links.test.ts` checks that its links lead somewhere. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import ts from 'typescript';
import { root, subpaths, textOf } from '../project.ts';
import { taskOf } from '../tasks.ts';

function filesOf(folder: string, extension: string): Map<string, string> {
  const names = readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' });
  return new Map(
    names.filter(name => name.endsWith(extension)).map(name => [name, textOf(`${folder}/${name}`)]),
  );
}

const pages = filesOf('site/pages/reference', '.md');
const pageOf = (name: string): string =>
  [...pages].find(([file]) => basename(file) === `${name}.md`)?.[1] ?? '';
const pagesWith = (pattern: RegExp): string[] =>
  [...pages].flatMap(([file, text]) => (pattern.test(text) ? file : []));

test('every exported value has a page, whose import works', async () => {
  const imports = new Map<string, string[]>();
  for (const { source, specifier } of subpaths)
    for (const name of Object.keys(await import(source)))
      imports.set(name, [
        ...(imports.get(name) ?? []),
        `# ${name}\n\n\`\`\`ts\nimport { ${name} } from '${specifier}';`,
      ]);
  assert.ok(imports.size > 150);
  const missing = [...imports].filter(([name, lines]) => !lines.some(line => pageOf(name).startsWith(line)));
  assert.deepEqual(
    missing.map(([name]) => name),
    [],
  );
  const imported = pagesWith(/^# \w+\n\n```ts\nimport \{/).map(file => basename(file, '.md'));
  assert.deepEqual(
    imported.filter(name => !imports.has(name)),
    [],
  );
});

test('an export from a new folder stops the build', () => {
  assert.equal(taskOf('LeaseSet', 'src/secrets/leases/lease-set.ts').name, 'leases');
  assert.throws(
    () => taskOf('replicate', 'src/lifecycle/replication/replicate.ts'),
    /replicate .* has no task/,
  );
});

test('a function page begins with its main overload, not with its dry run', () => {
  const dryRun = /^> .*`planOnly\??`: `true`/;
  const functions = pagesWith(new RegExp(dryRun, 'm')).map(file => basename(file, '.md'));
  assert.ok(functions.includes('addNode'));
  assert.deepEqual(
    functions.filter(name => dryRun.test(/^> .*/m.exec(pageOf(name))?.[0] ?? '')),
    [],
  );
});

test('a function page also shows its dry run', () => {
  assert.ok((pageOf('addNode').match(/^> \*\*addNode\*\*/gm)?.length ?? 0) > 1);
});

/** What follows the import and the first signature of a page, up to its first heading or its next overload. */
function openingOf(page: string): string {
  return page.replace(/^# .*\n\n```ts\n.*\n```\n\n(?:> .*\n\n)?/, '').split(/^(?:#|> \*\*)/m)[0] ?? '';
}

test('pages of functions and of the main classes begin with one paragraph and an example', () => {
  const functions = [...pages.keys()].filter(file => file.includes('/functions/'));
  assert.ok(functions.length > 100);
  const names = [...functions.map(file => basename(file, '.md')), 'VaultClient', 'Kv2', 'Sys', 'LeaseSet'];
  const opensWell = (name: string): boolean => /^(?:.+\n)+\n```ts\n/.test(openingOf(pageOf(name)));
  assert.deepEqual(
    names.filter(name => !opensWell(name)),
    [],
  );
});

test('the example of a method comes before its caveats', () => {
  assert.match(pageOf('Kv2'), /^### write\(\).*\n\n> .*\n\n(?:.+\n)+\n```ts\n/m);
  assert.deepEqual(pagesWith(/^\*\*Examples?\*\*$/m), []);
});

test('every parameter has a name', () => {
  assert.deepEqual(pagesWith(/__namedParameters/), []);
});

test('every type of the package is a link, in signatures and in tables', () => {
  const [declared, foreign] = [new Set<string>(), new Set<string>()];
  function visit(node: ts.Node): void {
    if (ts.isTypeParameterDeclaration(node)) foreign.add(node.name.text);
    if (ts.isImportDeclaration(node) && (node.moduleSpecifier as ts.StringLiteral).text.startsWith('node:'))
      node.importClause?.namedBindings?.forEachChild(one => {
        if (ts.isImportSpecifier(one)) foreign.add(one.name.text);
      });
    if (ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node) || ts.isClassDeclaration(node))
      declared.add(node.name?.text ?? '');
    node.forEachChild(visit);
  }
  for (const [file, text] of filesOf('src', '.ts'))
    visit(ts.createSourceFile(file, text, ts.ScriptTarget.Latest));
  const unlinked = [...pages].flatMap(([file, text]) => {
    const types =
      text.match(/^> .*|(?<=^\| (?:<a .*?<\/a> )?`[^`]+` \| ).*?(?= \|(?: |$))/gm)?.join(' ') ?? '';
    const names = types.match(/(?<=(?<!\[)`)[A-Z]\w*(?=`(?!:))/g) ?? [];
    // A page does not link to itself. A type parameter, or a type of Node, can have the name of one of ours.
    return names
      .filter(name => declared.has(name) && name !== basename(file, '.md'))
      .filter(name => !foreign.has(name) && !(name in globalThis))
      .map(name => `${file}: ${name}`);
  });
  assert.deepEqual(pagesWith(/`\{ (?:readonly )?\[\w+ in /), [], 'a mapped type is plain code');
  assert.ok(declared.size > 500);
  assert.deepEqual([...new Set(unlinked)], []);
  assert.match(pageOf('addNode'), /\[`AddOptions`\]\(\S+#AddOptions\)/);
});

test('a page has the options of its function, also those of an unexported type', () => {
  assert.match(pageOf('VaultClient'), /^## Options[^#]*#options[^#]*\| `address` \|/m);
  assert.match(pageOf('addNode'), /^\| `timeoutMs\?` \| `number` \| \w/m);
  assert.doesNotMatch(pageOf('addNode'), /^\| `stepDown/m, 'its type omits this option');
});

test('the page of an error class omits inherited fields', () => {
  assert.match(pageOf('VaultError'), /`retryable`/);
  assert.doesNotMatch(pageOf('SealedError'), /`retryable`/);
});
