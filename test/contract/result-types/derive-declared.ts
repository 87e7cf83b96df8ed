import ts from 'typescript';
import { compile } from '../../support/schemas/compile.ts';
import { namedProperties, schemaBuilder } from '../../support/schemas/derive.ts';
import type { Declared, Group, Method } from './declared.ts';

/** `pgPool` is left out because it returns an instance of the caller's class. */
const source = `
  import type * as engines from './src/engines/index.ts';
  import type { VaultClient } from './src/index.ts';
  import type * as keys from './src/sys/sys-keys.ts';
  import './src/api/index.ts';
  declare module './src/api/index.ts' {
    interface TypeOptions { exact: true }
  }
  export interface Subject {
    client: VaultClient;
    functions: Omit<typeof engines & typeof keys, 'pgPool'>;
  }`;

/** These pass on any response as it is, also a wrapped one. The methods that call them interpret it. */
const rawCalls = ['VaultClient.request', 'VaultClient.send'];

/** Reads the result type of every hand-written method. `augmentation` is compiled along with the sources. */
export function deriveDeclared(augmentation = ''): Declared {
  const { checker, subject } = compile(source + augmentation);
  const schemaOf = schemaBuilder(checker);
  const membersOf = (type: ts.Type): (readonly [string, ts.Type])[] =>
    namedProperties(type).map(member => [member.name, checker.getTypeOfSymbol(member)]);
  const { client, functions } = Object.fromEntries(membersOf(subject)) as Record<
    'client' | 'functions',
    ts.Type
  >;
  const names = new Set<string>();

  function isGroup(type: ts.Type): boolean {
    const { name = '', flags = 0 } = type.getSymbol() ?? {};
    return name === 'SysKeys' || ((flags & ts.SymbolFlags.Class) !== 0 && name !== 'Secret');
  }

  function resultsOf(type: ts.Type): ts.Type[] {
    return type.getCallSignatures().map(signature => {
      const result = signature.getReturnType();
      const isAsync = /^(?:Promise|AsyncGenerator|AsyncIterable)$/.test(result.getSymbol()?.name ?? '');
      return (isAsync && checker.getTypeArguments(result as ts.TypeReference)[0]) || result;
    });
  }

  function methodOf(name: string, results: readonly ts.Type[]): Method {
    const group = results.find(isGroup);
    if (group !== undefined) return { name, result: groupOf(group) };
    names.add(name);
    return { name, result: { kind: 'union', members: results.map(schemaOf) } };
  }

  function groupOf(owner: ts.Type): Group {
    const methods = new Map<string, Method>();
    const groups = new Map<string, Group>();
    for (const [key, type] of membersOf(owner)) {
      if (isGroup(type)) groups.set(key, groupOf(type));
      const declaration = type.getSymbol()?.valueDeclaration;
      if (declaration === undefined || !ts.isMethodDeclaration(declaration)) continue;
      // An inherited method counts once, but that of a generic class counts for each type argument.
      const declaring = checker.getTypeAtLocation(declaration.parent);
      const name = `${checker.typeToString(declaring.symbol === owner.symbol ? owner : declaring)}.${key}`;
      const results = resultsOf(type);
      // A derived client is watched already, since all clients share a prototype.
      if (!results.includes(client) && !rawCalls.includes(name)) methods.set(key, methodOf(name, results));
    }
    return { methods, groups };
  }

  return {
    client: groupOf(client),
    functions: membersOf(functions).map(([name, type]) => ({
      ...methodOf(name, resultsOf(type)),
      file: (type.symbol.valueDeclaration as ts.Declaration).getSourceFile().fileName,
    })),
    names: [...names],
  };
}
