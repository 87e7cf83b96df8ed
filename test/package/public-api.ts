import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { compilerOptions, root } from './snippets.ts';

/** What users can import and call, read from the sources of the subpaths in package.json. */

const options = compilerOptions();
const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { exports: object };
/** The source file of each subpath, by the name that users import. */
const entries = new Map(
  Object.keys(exports)
    .filter(subpath => subpath !== './package.json')
    .map(subpath => {
      const name = `@org/vault-lifecycle${subpath.slice(1)}`;
      const found = ts.resolveModuleName(name, join(root, 'any.ts'), options, ts.sys).resolvedModule;
      if (found === undefined) throw new Error(`"paths" in tsconfig.json has no source for ${name}`);
      return [name, found.resolvedFileName];
    }),
);

export const program: ts.Program = ts.createProgram([...entries.values()], options);
export const sources: readonly ts.SourceFile[] = program
  .getSourceFiles()
  .filter(({ fileName }) => fileName.startsWith(join(root, 'src/')));
export const checker: ts.TypeChecker = program.getTypeChecker();

interface Exported {
  readonly name: string;
  readonly from: string;
  readonly symbol: ts.Symbol;
}

/** The exports of each subpath, in the order of package.json. */
export const subpathExports: readonly Exported[] = [...entries].flatMap(([from, file]) => {
  const module = checker.getSymbolAtLocation(program.getSourceFile(file) as ts.SourceFile);
  return (module === undefined ? [] : checker.getExportsOfModule(module)).map(symbol => {
    const aliased = (symbol.flags & ts.SymbolFlags.Alias) !== 0;
    return { name: symbol.name, from, symbol: aliased ? checker.getAliasedSymbol(symbol) : symbol };
  });
});

/** Each exported name, with the first subpath that has it. */
export const exported: ReadonlyMap<string, Exported> = new Map(
  [...entries.keys()]
    .reverse()
    .flatMap(subpath => subpathExports.filter(({ from }) => from === subpath))
    .map(one => [one.name, one]),
);

interface Documented {
  /** `unsealNode` or `VaultClient.withToken`. */
  readonly name: string;
  readonly comment: string;
}

/** The functions, classes and methods that are exported, or that belong to what an exported one returns. */
export function publicApi(): readonly Documented[] {
  const found: Documented[] = [];
  const seen = new Set<ts.Symbol | ts.Type>();
  const isNew = (part: ts.Symbol | ts.Type): boolean => !seen.has(part) && seen.add(part) !== undefined;
  const add = (name: string, symbol: ts.Symbol): void => {
    found.push({ name, comment: ts.displayPartsToString(symbol.getDocumentationComment(checker)) });
  };

  const visitSymbol = (name: string, symbol: ts.Symbol): void => {
    if (!isNew(symbol) || !symbol.declarations?.some(isOurs)) return;
    const isClass = (symbol.flags & ts.SymbolFlags.Class) !== 0;
    const isFunction = (symbol.flags & ts.SymbolFlags.Function) !== 0;
    if (isClass || isFunction) add(name, symbol);
    if (isFunction) visitResults(symbol);
    if (!isClass && (symbol.flags & ts.SymbolFlags.Interface) === 0) return;
    for (const member of checker.getDeclaredTypeOfSymbol(symbol).getProperties()) {
      if (!member.declarations?.some(part => isOurs(part) && isPublic(part))) continue;
      if ((member.flags & ts.SymbolFlags.Method) === 0) visitType(checker.getTypeOfSymbol(member));
      else {
        add(`${name}.${member.name}`, member);
        visitResults(member);
      }
    }
  };
  const visitResults = (symbol: ts.Symbol): void => {
    for (const call of checker.getTypeOfSymbol(symbol).getCallSignatures()) visitType(call.getReturnType());
  };
  const visitType = (type: ts.Type): void => {
    if (!isNew(type)) return;
    if (type.isUnionOrIntersection()) type.types.forEach(visitType);
    // What is inside of a promise or an array.
    if ('target' in type) checker.getTypeArguments(type as ts.TypeReference).forEach(visitType);
    if (type.symbol !== undefined) visitSymbol(type.symbol.name, type.symbol);
  };

  for (const [name, { symbol }] of exported) visitSymbol(name, symbol);
  return found;
}

export const isOurs = (node: ts.Node): boolean => sources.includes(node.getSourceFile());

function isPublic(node: ts.Declaration): boolean {
  const name = ts.getNameOfDeclaration(node);
  const hidden = ts.ModifierFlags.Private | ts.ModifierFlags.Protected;
  const isInternal = ts.getJSDocTags(node).some(({ tagName }) => tagName.text === 'internal');
  return (
    !isInternal &&
    name !== undefined &&
    ts.isIdentifier(name) &&
    (ts.getCombinedModifierFlags(node) & hidden) === 0
  );
}
