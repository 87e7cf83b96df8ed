import { toBase64 } from '../../core/bytes.ts';
import { checkInteger } from '../../core/check-number.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import type { Operation } from './operations.ts';

export type Fields = Record<string, unknown>;

/**
 * Encodes options for the server. Unknown ones are rejected, because a misspelled `associated_data` would
 * protect nothing.
 */
export function encodeOptions(options: object, known: readonly string[]): Fields {
  const fields: Fields = {};
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue;
    if (known.includes(name)) fields[name] = encodeField(name, value, name);
    // The options of `encrypt` and `sign` may be reused for `decrypt` and `verify`, which ignore
    // `key_version` because the value contains its own version.
    else if (name !== 'key_version')
      throw new InvalidInputError(name, `is not an option of this call; it takes ${known.join(', ')}`);
  }
  return fields;
}

/**
 * Returns the fields of an item that the server needs. Its other fields are the caller's, and are never sent.
 */
export function encodeItem({ required, perItem }: Operation<unknown>, item: unknown, prefix = ''): Fields {
  const isBare =
    typeof item !== 'object' || item === null || ArrayBuffer.isView(item) || item instanceof Secret;
  const given = isBare ? { [required[0]]: item } : (item as Fields);
  const fields: Fields = {};
  for (const name of required) fields[name] = encodeField(name, given[name], prefix + name);
  for (const name of perItem) {
    // A row often has a column `key_version` with its old version, which would undo a rewrap.
    if (name !== 'key_version' && given[name] !== undefined)
      fields[name] = encodeField(name, given[name], prefix + name);
  }
  return fields;
}

function encodeField(name: string, value: unknown, where: string): unknown {
  switch (name) {
    case 'plaintext':
    case 'input':
    case 'context':
    case 'associated_data':
      return encodeBytes(where, value);
    case 'ciphertext':
    case 'signature':
    case 'hmac':
      if (typeof value === 'string' && /^vault:v\d+:/.test(value)) return value;
      throw new InvalidInputError(
        where,
        'must be a string from the transit engine, with its prefix such as "vault:v1:"',
      );
    case 'key_version':
      return checkInteger(where, value, { min: 0 });
    default:
      return value;
  }
}

function encodeBytes(where: string, given: unknown): string {
  const value = given instanceof Secret ? given.reveal() : given;
  if (ArrayBuffer.isView(value))
    return toBase64(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  if (typeof value !== 'string')
    throw new InvalidInputError(where, 'must be a string, a Uint8Array or a Secret');
  if (/\p{Surrogate}/u.test(value))
    throw new InvalidInputError(where, 'is not well-formed Unicode and would come back changed; pass bytes');
  return toBase64(new TextEncoder().encode(value));
}
