import type { SchemaIssue } from './standard-schema.ts';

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

/**
 * Describes an issue without using the validator's message. Those messages quote secret values, sometimes
 * trimmed, parsed or in part, so they cannot be redacted reliably.
 */
export function problemOf(issue: SchemaIssue): string {
  const rules = ['expected', 'format', 'code', 'type'].map((name): unknown => Reflect.get(issue, name));
  const known = Object.entries(problems).find(([, names]) => rules.some(rule => names.includes(rule)));
  return known?.[0] ?? 'fails a check of the schema';
}
