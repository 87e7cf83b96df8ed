import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import ts from 'typescript';
import { comparable, importable, type ReleasedClass, withTodaysClasses } from './comparable.ts';
import type { Files } from './releases.ts';

const options: ts.CompilerOptions = {
  target: ts.ScriptTarget.ES2023,
  module: ts.ModuleKind.NodeNext,
  moduleResolution: ts.ModuleResolutionKind.NodeNext,
  lib: ['lib.es2023.d.ts', 'lib.dom.d.ts', 'lib.dom.iterable.d.ts', 'lib.esnext.disposable.d.ts'],
  types: ['node'],
  noEmit: true,
  skipLibCheck: true,
  strict: true,
};

/** The declaration file of each subpath, relative to a folder. */
export type Subpaths = Readonly<Record<string, string>>;

/** What each subpath exports at run time. */
export type Values = Readonly<Record<string, readonly string[]>>;

/** What is kept of the types of a release. */
export interface Declarations {
  readonly subpaths: Subpaths;
  readonly values: Values;
  readonly files: Files;
}

/**
 * Compares the declarations of a released version with those of today and returns a line for each public name that a
 * program written against the release could stumble over. Results may have grown; arguments may be accepted more widely.
 */
export function brokenNames(
  root: string,
  released: { readonly folder: string; readonly subpaths: Subpaths; readonly values: Values },
  today: { readonly folder: string; readonly subpaths: Subpaths },
): { readonly asked: number; readonly broken: readonly string[] } {
  const broken = Object.keys(released.subpaths)
    .filter(subpath => today.subpaths[subpath] === undefined)
    .map(subpath => `${subpath}: the subpath is gone`);
  const subpaths = Object.keys(released.subpaths).filter(subpath => today.subpaths[subpath] !== undefined);
  const moduleOf = ({ folder, subpaths: files }: typeof today, subpath: string): string =>
    join(folder, files[subpath] as string);

  const entries = subpaths.map(subpath => moduleOf(released, subpath));
  const old = compile(root, entries.map(file => `import ${importable(file)};`).join('\n'));
  const surface = new Surface(old.program, released.folder);
  const questions = new Map<number, string>();
  const lines: string[] = [];
  const ask = (about: string, line: string): void => void questions.set(lines.push(line) - 1, about);

  const classes: ReleasedClass[] = [];
  const exported = subpaths.map(subpath => surface.exportsOf(moduleOf(released, subpath)));
  subpaths.forEach((subpath, at) => {
    lines.push(`import * as Old${at} from ${importable(moduleOf(released, subpath))};`);
    lines.push(`import * as New${at} from ${importable(moduleOf(today, subpath))};`);
    for (const { name, symbol } of exported[at]!) {
      const about = `${subpath} ${name}`;
      const declaration = symbol.declarations?.find(ts.isClassDeclaration);
      let [before, now] = [`Old${at}.${name}`, `New${at}.${name}`];
      if (declaration !== undefined) {
        const { fileName: file } = declaration.getSourceFile();
        classes.push({ file, declared: symbol.name, name, today: moduleOf(today, subpath) });
        before = `Class${classes.length}`;
        lines.push(`import { Released${symbol.name} as ${before} } from ${importable(file)};`);
      }
      // Declarations may call a class a value though only its type is exported.
      if (released.values[subpath]?.includes(name)) ask(about, `{ const same: typeof ${before} = ${now}; }`);
      if (!(symbol.flags & (ts.SymbolFlags.Interface | ts.SymbolFlags.TypeAlias | ts.SymbolFlags.Class)))
        continue;
      before += surface.typeArguments(symbol);
      now += surface.typeArguments(symbol);
      const taken = surface.isPassedIn(symbol) && declaration === undefined;
      ask(about, taken ? `{ (it: ${before}): ${now} => it; }` : `{ (it: ${now}): ${before} => it; }`);
      // Types fit each other without an optional field, but a program that names the field does not compile.
      if (surface.hasFields(symbol)) ask(about, `{ (it: keyof ${before}): keyof ${now} => it; }`);
    }
  });

  const { program, file } = compile(root, lines.join('\n'), (name, text) =>
    [released.folder, today.folder].some(folder => name.startsWith(folder))
      ? withTodaysClasses(
          comparable(text),
          classes.filter(({ file }) => file === name),
        )
      : text,
  );
  const source = program.getSourceFile(file);
  for (const { messageText, start = 0 } of program.getSemanticDiagnostics(source)) {
    const about = questions.get(source?.getLineAndCharacterOfPosition(start).line ?? -1);
    const reason = withDeclaredNames(program, innermost(messageText));
    broken.push(`${about ?? 'the questions themselves'}: ${reason}`);
  }
  // What a rewritten file fails to declare would count as `any`, and fit everything.
  for (const { file, messageText } of program.getSyntacticDiagnostics())
    broken.push(`${file.fileName}: ${innermost(messageText)}`);
  return { asked: questions.size, broken };
}

