import type { ObjectSchema, Schema } from './schema.ts';

/**
 * Returns where `value` differs from its schema, as in `$.auth.policies: declared array, got null`. The text never
 * contains a value, nor a key of a record, because either may be a secret.
 */
export function validate(schema: Schema, value: unknown, path = '$'): string[] {
  const candidates = alternatives(schema).filter(member => hasKind(member, value));
  // In a union of objects, the member with the fewest mismatches is probably the intended one.
  const [closest] = candidates
    .map(member => validateContents(member, value, path))
    .sort((a, b) => a.length - b.length);
  return closest === undefined ? [mismatch(path, schema, kindOf(value))] : [...new Set(closest)];
}

function alternatives(schema: Schema): readonly Schema[] {
  return schema.kind === 'union' ? schema.members.flatMap(alternatives) : [schema];
}

function hasKind(schema: Schema, value: unknown): boolean {
  switch (schema.kind) {
    case 'unknown':
      return true;
    case 'literal':
      return value === schema.value;
    case 'builtin':
      return Object.prototype.toString.call(value) === `[object ${schema.name}]`;
    case 'tuple':
      return Array.isArray(value) && value.length === schema.items.length;
    default:
      return kindOf(value) === schema.kind;
  }
}

function validateContents(schema: Schema, value: unknown, path: string): string[] {
  switch (schema.kind) {
    case 'array':
      return (value as unknown[]).flatMap(item => validate(schema.item, item, `${path}[]`));
    case 'tuple':
      return schema.items.flatMap((item, at) => validate(item, (value as unknown[])[at], `${path}[${at}]`));
    case 'object':
      return validateFields(schema, value as Record<string, unknown>, path);
    default:
      return [];
  }
}

function validateFields(
  { fields, rest }: ObjectSchema,
  value: Record<string, unknown>,
  path: string,
): string[] {
  const found = [...fields].flatMap(([name, { schema, optional }]) => {
    if (name in value) return validate(schema, value[name], `${path}.${name}`);
    // Reading a missing field gives `undefined`, which its type may allow.
    const mayBeMissing = optional || validate(schema, undefined).length === 0;
    return mayBeMissing ? [] : [mismatch(`${path}.${name}`, schema, 'nothing')];
  });
  if (rest === undefined) return found;
  const others = Object.keys(value).filter(name => !fields.has(name));
  return [...found, ...others.flatMap(name => validate(rest, value[name], `${path}.*`))];
}

function kindOf(value: unknown): string {
  if (value === null) return 'null';
  if (Number.isNaN(value)) return 'NaN';
  return Array.isArray(value) ? 'array' : typeof value;
}

function mismatch(path: string, schema: Schema, got: string): string {
  const declared = [...new Set(alternatives(schema).map(describe))].join(' | ') || 'never';
  return `${path}: declared ${declared.replace('false | true', 'boolean')}, got ${got}`;
}

function describe(schema: Schema): string {
  if (schema.kind === 'literal') return JSON.stringify(schema.value);
  return schema.kind === 'builtin' ? schema.name : schema.kind;
}
