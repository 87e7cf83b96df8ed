import { notUtf8 } from '../../core/decode-text.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { shownName } from '../../core/key-material.ts';
import { KeyLines } from './init-output/key-lines.ts';
import { parseJson, readJson } from './init-output/read-json.ts';
import { readText } from './init-output/read-text.ts';
import { readYaml } from './init-output/read-yaml.ts';
import type { ClusterKeys } from './key-store.ts';

/** The names that the CLI (`operator init -format=json`) uses for the fields of the API response. */
const otherNames = {
  keys: 'unseal_keys_hex',
  keys_base64: 'unseal_keys_b64',
  recovery_keys: 'recovery_keys_hex',
  recovery_keys_base64: 'recovery_keys_b64',
} as const;

/** The length of an unencrypted key share. PGP messages are longer, and differ in length. */
const shareBytes = 33;

/**
 * Creates the error for a problem. `near` is a piece of the offending line, which is used to find its number.
 */
type Reject = (problem: string, near?: string) => InvalidInputError;

/**
 * Parses the keys of a cluster from the response of `sys/init`, or from the output of `bao operator init` or
 * `vault operator init` as text, JSON or YAML.
 *
 * Notes and other output around the keys are ignored. An incomplete key is an error. If entire shares were
 * removed, the remaining ones are returned with a process warning.
 *
 * JSON has every share twice, in hex and in base64. Both are compared, so that a damaged share is found here and
 * not by the server.
 *
 * @param where - The name of the file or location, for error messages.
 * @throws {@link InvalidInputError} with the problem and its line number. The message never quotes the text.
 *
 * @example
 * ```ts
 * import { readFileSync } from 'node:fs';
 *
 * const { keys = [] } = parseClusterKeys(readFileSync('init.txt', 'utf8'), 'init.txt');
 * await unsealNode(vault, keys);
 * ```
 */
export function parseClusterKeys(text: string, where: string): ClusterKeys {
  const name = shownName(where);
  try {
    return parseText(text, name);
  } catch (error) {
    // Regular expressions overflow the stack on a word of several megabytes, as `JSON.stringify` does on deep nesting.
    if (!(error instanceof RangeError)) throw error;
    throw new InvalidInputError(
      name,
      'has a value that is too long or nested too deeply. Copy the output of "operator init" into its own file',
    );
  }
}

function parseText(text: string, name: string): ClusterKeys {
  // Keys in UTF-16 that were appended to a file would otherwise pass for notes.
  if (text.includes('\0')) throw notUtf8(name);
  const file = new KeyLines(text, name);
  const reject: Reject = (problem, near) => {
    const index = near ? file.find(near) : -1;
    return index < 0 ? new InvalidInputError(name, problem) : file.error(index, problem);
  };
  const { value, isJson } = readFields(file);
  if (value === undefined) {
    file.expectAllRead({});
    throw reject(text.trim() === '' ? 'is empty' : 'is not JSON, and not what "operator init" prints');
  }
  const keys = readKeys(value, reject);
  // If the whole file is JSON, its other fields were added on purpose and are not searched for misplaced
  // keys.
  if (!isJson) file.expectAllRead(keys);
  file.warnOfMissingShares(keys);
  return keys;
}

/**
 * Validates and normalizes the keys of a cluster as {@link parseClusterKeys} does, for JSON that is already
 * parsed.
 *
 * @example
 * ```ts
 * declare const stored: unknown;
 *
 * const { keys = [] } = checkClusterKeys(stored, 'the stored keys');
 * await unsealNode(vault, keys);
 * ```
 */
export function checkClusterKeys(value: unknown, where: string): ClusterKeys {
  return readKeys(value, problem => new InvalidInputError(shownName(where), problem));
}

/** Returns the object that has the keys, with its other fields, and whether the whole file is JSON. */
export function readFields(file: KeyLines): { readonly value: unknown; readonly isJson: boolean } {
  const json = parseJson(file.lines.join('\n'));
  return { value: json ?? readText(file) ?? readJson(file) ?? readYaml(file), isJson: json !== undefined };
}

