import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript';
import type { Subpaths } from '../public-api.ts';
import type { Files } from '../releases.ts';

/**
 * Returns the contract tests of a checkout with the files that they need. Their imports of public names are redirected
 * to the package, so that they test whichever build is installed. The few internal helpers that they use stay the
 * checkout's own, since a later version is free to move or delete them.
 */
export async function collectContractTests(checkout: string, subpaths: Subpaths): Promise<Files> {
  const load = (path: string) => import(pathToFileURL(join(checkout, path)).href);
  const modules = new Map<string, Record<string, unknown>>();
  for (const [subpath, types] of Object.entries(subpaths))
    modules.set(
      `@org/vault-lifecycle${subpath.slice(1)}`,
      await load(`src/${types.replace('.d.ts', '.ts')}`),
    );

  // Those tests call the inside of the `vault-fake` command, so they could only test the checkout's own code.
  const tests = readdirSync(join(checkout, 'test/contract')).filter(
    name => name.endsWith('.contract.ts') && !name.endsWith('-command.contract.ts'),
  );
  const needed = new Set([...tests, 'setup.ts'].map(name => `test/contract/${name}`));
  const files: Record<string, string> = {};
  for (const path of needed) {
    const resolve = (relative: string): string => posix.join(posix.dirname(path), relative);
    let text = readFileSync(join(checkout, path), 'utf8');
    for (const statement of ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true).statements) {
      if (!ts.isImportDeclaration(statement) || statement.importClause?.isTypeOnly) continue;
      const from = (statement.moduleSpecifier as ts.StringLiteral).text;
      const names = statement.importClause?.namedBindings;
      if (!from.startsWith('.') || !resolve(from).startsWith('src/') || !names || !ts.isNamedImports(names))
        continue;
      const internal = await load(resolve(from));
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
      text = text.replaceAll(`import('${relative}')`, `import('@org/vault-lifecycle${subpath.slice(1)}')`);
    }
    files[path] = text;

    const atRunTime = text.replaceAll(/^(?:import|export) type [^;=]*;/gm, '');
    for (const [relative] of atRunTime.matchAll(/(?<=(?:from |import\(|new URL\()')\.[^']+/g)) {
      const file = join(checkout, resolve(relative));
      if (existsSync(file) && statSync(file).isFile()) needed.add(resolve(relative));
    }
  }
  return files;
}
