import { Struct, sortNames, writeGoJson } from '../wire/go-json-write.ts';
import type { Json, JsonObject } from '../wire/json.ts';

/** What is hashed inside `data`. */
export interface HashRules {
  readonly hash: (text: string) => string;
  /** Vault treats JSON numbers as strings, and hashes them. */
  readonly numbers: boolean;
  /** Strings with RFC 3339 times are not hashed (OpenBao). */
  readonly keepTimes: boolean;
  /** Members that the mount excludes from hashing, at any depth. */
  readonly clearKeys: readonly string[] | undefined;
  /** Members that the server holds as Go time values, which no server hashes. */
  readonly timeKeys: ReadonlySet<string> | undefined;
}

const rfc3339 = /^\d{4}-\d\d-\d\d[Tt]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:[Zz]|[+-]\d\d:\d\d)$/;

/** Writes `data` as JSON with every string hashed, at any depth. Names are not hashed. */
export function writeHashed(data: JsonObject, rules: HashRules): string {
  const names = Object.keys(data);
  if (!(data instanceof Struct)) sortNames(names);
  let text = '';
  for (const name of names) {
    const value = data[name];
    if (value === undefined) continue;
    const clear = rules.clearKeys?.includes(name) || (rules.timeKeys?.has(name) && isTime(value));
    const shown = clear ? writeGoJson(value) : writeValue(value, rules);
    text += `${text === '' ? '' : ','}${JSON.stringify(name)}:${shown}`;
  }
  return `{${text}}`;
}

function isTime(value: Json): boolean {
  return typeof value === 'string' && rfc3339.test(value) && !Number.isNaN(Date.parse(value));
}

function writeValue(value: Json, rules: HashRules): string {
  switch (typeof value) {
    case 'string':
      return rules.keepTimes && value.length >= 20 && isTime(value)
        ? JSON.stringify(value)
        : `"${rules.hash(value)}"`;
    case 'number':
    case 'bigint':
      return rules.numbers ? `"${rules.hash(String(value))}"` : writeGoJson(value);
    case 'boolean':
      return value ? 'true' : 'false';
  }
  if (value === null) return 'null';
  if (Array.isArray(value))
    return `[${(value as readonly Json[]).map(each => writeValue(each, rules)).join()}]`;
  return writeHashed(value as JsonObject, rules);
}
