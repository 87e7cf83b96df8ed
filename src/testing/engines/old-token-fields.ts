import type { FieldType, InputOf } from '../endpoint/fields.ts';
import type { Json, JsonObject } from '../wire/json.ts';
import { addressesOf, type TokenFieldsInput, type TokenSettings } from './token-fields.ts';

/** The old names of `token_*`. */
export const oldTokenFields = {
  bound_cidrs: 'comma-strings',
  max_ttl: 'duration',
  num_uses: 'int',
  period: 'duration',
  policies: 'comma-strings',
  ttl: 'duration',
} as const;

/** The rows of a settings table for the old names that an auth method has. */
export function oldNameRows(
  ...names: readonly (keyof typeof oldTokenFields)[]
): Record<string, readonly [FieldType]> {
  return Object.fromEntries(names.map(name => [name, [oldTokenFields[name]]]));
}

/** An old name sets the new one, unless that is sent too. Once used, it is kept in `old` and also read back. */
export function mergeOldNames(
  before: JsonObject,
  input: TokenFieldsInput & InputOf<typeof oldTokenFields>,
): Partial<TokenSettings> & { readonly old: JsonObject } {
  const old: Record<string, Json> = {};
  const changed: Record<string, Json> = {};
  for (const name of Object.keys(oldTokenFields) as (keyof typeof oldTokenFields)[]) {
    const given = name === 'bound_cidrs' ? input.bound_cidrs && addressesOf(input.bound_cidrs) : input[name];
    if (input[`token_${name}`] !== undefined) continue;
    const value = given ?? before[name];
    if (value !== undefined) old[name] = value;
    if (given !== undefined) changed[`token_${name}`] = given;
  }
  return { ...changed, old };
}
