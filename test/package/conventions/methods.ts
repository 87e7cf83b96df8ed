import ts from 'typescript';
import type { VaultClient } from '../../../src/index.ts';
import { allExports, type Export, fieldsOf, has, isClient, signatureOf, takes } from './signatures.ts';
import { type Callable, load, type Method } from './try-call.ts';

type Reach = (vault: VaultClient) => Promise<Record<string, unknown>>;

/** A class that only groups requests, such as `Sys` or `Transit`. */
export function isGroup(type: ts.Type): boolean {
  return (
    ((type.symbol?.flags ?? 0) & ts.SymbolFlags.Class) !== 0 &&
    !isClient(type) &&
    !has(type, 'close') &&
    !has(type, 'reveal')
  );
}

function methodsOf(prefix: string, type: ts.Type, reach: Reach): readonly Method[] {
  return fieldsOf(type).flatMap((field): readonly Method[] => {
    const name = `${prefix}.${field.name}`;
    const on = async <Member>(vault: VaultClient): Promise<Member> => {
      const owner = await reach(vault);
      const member = owner[field.name];
      return (typeof member === 'function' ? member.bind(owner) : member) as Member;
    };
    const last = field.type.getCallSignatures().at(-1);
    if (last === undefined) return isGroup(field.type) ? methodsOf(name, field.type, on) : [];
    const signature = signatureOf(name, last);
    const method = { ...signature, owner: type.symbol.name, on };
    if (!isGroup(signature.result)) return [method];
    const mount = signature.parameters[0]?.optional ? undefined : 'secret';
    const group: Reach = async vault => Object((await on<Callable>(vault))(mount));
    return [method, ...methodsOf(name, signature.result, group)];
  });
}

function hasGroups({ name, isClass, parameters: [first], result }: Export): boolean {
  return !isClass && first !== undefined && isClient(first.type) && (isGroup(result) || name === 'sysKeys');
}

/** The overloads of an export return the same methods. */
const distinctExports = [...new Map(allExports.map(one => [one.name, one])).values()];

/** Each method of the client, and of what functions such as `transit(vault)` return. */
export const clientMethods: readonly Method[] = distinctExports.flatMap(one => {
  if (one.name === 'VaultClient') return methodsOf('vault', one.result, async vault => Object(vault));
  return hasGroups(one)
    ? methodsOf(one.name, one.result, async vault => Object((await load(one))(vault)))
    : [];
});

/** Each method that sends a request. */
export const allMethods: readonly Method[] = clientMethods.filter(one => takes(one, 'timeoutMs'));

interface Group {
  readonly name: string;
  readonly owner: Reach;
  from(owner: Record<string, unknown>): unknown;
}

function groupsOf(prefix: string, type: ts.Type, owner: Reach): readonly Group[] {
  return fieldsOf(type).flatMap((field): readonly Group[] => {
    const name = `${prefix}.${field.name}`;
    const result = field.type.getCallSignatures().at(-1)?.getReturnType();
    if (result ? !isGroup(result) : !(field.type.flags & ts.TypeFlags.Object)) return [];
    const from: Group['from'] = of => (result ? (of[field.name] as Callable)('secret') : of[field.name]);
    const below = groupsOf(name, result ?? field.type, async vault => Object(from(await owner(vault))));
    return [{ name, owner, from }, ...below];
  });
}

/** Each getter or field that holds an object, and each method that returns a group, such as `kv`. */
export const allGroups: readonly Group[] = distinctExports.flatMap(one => {
  if (one.name === 'VaultClient') return groupsOf('vault', one.result, async vault => Object(vault));
  if (!hasGroups(one)) return [];
  return groupsOf(one.name, one.result, async vault => Object((await load(one))(vault)));
});