function readKeys(value: unknown, reject: Reject): ClusterKeys {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    throw reject('does not hold the keys of a cluster');
  const fields = value as Record<string, unknown>;
  const keys = readShares(fields, 'keys', reject);
  const recovery = readShares(fields, 'recovery_keys', reject);
  const token = fields['root_token'];
  if (token !== undefined && (typeof token !== 'string' || token.trim() === ''))
    throw reject('root_token is not a token', 'root_token');
  if (!keys?.hex.length && !recovery?.hex.length && token === undefined)
    throw reject('does not hold the keys of a cluster');
  return {
    ...(keys !== undefined && { keys: keys.hex, keys_base64: keys.base64 }),
    ...(recovery !== undefined && { recovery_keys: recovery.hex, recovery_keys_base64: recovery.base64 }),
    ...(token !== undefined && { root_token: token }),
  };
}

function readShares(
  fields: Readonly<Record<string, unknown>>,
  name: 'keys' | 'recovery_keys',
  reject: Reject,
): { readonly hex: readonly string[]; readonly base64: readonly string[] } | undefined {
  const hex = readList(fields, name, reject);
  const base64 = readList(fields, `${name}_base64`, reject);
  if (hex === undefined && base64 === undefined) return undefined;
  const count = Math.max(hex?.length ?? 0, base64?.length ?? 0);
  if (hex !== undefined && base64 !== undefined && hex.length !== base64.length)
    throw reject(
      `${name} has ${hex.length} shares and ${name}_base64 has ${base64.length}`,
      hex[0] ?? base64[0],
    );
  const shares: Uint8Array[] = [];
  try {
    for (let at = 0; at < count; at++) {
      const one = hex && decode(hex[at] as string, 'fromHex', `${name}[${at}]`, reject);
      if (one !== undefined) shares.push(one);
      const other = base64 && decode(base64[at] as string, 'fromBase64', `${name}_base64[${at}]`, reject);
      if (one === undefined) shares.push(other as Uint8Array);
      else if (other !== undefined)
        compare(one, other, `${name}[${at}] and ${name}_base64[${at}]`, problem =>
          reject(problem, hex?.[at]),
        );
    }
    checkTogether(shares, name, (problem, at) => reject(problem, (hex ?? base64)?.[at]));
    return { hex: shares.map(bytes => bytes.toHex()), base64: shares.map(bytes => bytes.toBase64()) };
  } finally {
    for (const share of shares) share.fill(0);
  }
}

function readList(
  fields: Readonly<Record<string, unknown>>,
  name: keyof typeof otherNames,
  reject: Reject,
): readonly string[] | undefined {
  const list = fields[name] ?? fields[otherNames[name]] ?? undefined;
  if (list === undefined) return undefined;
  if (Array.isArray(list) && list.every(item => typeof item === 'string')) return list;
  throw reject(`${name} is not a list of key shares`, name);
}

function decode(text: string, decoder: 'fromHex' | 'fromBase64', name: string, reject: Reject): Uint8Array {
  let bytes: Uint8Array | undefined;
  try {
    bytes = Uint8Array[decoder](text.trim());
  } catch {
    // The error is reported below.
  }
  if (bytes === undefined || bytes.length === 0)
    throw reject(`${name} is damaged: it is not the text of a key share`, text);
  return bytes;
}

function compare(one: Uint8Array, other: Uint8Array, names: string, reject: Reject): void {
  const same = one.length === other.length && one.every((byte, at) => byte === other[at]);
  other.fill(0);
  if (!same) throw reject(`${names} are not the same share: one of them is damaged. Try both`);
}

function checkTogether(
  shares: readonly Uint8Array[],
  name: string,
  reject: (problem: string, at: number) => Error,
): void {
  const isPlaintext = shares.some(share => share.length <= shareBytes);
  const indexes = new Map<string, number>();
  for (const [at, share] of shares.entries()) {
    const length = shares[0]?.length;
    if (isPlaintext && share.length !== length)
      throw reject(`${name}[${at}] has ${share.length} bytes and ${name}[0] has ${length}`, at);
    const hex = share.toHex();
    const firstIndex = indexes.get(hex) ?? at;
    indexes.set(hex, firstIndex);
    if (firstIndex < at) throw reject(`${name}[${at}] repeats ${name}[${firstIndex}]`, at);
  }
}
