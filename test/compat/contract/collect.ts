import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, posix } from 'node:path';
import { buildSync } from 'esbuild';
import ts from 'typescript';
import { commitOf, extract } from '../git-history.ts';
import { type Files, subpathsOf } from '../releases.ts';

type Exports = Readonly<Record<string, unknown>>;

/**
 * Returns the contract tests of a release with the files that they need. Their imports of public names are redirected
 * to the package, so that they test whichever build is installed. The few internal helpers that they use stay the
 * release's own, since a later version is free to move or delete them.
 */
export function contractTestsOf(release: string): Files {
  const checkout = mkdtempSync(join(tmpdir(), 'release-'));
  try {
    // The command has a top-level await, which a CommonJS bundle cannot contain.
    extract(commitOf(release), ['.', ':!src/testing/launcher/vault-fake.ts'], checkout);
    return collect(checkout);
  } finally {
    rmSync(checkout, { recursive: true });
  }
}

/** Returns a function that loads a source file. Vitest would take far longer, since it compiles them one by one. */
function bundleSources(checkout: string): (path: string) => Exports {
  const outfile = join(checkout, 'sources.cjs');
  const contents = "module.exports = name => require('./src/' + name + '.ts');";
  buildSync({
    stdin: { contents, resolveDir: checkout },
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node26',
  });
  const load: (name: string) => Exports = createRequire(import.meta.url)(outfile);
  return path => load(path.slice('src/'.length, -'.ts'.length));
}

function collect(checkout: string): Files {
  const subpaths = subpathsOf(join(checkout, 'package.json'));
  const load = bundleSources(checkout);
  const modules = new Map<string, Exports>();
  for (const [subpath, types] of Object.entries(subpaths))
    modules.set(`@org/vault-lifecycle${subpath.slice(1)}`, load(`src/${types.replace('.d.ts', '.ts')}`));

  // Those tests call the inside of the `vault-fake` command, so they could only test the checkout's own code.
  const tests = readdirSync(join(checkout, 'test/contract')).filter(
    name => name.endsWith('.contract.ts') && !name.endsWith('-command.contract.ts'),
  );
  const needed = new Set([...tests, 'setup.ts'].map(name => `test/contract/${name}`));
  const files: Record<string, string> = {};
  // Tests that run the manual's programs choose their page at run time.
  for (const name of readdirSync(join(checkout, 'docs')))
    if (name.endsWith('.md')) files[`docs/${name}`] = readFileSync(join(checkout, 'docs', name), 'utf8');
  for (const path of needed) {
    const resolve = (relative: string): string => posix.join(posix.dirname(path), relative);
    let text = readFileSync(join(checkout, path), 'utf8');
    for (const statement of ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true).statements) {
      if (!ts.isImportDeclaration(statement) || statement.importClause?.isTypeOnly) continue;
      const from = (statement.moduleSpecifier as ts.StringLiteral).text;
      const names = statement.importClause?.namedBindings;
      if (!from.startsWith('.') || !resolve(from).startsWith('src/') || !names || !ts.isNamedImports(names))
        continue;
      const internal = load(resolve(from));
      const imports = names.elements
        .filter(element => !element.isTypeOnly)
        .map(element => {
          const name = (element.propertyName ?? element.name).text;
          const [subpath = from] = [...modules].find(([, module]) => module[name] === internal[name]) ?? [];
          return `import { ${element.getText()} } from '${subpath}';`;
        });
      text = text.replace(statement.getText(), imports.join(' '));
    }
    for (const [subpath, types] of Object.entries(subpaths)) {
      const relative = posix.relative(posix.dirname(path), `src/${types.replace('.d.ts', '.ts')}`);
      text = text.replaceAll(/(?<=import\('|import \* as \w+ from ')[^']+/g, from =>
        from === relative ? `@org/vault-lifecycle${subpath.slice(1)}` : from,
      );
    }
    // Only the package can resolve "#platform", so internal helpers get the portable one.
    const platform = posix.relative(posix.dirname(path), 'src/http/platform.ts');
    text = text.replaceAll("from '#platform'", `from './${platform}'`);
    files[path] = text;

    const atRunTime = text.replaceAll(/^(?:import|export) type [^;=]*;/gm, '');
    for (const [relative] of atRunTime.matchAll(/(?<=(?:from |import\(|new URL\()')\.[^']+/g)) {
      const file = join(checkout, resolve(relative));
      if (existsSync(file) && statSync(file).isFile()) needed.add(resolve(relative));
    }
  }
  return files;
}
