/** A library that is compiled with `declaration: true` must be able to name each type that it infers from ours. */
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ts from 'typescript';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { subpathsOf } from '../../compat/releases.ts';
import { root } from '../snippets.ts';
import { librarySource } from './library-source.ts';

const name = '@org/vault-lifecycle';
const specifiers = Object.keys(subpathsOf(join(root, 'package.json'))).map(path => name + path.slice(1));
const project = realpathSync(mkdtempSync(join(tmpdir(), 'library-')));

// As under pnpm, the package is a link into a store.
beforeAll(() => {
  const stored = join(project, 'node_modules/.pnpm/@org+vault-lifecycle/node_modules', name);
  for (const part of ['package.json', 'dist'])
    cpSync(join(root, part), join(stored, part), { recursive: true });
  mkdirSync(join(project, 'node_modules/@org'));
  symlinkSync(stored, join(project, 'node_modules', name), 'junction');
  writeFileSync(join(project, 'package.json'), JSON.stringify({ dependencies: { [name]: '*' } }));
});
afterAll(() => rmSync(project, { recursive: true }));

const options: ts.CompilerOptions = {
  module: ts.ModuleKind.NodeNext,
  target: ts.ScriptTarget.ES2022,
  strict: true,
  declaration: true,
  emitDeclarationOnly: true,
  types: ['node'],
  typeRoots: [join(root, 'node_modules/@types')],
};

const parsed = new Map<string, ts.SourceFile | undefined>();

/** Each library is a program of its own, because the compiler would find names in the imports of another file. */
function compile(path: string, text: string): { program: ts.Program; file: ts.SourceFile } {
  writeFileSync(path, text);
  const host = ts.createCompilerHost(options);
  const { getSourceFile } = host;
  host.getCurrentDirectory = () => project;
  host.getSourceFile = (file, version) => {
    if (join(file) === path || !parsed.has(file)) parsed.set(file, getSourceFile(file, version));
    return parsed.get(file);
  };
  const program = ts.createProgram([path], options, host);
  return { program, file: program.getSourceFile(path)! };
}

/**
 * A library needs an annotation to export these methods themselves: `request`, `read` and its siblings, and some of the
 * fake and of snapshots.
 */
const unnamedParameter =
  /\]!; .* reference to '(?:\w+OutsideContract|FakeSeal|JsonObject|ListenerOptions|Operation|PathOptions|PathResponse|ProveOptions|ReadOptions|ResetPhase|VersionChoice)'/;

const libraries = specifiers.flatMap(specifier => [
  ['an ES module', specifier, 'mts'] as const,
  ['a CommonJS module', specifier, 'cts'] as const,
]);

test.each(libraries)('%s can export every result of %s', (_, specifier, extension) => {
  const path = join(project, `library.${extension}`);
  const imported = compile(path, `export * from '${specifier}';`);
  const checker = imported.program.getTypeChecker();
  const source = librarySource(checker, checker.getSymbolAtLocation(imported.file)!, specifier);
  expect(source).toContain('= results(');

  const { program, file } = compile(path, source);
  let declarations = '';
  const { diagnostics } = program.emit(file, (_, text) => {
    declarations = text;
  });
  const lines = source.split('\n');
  const errors = [...program.getSemanticDiagnostics(file), ...diagnostics].map(
    ({ start = 0, messageText }) => {
      const { line } = file.getLineAndCharacterOfPosition(start);
      return `${lines[line]} ${ts.flattenDiagnosticMessageText(messageText, ' ')}`;
    },
  );
  expect(errors.filter(error => !unnamedParameter.test(error))).toEqual([]);
  expect(declarations).not.toMatch(/\/\*elided\*\/|result\d+: any;/);
  const imports = declarations.match(/(?<=import\(")[^"]+/g) ?? [];
  expect(imports.filter(from => !specifiers.includes(from) && !isBuiltin(from))).toEqual([]);
});