/** What a released version shows, and which of its types programs pass in rather than get. */
class Surface {
  readonly #program: ts.Program;
  readonly #checker: ts.TypeChecker;
  readonly #folder: string;
  readonly #passedIn = new Set<ts.Symbol>();
  readonly #seen = new Set<ts.Type>();

  constructor(program: ts.Program, folder: string) {
    this.#program = program;
    this.#checker = program.getTypeChecker();
    this.#folder = folder;
  }

  exportsOf(file: string): readonly { readonly name: string; readonly symbol: ts.Symbol }[] {
    const source = this.#program.getSourceFile(file);
    const module = source && this.#checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`${file} cannot be read as a module`);
    const names = this.#checker.getExportsOfModule(module).map(symbol => ({
      name: symbol.name,
      symbol: symbol.flags & ts.SymbolFlags.Alias ? this.#checker.getAliasedSymbol(symbol) : symbol,
    }));
    for (const { symbol } of names) {
      this.#passConstraints(symbol);
      if (!(symbol.flags & ts.SymbolFlags.Value)) continue;
      this.#passArguments(this.#checker.getTypeOfSymbol(symbol));
      if (!(symbol.flags & ts.SymbolFlags.Class)) continue;
      const instance = this.#checker.getDeclaredTypeOfSymbol(symbol);
      for (const member of this.#checker.getPropertiesOfType(instance))
        this.#passArguments(this.#checker.getTypeOfSymbol(member));
    }
    return names;
  }

  isPassedIn(symbol: ts.Symbol): boolean {
    return this.#passedIn.has(symbol);
  }

  typeArguments(symbol: ts.Symbol): string {
    const declaration = symbol.declarations?.[0] as { typeParameters?: { length: number } } | undefined;
    const count = declaration?.typeParameters?.length ?? 0;
    return count === 0 ? '' : `<${Array.from({ length: count }, () => 'any').join(', ')}>`;
  }

  hasFields(symbol: ts.Symbol): boolean {
    return !this.#checker.getDeclaredTypeOfSymbol(symbol).isUnion();
  }

  #passArguments(type: ts.Type): void {
    for (const call of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      for (const parameter of call.parameters) this.#passField(parameter);
    }
  }

  /** `CallOf<Route extends RouteName>`: programs pass what fits a constraint. */
  #passConstraints({ declarations = [] }: ts.Symbol): void {
    for (const declaration of declarations) {
      const { typeParameters = [] } = declaration as {
        typeParameters?: ts.NodeArray<ts.TypeParameterDeclaration>;
      };
      for (const { constraint } of typeParameters) {
        if (constraint === undefined || !ts.isTypeReferenceNode(constraint)) continue;
        // By name: the type of a union of texts does not know its alias.
        const symbol = this.#checker.getSymbolAtLocation(constraint.typeName);
        if (symbol !== undefined) this.#passedIn.add(symbol);
      }
    }
  }

  #passField(symbol: ts.Symbol): void {
    this.#pass(this.#checker.getNonNullableType(this.#checker.getTypeOfSymbol(symbol)));
  }

  #pass(type: ts.Type): void {
    if (this.#seen.has(type)) return;
    this.#seen.add(type);
    if (type.isUnionOrIntersection()) for (const part of type.types) this.#pass(part);
    for (const symbol of [type.aliasSymbol, type.symbol])
      if (symbol !== undefined && this.#isOwn(symbol)) this.#passedIn.add(symbol);
    if (type.isClass() || !this.#isOwn(type.symbol)) return;
    for (const field of this.#checker.getPropertiesOfType(type)) this.#passField(field);
  }

  #isOwn(symbol: ts.Symbol | undefined): boolean {
    return symbol?.declarations?.some(one => one.getSourceFile().fileName.startsWith(this.#folder)) ?? false;
  }
}

function compile(
  root: string,
  text: string,
  edit = (_name: string, text: string): string => text,
): { readonly program: ts.Program; readonly file: string } {
  const file = join(root, 'released-names.ts');
  const host = ts.createCompilerHost(options);
  const { readFile, fileExists } = host;
  host.readFile = name => (name === file ? text : readFile(name));
  host.fileExists = name => name === file || fileExists(name);
  host.getCurrentDirectory = () => root;
  host.getSourceFile = (name, version) => {
    const source = host.readFile(name);
    return source === undefined ? undefined : ts.createSourceFile(name, edit(name, source), version);
  };
  return { program: ts.createProgram([file], options, host), file };
}

/** Names as the sources have them: chunks of declarations export theirs by short aliases. */
function withDeclaredNames(program: ts.Program, reason: string): string {
  const checker = program.getTypeChecker();
  return reason.replaceAll(/import\("([^"]*)"(?:, \{[^)]*\})?\)\.(\w+)/g, (_, path: string, name: string) => {
    const source = program.getSourceFile(`${path}.d.ts`);
    const module = source && checker.getSymbolAtLocation(source);
    const symbol = module && checker.getExportsOfModule(module).find(one => one.name === name);
    if (symbol === undefined) return name;
    return (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol).name;
  });
}

function innermost(text: string | ts.DiagnosticMessageChain): string {
  if (typeof text === 'string') return text;
  return text.next?.[0] === undefined ? text.messageText : innermost(text.next[0]);
}

/** The declaration files that a package.json's `exports` names, relative to `dist/`. */
export function subpathsOf(packageJson: string): Subpaths {
  const { exports } = JSON.parse(readFileSync(packageJson, 'utf8')) as {
    exports: Record<string, { types?: string }>;
  };
  return Object.fromEntries(
    Object.entries(exports).flatMap(([subpath, { types }]) =>
      types === undefined ? [] : [[subpath, types.replace('./dist/', '')]],
    ),
  );
}

/** What the subpaths of a built package export at run time; `folder` is its `dist/`. */
export async function valuesOf(subpaths: Subpaths, folder: string): Promise<Values> {
  const names = Object.entries(subpaths).map(async ([subpath, file]) => {
    const module: object = await import(pathToFileURL(join(folder, file.replace(/\.d\.ts$/, '.js'))).href);
    return [subpath, Object.keys(module)] as const;
  });
  return Object.fromEntries(await Promise.all(names));
}

/** The declaration files in a folder, without their comments. */
export function declarationsIn(folder: string): Files {
  const printer = ts.createPrinter({ removeComments: true });
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter(name =>
    /\.d\.c?ts$/.test(name),
  );
  return Object.fromEntries(
    names.sort().map(name => {
      const text = readFileSync(join(folder, name), 'utf8');
      return [name, printer.printFile(ts.createSourceFile(name, text, ts.ScriptTarget.Latest))];
    }),
  );
}
