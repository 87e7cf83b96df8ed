import ts from 'typescript';
import { exported, program } from '../public-api.ts';

/**
 * The exports as the compiler sees them. The tests of this folder are driven by these, so they cover a new export
 * automatically.
 */

export const checker: ts.TypeChecker = program.getTypeChecker();

/** A parameter or a property. */
export interface Field {
  readonly name: string;
  readonly type: ts.Type;
  readonly optional: boolean;
}

export interface Signature {
  readonly name: string;
  readonly parameters: readonly Field[];
  /** Awaited, unless the promise itself is a handle. */
  readonly result: ts.Type;
}

export interface Export extends Signature {
  readonly isClass: boolean;
  readonly file: string;
}

export function signatureOf(name: string, signature: ts.Signature): Signature {
  const result = signature.getReturnType();
  return {
    name,
    parameters: signature.parameters.map(fieldOf),
    result: has(result, 'close') ? result : (checker.getAwaitedType(result) ?? result),
  };
}

function fieldOf(symbol: ts.Symbol): Field {
  const { name, flags, valueDeclaration: node } = symbol;
  const optional =
    node !== undefined && ts.isParameter(node)
      ? checker.isOptionalParameter(node) || node.dotDotDotToken !== undefined
      : (flags & ts.SymbolFlags.Optional) !== 0;
  const declared = checker.getTypeOfSymbol(symbol);
  const isRest = node !== undefined && ts.isParameter(node) && node.dotDotDotToken !== undefined;
  const type = isRest ? (checker.getApparentType(declared).getNumberIndexType() ?? declared) : declared;
  return { name, optional, type: checker.getNonNullableType(type) };
}

export function variantsOf(type: ts.Type): readonly ts.Type[] {
  return type.isUnion() ? type.types : [type];
}

/** The properties that this package declares, of any variant. */
export function fieldsOf(type: ts.Type): readonly Field[] {
  return variantsOf(type)
    .flatMap(variant => variant.getProperties())
    .filter(({ name }) => !name.startsWith('#'))
    .filter(({ declarations }) => !declarations?.[0]?.getSourceFile().fileName.includes('/node_modules/'))
    .filter(({ declarations }) => !declarations?.some(isInternal))
    .map(fieldOf);
}

/** The published declarations lack such a member. */
function isInternal(node: ts.Node): boolean {
  return ts.getJSDocTags(node).some(({ tagName }) => tagName.text === 'internal');
}

export function has(type: ts.Type, name: string): boolean {
  return variantsOf(type).some(variant => variant.getProperty(name) !== undefined);
}

export function takes({ parameters }: Signature, option: string): boolean {
  return parameters.some(({ type }) => has(type, option));
}

export function isClient(type: ts.Type): boolean {
  return ['send', 'withAuthority', 'withReads'].some(name => has(type, name));
}

export function isSession(type: ts.Type): boolean {
  return has(type, 'vault') && has(type, 'close');
}

export function isFunction(type: ts.Type): boolean {
  return type.getCallSignatures().length > 0;
}

/** What programs can import at run time. A class that is exported only as a type is not among them. */
const values = new Set(
  program.getRootFileNames().flatMap(file => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(file) as ts.SourceFile) as ts.Symbol;
    return checker
      .getTypeOfSymbol(module)
      .getProperties()
      .map(({ name }) => name);
  }),
);

const callables: readonly Export[] = [...exported].flatMap(([name, { symbol }]) => {
  const file = symbol.valueDeclaration?.getSourceFile().fileName;
  if (file === undefined || !values.has(name) || name.endsWith('Error')) return [];
  const type = checker.getTypeOfSymbol(symbol);
  const isClass = !isFunction(type);
  const signatures = isClass ? type.getConstructSignatures() : type.getCallSignatures();
  return signatures.map(signature => ({ ...signatureOf(name, signature), isClass, file }));
});

/** Each overload of each function and class, without errors and the fake. */
export const allExports: readonly Export[] = callables.filter(
  ({ name }) => !exported.get(name)?.from.includes('/testing'),
);

/** The functions of `./testing`. */
export const fakeExports: readonly Export[] = callables.filter(one => !allExports.includes(one));

export interface Option extends Field {
  /** The position of the argument, then the names that lead to the option. */
  readonly path: readonly string[];
}

/** What an earlier call returned, and not something that a caller sets. */
const results = /^(?:survey|situation|manifests?|event|status|state|certificate)$/;

/** The fields of all arguments, and those of the objects in them. */
export function optionsOf({ parameters }: Signature): readonly Option[] {
  const below = ({ name, type }: Field, path: readonly string[]): readonly Option[] =>
    path.length > 2 || isClient(type) || isSession(type) || results.test(name)
      ? []
      : fieldsOf(type).flatMap(field => {
          const option = { ...field, path: [...path, field.name] };
          return [option, ...below(field, option.path)];
        });
  const all = parameters.flatMap((parameter, index) => below(parameter, [String(index)]));
  return [...new Map(all.map(option => [option.path.join(), option])).values()];
}
