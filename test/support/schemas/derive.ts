import ts from 'typescript';
import { compile } from './compile.ts';
import type { Schema } from './schema.ts';

const { TypeFlags } = ts;

const primitives = [
  [TypeFlags.Unknown, 'unknown'],
  [TypeFlags.VoidLike, 'undefined'],
  [TypeFlags.Null, 'null'],
  [TypeFlags.String | TypeFlags.TemplateLiteral, 'string'],
  [TypeFlags.Number, 'number'],
  [TypeFlags.BigInt, 'bigint'],
] as const;

/** These are recognized by their tag, and their contents are not checked. */
const builtins = new Set(['AbortSignal', 'Date', 'Error', 'Promise', 'ReadableStream', 'Uint8Array']);

/** Returns a schema for each property of the type that `source` exports as `Subject`. */
export function deriveSchemas(source: string): ReadonlyMap<string, Schema> {
  const { checker, subject } = compile(source);
  const schemaOf = schemaBuilder(checker);
  return new Map(
    subject.getProperties().map(field => [field.name, schemaOf(checker.getTypeOfSymbol(field))]),
  );
}

/**
 * Returns a function from types to schemas. It throws for a type that it cannot express, and for `any`, which is also
 * what an unresolved type looks like.
 */
export function schemaBuilder(checker: ts.TypeChecker): (type: ts.Type) => Schema {
  const known = new Map<ts.Type, Schema>();

  function schemaOf(type: ts.Type): Schema {
    // Type arguments are gone at run time, so this takes what a caller gets who passes none.
    if (type.flags & TypeFlags.TypeParameter)
      return schemaOf(type.getDefault() ?? type.getConstraint() ?? checker.getUnknownType());
    if (type.flags & TypeFlags.Conditional) return schemaOf(type.getConstraint() ?? checker.getAnyType());
    const found = known.get(type);
    if (found !== undefined) return found;
    // The schema is registered while it is still empty, so that a recursive type can refer to it.
    const schema = {} as Schema;
    known.set(type, schema);
    return Object.assign(schema, build(type));
  }

  function build(type: ts.Type): Schema {
    const [, kind] = primitives.find(([flags]) => type.flags & flags) ?? [];
    if (kind !== undefined) return { kind };
    if (type.isStringLiteral() || type.isNumberLiteral()) return { kind: 'literal', value: type.value };
    if (type.flags & TypeFlags.BooleanLiteral)
      return { kind: 'literal', value: checker.typeToString(type) === 'true' };
    if (type.flags & TypeFlags.Never) return { kind: 'union', members: [] };
    if (type.isUnion()) return { kind: 'union', members: type.types.map(schemaOf) };
    if (type.isIntersection()) {
      // In `string & {}`, the object only keeps an editor's suggestions.
      const text = type.types.find(part => part.flags & TypeFlags.String);
      return text === undefined ? buildObject(type) : build(text);
    }
    if (type.flags & (TypeFlags.Object | TypeFlags.NonPrimitive)) return buildObject(type);
    throw new Error(`no schema can be derived for ${checker.typeToString(type)}`);
  }

  function buildObject(type: ts.Type): Schema {
    const name = type.getSymbol()?.name ?? '';
    if (builtins.has(name)) return { kind: 'builtin', name };
    if (type.getCallSignatures().length > 0) return { kind: 'function' };
    if (checker.isTupleType(type) && !isVariadic(type as ts.TupleTypeReference))
      return { kind: 'tuple', items: checker.getTypeArguments(type as ts.TypeReference).map(schemaOf) };
    if (checker.isArrayLikeType(type))
      return { kind: 'array', item: schemaOf(type.getNumberIndexType() ?? checker.getUnknownType()) };

    const fields = namedProperties(type).map(field => {
      const optional = (field.flags & ts.SymbolFlags.Optional) !== 0;
      return [field.name, { schema: schemaOf(checker.getTypeOfSymbol(field)), optional }] as const;
    });
    const rest = type.getStringIndexType() ?? type.getNumberIndexType();
    // Only the values of a map that the user defines may be `any`.
    const values = rest === checker.getAnyType() ? checker.getUnknownType() : rest;
    return { kind: 'object', fields: new Map(fields), rest: values && schemaOf(values) };
  }

  return schemaOf;
}

function isVariadic({ target }: ts.TupleTypeReference): boolean {
  return (target.combinedFlags & ts.ElementFlags.NonRequired) !== 0;
}

/** Leaves out `#private` members and those whose key is a symbol. */
export function namedProperties(type: ts.Type): readonly ts.Symbol[] {
  return type.getProperties().filter(({ escapedName }) => !/^__[#@]/.test(escapedName as string));
}
