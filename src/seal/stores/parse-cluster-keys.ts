import { fromBase64, toBase64, toHex } from '../../core/bytes.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { withoutColours } from '../shares/pasted-share.ts';
import type { ClusterKeys } from './key-store.ts';
import { findPrintedKeys } from './printed-keys.ts';

/** How the command line tools (`operator init -format=json`) name what the API returns. */
const otherNames = {
  keys: 'unseal_keys_hex',
  keys_base64: 'unseal_keys_b64',
  recovery_keys: 'recovery_keys_hex',
  recovery_keys_base64: 'recovery_keys_b64',
} as const;

/** The length of a clear key share. PGP messages are longer, and differ in length. */
const shareBytes = 33;

/**
 * Reads the keys of a cluster from the answer of `init`, or from what `bao operator init` and `vault operator init`
 * print, as text or as JSON.
 *
 * JSON has every share twice, in hex and in base64. Both are compared, so that a damaged share is found here and
 * not by the server.
 *
 * @param where - names the file or the place, for errors.
 * @throws {@link InvalidInputError} that says what is wrong. It never shows the text.
 */
export function parseClusterKeys(text: string, where: string): ClusterKeys {
  let value: unknown;
  try {
    value = JSON.parse(withoutColours(text).trim());
  } catch {
    value = findPrintedKeys(text, where);
    // The parser's own message quotes the text.
    if (value === undefined) throw new InvalidInputError(where, whyNotJson(text));
  }
  return checkClusterKeys(value, where);
}

/** Does the same for JSON that is parsed already. */
export function checkClusterKeys(value: unknown, where: string): ClusterKeys {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw new InvalidInputError(where, 'does not hold the keys of a cluster');
  const fields = value as Record<string, unknown>;
  const keys = readShares(fields, 'keys', where);
  const recovery = readShares(fields, 'recovery_keys', where);
  const token = fields['root_token'];
  if (token !== undefined && (typeof token !== 'string' || token.trim() === ''))
    throw new InvalidInputError(where, 'root_token is not a token');
  if (!keys?.hex.length && !recovery?.hex.length && token === undefined)
    throw new InvalidInputError(where, 'does not hold the keys of a cluster');
  return {
    ...(keys !== undefined && { keys: keys.hex, keys_base64: keys.base64 }),
    ...(recovery !== undefined && { recovery_keys: recovery.hex, recovery_keys_base64: recovery.base64 }),
    ...(token !== undefined && { root_token: token }),
  };
}

function whyNotJson(text: string): string {
  if (text.trim() === '') return 'is empty';
  if (!text.trimStart().startsWith('{')) return 'is not JSON, and not what "operator init" prints';
  return text.trimEnd().endsWith('}')
    ? 'is damaged: it is not valid JSON'
    : 'is cut off: its end is missing. Look for another copy';
}

function readShares(
  fields: Readonly<Record<string, unknown>>,
  name: 'keys' | 'recovery_keys',
  where: string,
): { readonly hex: readonly string[]; readonly base64: readonly string[] } | undefined {
  const hex = readList(fields, name, where);
  const base64 = readList(fields, `${name}_base64`, where);
  if (hex === undefined && base64 === undefined) return undefined;
  const count = Math.max(hex?.length ?? 0, base64?.length ?? 0);
  if (hex !== undefined && base64 !== undefined && hex.length !== base64.length)
    throw new InvalidInputError(
      where,
      `${name} has ${hex.length} shares and ${name}_base64 has ${base64.length}`,
    );
  const shares: Uint8Array[] = [];
  try {
    for (let at = 0; at < count; at++) {
      const one = hex && decode(hex[at] as string, fromHex, `${name}[${at}]`, where);
      if (one !== undefined) shares.push(one);
      const other = base64 && decode(base64[at] as string, fromBase64, `${name}_base64[${at}]`, where);
      if (one === undefined) shares.push(other as Uint8Array);
      else if (other !== undefined) compare(one, other, `${name}[${at}] and ${name}_base64[${at}]`, where);
    }
    checkTogether(shares, name, where);
    return { hex: shares.map(toHex), base64: shares.map(toBase64) };
  } finally {
    for (const share of shares) share.fill(0);
  }
}

function readList(
  fields: Readonly<Record<string, unknown>>,
  name: keyof typeof otherNames,
  where: string,
): readonly string[] | undefined {
  const list = fields[name] ?? fields[otherNames[name]] ?? undefined;
  if (list === undefined) return undefined;
  if (Array.isArray(list) && list.every(item => typeof item === 'string')) return list;
  throw new InvalidInputError(where, `${name} is not a list of key shares`);
}

function decode(
  text: string,
  decoder: (text: string) => Uint8Array,
  name: string,
  where: string,
): Uint8Array {
  let bytes: Uint8Array | undefined;
  try {
    bytes = decoder(text.trim());
  } catch {
    // reported below
  }
  if (bytes === undefined || bytes.length === 0)
    throw new InvalidInputError(where, `${name} is damaged: it is not the text of a key share`);
  return bytes;
}

function fromHex(text: string): Uint8Array {
  if (!/^(?:[0-9a-f]{2})+$/i.test(text)) throw new TypeError('not hex');
  return Uint8Array.from({ length: text.length / 2 }, (_, at) =>
    Number.parseInt(text.slice(2 * at, 2 * at + 2), 16),
  );
}

function compare(one: Uint8Array, other: Uint8Array, names: string, where: string): void {
  const same = one.length === other.length && one.every((byte, at) => byte === other[at]);
  other.fill(0);
  if (!same)
    throw new InvalidInputError(where, `${names} are not the same share: one of them is damaged. Try both`);
}

function checkTogether(shares: readonly Uint8Array[], name: string, where: string): void {
  const clear = shares.some(share => share.length <= shareBytes);
  for (const [at, share] of shares.entries()) {
    const length = shares[0]?.length;
    if (clear && share.length !== length)
      throw new InvalidInputError(
        where,
        `${name}[${at}] has ${share.length} bytes and ${name}[0] has ${length}`,
      );
    const twin = shares.findIndex(
      other => other.length === share.length && other.every((byte, index) => byte === share[index]),
    );
    if (twin < at) throw new InvalidInputError(where, `${name}[${at}] repeats ${name}[${twin}]`);
  }
}
