import { durationMs } from '../../core/duration.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { isPlain } from '../../core/options/form.ts';
import { readArgument, sharedOptions } from '../../core/options/read-options.ts';
import type { OptionTable } from '../../core/options/table.ts';
import { withoutFields } from '../../core/without-fields.ts';

/** A constraint on an argument: the end of the error message, and the check. */
export interface Rule {
  readonly must: string;
  accepts(value: unknown): boolean;
  /** For an object with known members: a rule for each. */
  readonly members?: Readonly<Record<string, Rule>>;
  /** For an array: the rule for each item. */
  readonly items?: Rule;
}

/** A rule for each member of an options object. Members without a rule are rejected. */
export type Rules<T> = { readonly [N in keyof Required<T>]: Rule };

/** Throws if an argument breaks its rule. The error does not show strings: they may be secrets. */
export function checkArgument(where: string, value: unknown, rule: Rule): void {
  read(where, where, value, rule);
}

/**
 * Throws for unknown options and for wrong values.
 *
 * @returns A copy without the options that are `undefined`, so that it can be spread over defaults.
 */
export function checkMembers<T extends object>(where: string, given: T, rules: Rules<T>): T {
  const shared = [...sharedOptions].filter(name => !(name in rules));
  return read(where, where, isPlain(given) ? withoutFields(given, shared) : given, objectOf(rules)) as T;
}

/**
 * Throws for a key that is not among `names`, as the client does.
 */
export function checkKeys(call: string, where: string, given: object, names: readonly string[]): object {
  const table: OptionTable<object> = Object.fromEntries(names.map(name => [name, 'value']));
  return readArgument(call, where, given, table);
}

/** @param where - The place of the value in the arguments of `call`, such as `seed.writes[1]`. */
function read(call: string, where: string, value: unknown, rule: Rule): unknown {
  if (!rule.accepts(value)) throw new InvalidInputError(where, `must be ${rule.must}, not ${shown(value)}`);
  const { members, items } = rule;
  if (items !== undefined)
    return Array.from(value as unknown[], (item, index) => read(call, `${where}[${index}]`, item, items));
  if (members === undefined) return value;
  return Object.fromEntries(
    Object.entries(checkKeys(call, where, value as object, Object.keys(members)))
      .filter(([, member]) => member !== undefined)
      .map(([name, member]) => [name, read(call, `${where}.${name}`, member, members[name] as Rule)]),
  );
}

function shown(value: unknown): string {
  if (value === null || ['number', 'boolean', 'undefined'].includes(typeof value)) return String(value);
  if (typeof value === 'bigint') return `${value}n`;
  if (typeof value === 'string') return value === '' ? 'an empty string' : 'this string';
  return typeof value === 'function' ? 'a function' : Array.isArray(value) ? 'an array' : 'this object';
}

export function wholeNumber(least: number, max: number = Number.MAX_SAFE_INTEGER): Rule {
  const bound = max === Number.MAX_SAFE_INTEGER ? `of ${least} or more` : `from ${least} to ${max}`;
  return {
    must: `a whole number ${bound}`,
    accepts: value => Number.isInteger(value) && (value as number) >= least && (value as number) <= max,
  };
}

export function oneOf(...values: readonly string[]): Rule {
  return {
    must: `one of ${values.map(value => `"${value}"`).join(', ')}`,
    accepts: value => typeof value === 'string' && values.includes(value),
  };
}

export function either(...rules: readonly Rule[]): Rule {
  return {
    must: rules.map(rule => rule.must).join(', or '),
    accepts: value => rules.some(rule => rule.accepts(value)),
  };
}

export function arrayOf(items: Rule): Rule {
  return { must: 'an array', accepts: value => Array.isArray(value), items };
}

export function objectOf<T>(members: Rules<T>): Rule {
  return { ...anObject, members };
}

export const aString: Rule = {
  must: 'a non-empty string',
  accepts: value => typeof value === 'string' && value !== '',
};

export const aBoolean: Rule = { must: 'true or false', accepts: value => typeof value === 'boolean' };

export const aFunction: Rule = { must: 'a function', accepts: value => typeof value === 'function' };

export const anObject: Rule = {
  must: 'an object',
  accepts: value => typeof value === 'object' && value !== null && !Array.isArray(value),
};

export const notNegative: Rule = {
  must: 'a number of 0 or more',
  accepts: value => typeof value === 'number' && value >= 0 && value < Number.POSITIVE_INFINITY,
};

export const aChance: Rule = {
  must: 'a number from 0 to 1',
  accepts: value => typeof value === 'number' && value >= 0 && value <= 1,
};

export const positive: Rule = {
  must: 'a number greater than 0',
  accepts: value => typeof value === 'number' && value > 0 && value < Number.POSITIVE_INFINITY,
};

export const httpUrl: Rule = {
  must: 'a URL such as "http://127.0.0.1:8200"',
  accepts: value => typeof value === 'string' && /^https?:/i.test(value) && URL.canParse(value),
};

/** An amount of time, as the fake's clock takes it. */
export const aStep: Rule = {
  must: 'a number of milliseconds, 0 or more, or a string such as "30s" or "1h30m"',
  accepts: value => length(value) >= 0,
};

/** An amount of time, as a server's configuration takes it. */
export const aTtl: Rule = {
  must: 'a number of seconds, 0 or more, or a string such as "768h"',
  accepts: value => length(value) >= 0,
};

/** NaN if it is not an amount of time. */
function length(value: unknown): number {
  if (typeof value === 'number') return Number.isFinite(value) ? value : Number.NaN;
  if (typeof value !== 'string') return Number.NaN;
  try {
    return durationMs(value);
  } catch {
    return Number.NaN;
  }
}
