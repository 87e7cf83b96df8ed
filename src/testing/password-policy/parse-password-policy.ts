import { HclError } from '../../hcl/hcl-tree.ts';
import { multiError } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { type GoMap, type GoValue, goKindOf, goText, goTypeName } from './go-value.ts';
import { readHcl } from './read-hcl.ts';

/** The length of a password, and the minimum of characters from each set. */
export interface PasswordPolicy {
  readonly length: number;
  readonly rules: readonly CharsetRule[];
}

export interface CharsetRule {
  readonly charset: readonly string[];
  readonly minChars: number;
}

/** An invalid password policy. The message is the server's. */
export class PasswordPolicyError extends Error {
  override readonly name = 'PasswordPolicyError';
}

/** Parses a password policy as the servers do. OpenBao and Vault report wrong types differently. */
export function parsePasswordPolicy(text: string, openbao: boolean): PasswordPolicy {
  return new Reader(openbao).policy(text);
}

class Reader {
  readonly #openbao: boolean;

  constructor(openbao: boolean) {
    this.#openbao = openbao;
  }

  policy(text: string): PasswordPolicy {
    const root = readOrFail(text);
    const problems: string[] = [];
    const length = this.#int(root, 'length', problems);
    if (problems.length > 0) throw this.#undecoded('failed to decode configuration: ', problems);
    const rules = this.#maps(root.members.get('rule'), 'unable to retrieve rules: ').map(rule =>
      this.#rule(rule),
    );
    checkPolicy(length, rules);
    return { length, rules };
  }

  #rule(rule: GoMap): CharsetRule {
    const noInfo = 'unable to parse rules: unable to get rule info: ';
    if (rule.members.size > 1)
      throw new UnsupportedByFake('a password policy with two types in one rule block');
    const [entry] = rule.members;
    if (entry === undefined) throw new PasswordPolicyError(`${noInfo}rule is empty`);
    const [type, given] = entry;
    const [data] = this.#maps(given, `${noInfo}unable to get rule data: `);
    if (data === undefined) throw new PasswordPolicyError(`${noInfo}rule info cannot be empty`);
    const noRule = `unable to parse rules: unable to parse rule ${type}: `;
    if (type !== 'charset') throw new PasswordPolicyError(`${noRule}unrecognized rule type ${type}`);
    const problems: string[] = [];
    const charset = this.#runes(data, 'charset', problems);
    const minChars = this.#int(data, 'min-chars', problems);
    if (problems.length > 0)
      throw this.#undecoded(`${noRule}failed to parse charset restriction: `, problems);
    return { charset, minChars };
  }

  #maps(value: GoValue | undefined, before: string): readonly GoMap[] {
    if (value === undefined) return [];
    if (typeof value !== 'object' || value.kind !== 'slice')
      throw new PasswordPolicyError(before + this.#noSlice('', value));
    const problems: string[] = [];
    const maps: GoMap[] = [];
    for (const [index, item] of value.items.entries()) {
      if (typeof item === 'object' && item.kind === 'map') maps.push(item);
      else if (this.#openbao)
        problems.push(this.#unconvertible(`[${index}]`, 'map[string]interface {}', item));
      else problems.push(`'[${index}]' expected a map, got '${goKindOf(item)}'`);
    }
    if (problems.length > 0) throw this.#undecoded(before, problems);
    return maps;
  }

  /** 0 if it is absent. */
  #int(from: GoMap, name: string, problems: string[]): number {
    const value = memberOf(from, name);
    if (value === undefined) return 0;
    const integer = integerOf(value, 64);
    if (integer === undefined) problems.push(this.#unconvertible(name, 'int', value));
    return Number(integer ?? 0n);
  }

  /** The characters of a string, or of a list of their numbers. */
  #runes(from: GoMap, name: string, problems: string[]): readonly string[] {
    const value = memberOf(from, name);
    if (value === undefined) return [];
    if (typeof value === 'string') return [...value];
    if (typeof value !== 'object' || value.kind !== 'slice') {
      problems.push(this.#noSlice(name, value));
      return [];
    }
    return value.items.map((item, index) => {
      const point = integerOf(item, 32);
      if (point === undefined) problems.push(this.#unconvertible(`${name}[${index}]`, 'int32', item));
      return runeOf(Number(point ?? 0n));
    });
  }

  #noSlice(name: string, value: GoValue): string {
    return `'${name}'${this.#openbao ? '' : ':'} source data must be an array or slice, got ${goKindOf(value)}`;
  }

  #unconvertible(name: string, type: string, value: GoValue): string {
    const text = `'${name}' expected type '${type}', got unconvertible type '${goTypeName(value)}'`;
    return this.#openbao ? text : `${text}, value: '${goText(value)}'`;
  }

  #undecoded(before: string, problems: readonly string[]): PasswordPolicyError {
    const text = this.#openbao
      ? `decoding failed due to the following error(s):\n\n${problems.join('\n')}`
      : `${problems.length} error(s) decoding:\n\n${problems
          .map(problem => `* ${problem}`)
          .sort()
          .join('\n')}`;
    return new PasswordPolicyError(before + text);
  }
}

function readOrFail(text: string): GoMap {
  try {
    return readHcl(text);
  } catch (error) {
    if (error instanceof HclError) throw new PasswordPolicyError(`unable to decode: ${error.message}`);
    throw error;
  }
}

/** A member by name. Case is ignored. */
function memberOf({ members }: GoMap, name: string): GoValue | undefined {
  const exact = members.get(name);
  if (exact !== undefined) return exact;
  const others = [...members.keys()].filter(key => key.toLowerCase() === name);
  if (others.length > 1) throw new UnsupportedByFake(`a password policy with ${others.join(' and ')}`);
  return members.get(others[0] ?? '');
}

/** Cuts off fractions. A number that is too large wraps around or becomes the smallest one. */
function integerOf(value: GoValue, bits: 32 | 64): bigint | undefined {
  if (typeof value !== 'object') return undefined;
  if (value.kind === 'int') return BigInt.asIntN(bits, value.value);
  if (value.kind !== 'float64') return undefined;
  const tooLarge = !(Math.abs(value.value) < 2 ** 63);
  return BigInt.asIntN(bits, tooLarge ? -(2n ** 63n) : BigInt(Math.trunc(value.value)));
}

/** The character of a code point, or the unprintable U+FFFE if the code point is out of range. */
function runeOf(point: number): string {
  return point >= 0 && point <= 0x10ffff ? String.fromCodePoint(point) : '\ufffe';
}

function checkPolicy(length: number, rules: readonly CharsetRule[]): void {
  const problems: string[] = [];
  const least = rules.reduce((sum, { minChars }) => sum + minChars, 0);
  if (length <= 0) problems.push('length must be > 0');
  else if (length < least)
    problems.push(`specified rules require at least ${least} characters but ${length} is specified`);
  const charset = rules.flatMap(rule => rule.charset);
  if (charset.length === 0) problems.push('no charset specified');
  else if (!charset.every(isPrintable)) problems.push('non-printable character in charset');
  if (problems.length > 0) throw new PasswordPolicyError(multiError(...problems));
}

function isPrintable(rune: string): boolean {
  return /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u.test(rune);
}
