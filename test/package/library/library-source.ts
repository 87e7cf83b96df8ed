import ts from 'typescript';
import { namedProperties } from '../../support/schemas/derive.ts';

/**
 * These infer a type without valid arguments. `results` has one for each of the last four overloads, and `Function` lets
 * it accept parameters of the type `never`.
 */
const helpers = `
declare function results<A, B, C, D>(
  call: { (...args: any): A; (...args: any): B; (...args: any): C; (...args: any): D } | Function,
): [A, B, C, D];
declare function instance<T>(of: { prototype: T }): T;
declare function awaited<T>(value: T): Awaited<T>;
declare function item<T>(items: Iterable<T> | AsyncIterable<T>): T;`;

/** Returns a library that imports only this subpath, and exports each of its results without a type annotation. */
export function librarySource(checker: ts.TypeChecker, module: ts.Symbol, specifier: string): string {
  const results = [...reachableResults(checker, module), ...operationResults(checker, module)];
  const lines = results.map((expression, index) => `export const result${index} = ${expression};`);
  return [`import * as sdk from '${specifier}';`, helpers, ...lines].join('\n');
}

/** Yields an expression for each export, and for what each function or method returns, resolves to or yields. */
function* reachableResults(checker: ts.TypeChecker, module: ts.Symbol): Generator<string> {
  const reached = new Map<ts.Type, string>();
  const reach = (expression: string, nullable: ts.Type): string => {
    const type = nullable.getNonNullableType();
    if (!reached.has(type)) reached.set(type, `${expression}!`);
    return expression;
  };

  for (const symbol of checker.getTypeOfSymbol(module).getProperties()) {
    const type = checker.getTypeOfSymbol(symbol);
    const prototype = type.getProperties().find(({ name }) => name === 'prototype');
    yield reach(`sdk.${symbol.name}`, type);
    if (prototype) yield reach(`instance(sdk.${symbol.name})`, checker.getTypeOfSymbol(prototype));
  }
  for (const [type, expression] of reached) {
    const overloads = type.getCallSignatures();
    // A library may pass on a method itself, whose parameters must then be named too.
    if (overloads.length > 0) yield expression;
    for (const [index, overload] of overloads.entries()) {
      const position = 4 - overloads.length + index;
      yield reach(`results(${expression})[${position}]`, overload.getReturnType());
      // Only a call applies the defaults of type parameters.
      if (overload.typeParameters?.every(parameter => parameter.getDefault()))
        yield `${expression}(${overload.parameters.map(() => 'undefined!').join(', ')})`;
      for (const choice of literalArguments(overload))
        yield `results((${expression})<'${choice}'>)[${position}]`;
    }
    if (type.getProperty('then')) yield reach(`awaited(${expression})`, checker.getAwaitedType(type)!);
    if (type.getProperties().some(({ name }) => name.startsWith('__@asyncIterator')))
      yield `item(${expression})`;
    if (checker.isArrayType(type)) reach(`item(${expression})`, type.getNumberIndexType()!);
    for (const member of namedProperties(type))
      if (isForUsers(member)) reach(`${expression}['${member.name}']`, checker.getTypeOfSymbol(member));
  }
}

/** The type arguments of a function whose result depends on a name, such as the routes of `request`. */
function literalArguments({ typeParameters = [] }: ts.Signature): string[] {
  const constraint = typeParameters.length === 1 ? typeParameters[0]?.getConstraint() : undefined;
  const members = constraint?.isUnion() ? constraint.types : [];
  return members.flatMap(member => (member.isStringLiteral() ? [member.value] : []));
}

/** Yields an expression for the result of each operation of `/api`. */
function* operationResults(checker: ts.TypeChecker, module: ts.Symbol): Generator<string> {
  const engines = checker.tryGetMemberInModuleExports('Engines', module);
  if (engines === undefined) return;
  for (const engine of checker.getDeclaredTypeOfSymbol(engines).getProperties())
    for (const verb of checker.getTypeOfSymbol(engine).getProperties())
      for (const path of checker.getTypeOfSymbol(verb).getProperties())
        yield `results(results(sdk.api<'${engine.name}'>)[3].${verb.name}<'${path.name}'>)`;
}

function isForUsers(member: ts.Symbol): boolean {
  const [declaration] = member.declarations ?? [];
  return (
    declaration?.getSourceFile().fileName.includes('/vault-lifecycle/dist/') === true &&
    !(ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier)
  );
}
