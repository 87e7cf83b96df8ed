import type { KeyLines } from './key-lines.ts';
import { isShare, joinPieces, joinToken, startsAsToken, wordsOf } from './key-text.ts';

const listField = /^(?:unseal|recovery)_keys_(?:b64|hex)$/;

/** Reads what `operator init -format=yaml` prints, and no other YAML. Returns `undefined` for any other text. */
export function readYaml(file: KeyLines): Record<string, unknown> | undefined {
  const fields: Record<string, string | string[] | undefined> = {};
  let list: string[] | undefined;
  for (const [index, line] of file.lines.entries()) {
    const [, name, rest = ''] = /^\s*(?:(\w+):|-(?= ))(.*)$/.exec(line.replace(/\s#.*/, '')) ?? [];
    const words = wordsOf(rest).filter(word => word !== 'null');
    const read = (join: (pieces: Iterable<string>) => string | undefined, what: string): string => {
      const value = join(file.wrappedAfter(index, words.slice(0, 1)));
      if (value !== undefined) return value;
      throw file.error(index, `has ${what} that is not complete. Restore it from another copy`);
    };
    if (name === undefined) {
      if (words.length > 0) list?.push(read(pieces => joinPieces(pieces, isShare), 'a key share'));
      continue;
    }
    list = undefined;
    if (!/^(?:(?:unseal|recovery)_\w+|root_token)$/.test(name)) continue;
    if (name in fields)
      throw file.error(index, 'has a field twice; put the keys of each cluster in their own file');
    if (listField.test(name)) list = words;
    const isIssued = name === 'root_token' && words[0] !== undefined && startsAsToken(words[0]);
    const scalar = words.length > 0 ? /^\s*["']?(\S+?)["']?\s*$/.exec(rest)?.[1] : undefined;
    fields[name] = list ?? (isIssued ? read(joinToken, 'a root token') : scalar);
  }
  if (!Object.keys(fields).some(name => listField.test(name))) return undefined;
  expectComplete(file, fields);
  return fields;
}

/** YAML has no closing bracket, so only its counts show that no lines are missing. */
function expectComplete(
  file: KeyLines,
  fields: Readonly<Record<string, string | string[] | undefined>>,
): void {
  if (fields['unseal_shares'] === undefined)
    throw file.error(
      file.lines.findLastIndex(line => line.trim() !== ''),
      'is cut off: its YAML has no "unseal_shares". Look for another copy',
    );
  for (const kind of ['unseal', 'recovery'])
    if (`${kind}_keys_hex` in fields && !(`${kind}_keys_b64` in fields))
      throw file.error(0, `is cut off: its YAML has no "${kind}_keys_b64". Look for another copy`);
  const countOf = (kind: string): number => (fields[`${kind}_keys_b64`] ?? []).length;
  const [name, count] =
    countOf('unseal') > 0
      ? ['unseal_shares', countOf('unseal')]
      : ['recovery_keys_shares', countOf('recovery')];
  if (fields[name] !== undefined && Number(fields[name]) !== count)
    throw file.error(
      file.find(`${name}:`),
      `has ${count} key shares, but "${name}" has another number. Look for a complete copy, or correct the number`,
    );
}
