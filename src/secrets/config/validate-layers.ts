import { isRecord } from '../../core/json.ts';
import { ConfigError, type WrongField } from './config-error.ts';
import { type Layer, layersOf, mergeLayers } from './merge-layers.ts';
import type { SchemaIssue, SchemaResult, StandardSchema } from './standard-schema.ts';

/** Our description of each problem, with the names that zod and valibot use for the rule. */
const problems: Readonly<Record<string, readonly unknown[]>> = {
  'must be a string': ['string'],
  'must be a number': ['number'],
  'must be a whole number': ['int', 'integer'],
  'must be true or false': ['boolean', 'stringbool'],
  'must be a list': ['array', 'tuple', 'Array'],
  'must be an object': ['object', 'record', 'Object'],
  'must be a URL': ['url'],
  'must be an email address': ['email'],
  'is too small or too short': ['too_small', 'min_value', 'min_length', 'non_empty'],
  'is too large or too long': ['too_big', 'max_value', 'max_length'],
  'is not one of the allowed values': ['invalid_value', 'picklist', 'enum', 'literal'],
  'has the wrong format': ['invalid_format', 'regex', 'starts_with', 'ends_with', 'uuid'],
  'is not in the schema': ['unrecognized_keys', 'never'],
};

/** Returns the schema's output for the merged secrets, or throws a {@link ConfigError}. */
export async function validateLayers<Output>(
  schema: StandardSchema<Output>,
  layers: readonly Layer[],
): Promise<Output> {
  let result: SchemaResult<Output>;
  try {
    result = await schema['~standard'].validate(mergeLayers(layers));
  } catch {
    // The error has no `cause`, because the errors of `JSON.parse` and `new URL` quote their input.
    const problem = 'made a function of the schema throw; let it report an issue instead';
    throw new ConfigError([{ field: '', secrets: secretsOf(layers), problem }]);
  }
  if (!result.issues) return result.value;
  throw new ConfigError(
    [...result.issues].flatMap(issue => pathsOf(issue).map(path => wrongField(layers, path, issue))),
  );
}

/** zod reports all unknown fields of an object as one issue. */
function pathsOf(issue: SchemaIssue): PropertyKey[][] {
  const path = Array.from(issue.path ?? [], step => (typeof step === 'object' ? step.key : step));
  return 'keys' in issue && Array.isArray(issue.keys) ? issue.keys.map(key => [...path, key]) : [path];
}

/**
 * Describes the field at the path of an issue. The path is followed only while it consists of field names,
 * because after a transform it can continue with parts of a secret value.
 */
function wrongField(all: readonly Layer[], path: readonly PropertyKey[], issue: SchemaIssue): WrongField {
  let layers = all;
  let field = '';
  let problem = problemOf(issue);
  for (const key of path) {
    const inner = layersOf(layers, key);
    if (inner.length === 0 && !isMissingField(layers, key, issue)) {
      problem = `has a part that ${problem}`;
      break;
    }
    field += typeof key === 'number' ? `[${key}]` : `${field && '.'}${String(key)}`;
    layers = inner;
  }
  if (layers.length === 0) return { field, secrets: secretsOf(all), problem: 'is missing' };
  return { field, secrets: secretsOf(layers), problem };
}

/**
 * Whether a key that no secret has is a name from the schema, and not a part of a value that became a key.
 */
function isMissingField(layers: readonly Layer[], key: PropertyKey, { message }: SchemaIssue): boolean {
  const parent = mergeLayers(layers);
  return isRecord(parent) && (/received (undefined|NaN)$/.test(message) || !hasValue(parent, String(key)));
}

function hasValue(data: unknown, text: string): boolean {
  if (typeof data !== 'object' || data === null) return wordsOf(String(data)).includes(wordsOf(text));
  return Object.values(data).some(each => hasValue(each, text));
}

function wordsOf(text: string): string {
  return ` ${text.toLowerCase()} `.replace(/[^\p{L}\p{N}]+/gu, ' ');
}

function secretsOf(layers: readonly Layer[]): string[] {
  return layers.map(({ secret }) => secret);
}

/**
 * Describes an issue without using the validator's message. Those messages quote secret values, sometimes
 * trimmed, parsed or in part, so they cannot be redacted reliably.
 */
function problemOf(issue: SchemaIssue): string {
  const rules = ['expected', 'format', 'code', 'type'].map((name): unknown => Reflect.get(issue, name));
  const known = Object.entries(problems).find(([, names]) => rules.some(rule => names.includes(rule)));
  return known?.[0] ?? 'fails a check of the schema';
}
