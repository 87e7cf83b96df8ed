import { digitsOf } from '../../core/json.ts';
import type { Json, JsonObject } from './json.ts';

/**
 * An object whose members keep their order, as in Go's structs. The members of plain objects are sorted, as in Go's
 * maps.
 */
export class Struct {
  [name: string]: Json | undefined;

  constructor(members: JsonObject) {
    Object.assign(this, members);
  }
}

/** Marks an object as a struct: its members keep their order. */
export function struct(members: JsonObject): JsonObject {
  return new Struct(members);
}

/** Writes JSON as Go does: map keys sorted, `<`, `>` and `&` escaped. Members that are `undefined` are left out. */
export function writeGoJson(value: Json): string {
  switch (typeof value) {
    case 'string':
      return quote(value);
    case 'number':
      return Number.isFinite(value) ? writeNumber(value) : 'null';
    case 'bigint':
      return value.toString();
    case 'boolean':
      return value ? 'true' : 'false';
  }
  if (value === null) return 'null';
  const digits = digitsOf(value);
  if (digits !== undefined) return digits;
  if (Array.isArray(value)) {
    let text = '';
    for (const item of value as readonly Json[])
      text += text === '' ? writeGoJson(item) : `,${writeGoJson(item)}`;
    return `[${text}]`;
  }
  const members = value as JsonObject;
  const names = Object.keys(members);
  if (!(members instanceof Struct)) sortNames(names);
  let text = '';
  for (const name of names) {
    const member = members[name];
    if (member === undefined) continue;
    text += (text === '' ? '' : ',') + nameText(name) + writeGoJson(member);
  }
  return `{${text}}`;
}

/** Sorts by code unit, as Go does. Most names are in order already. */
export function sortNames(names: string[]): void {
  for (let index = 1; index < names.length; index++) {
    if ((names[index - 1] as string) > (names[index] as string)) {
      names.sort();
      return;
    }
  }
}

const nameTexts = new Map<string, string>();

/** A member's name with its colon. It is cached, because the same few names occur all the time. */
function nameText(name: string): string {
  let text = nameTexts.get(name);
  if (text === undefined) {
    text = `${quote(name)}:`;
    if (nameTexts.size >= 4096) nameTexts.clear();
    nameTexts.set(name, text);
  }
  return text;
}

/** Whether nothing in it has to be escaped. */
const plain = /^[ !#-%'-;=?-[\]-~]*$/;
const needsEscape = /[<>&\u2028\u2029\u007f]/;
const special: Readonly<Record<string, string>> = {
  '<': '\\u003c',
  '>': '\\u003e',
  '&': '\\u0026',
  '\u2028': '\\u2028',
  '\u2029': '\\u2029',
  '\u007f': '\u007f',
};

function quote(text: string): string {
  if (plain.test(text)) return `"${text}"`;
  const json = JSON.stringify(text);
  return needsEscape.test(json)
    ? json.replace(/[<>&\u2028\u2029\u007f]/g, char => special[char] as string)
    : json;
}

function writeNumber(value: number): string {
  return Object.is(value, -0) ? '-0' : String(value);
}
