import { durationMs } from '../../core/duration.ts';
import { isVaultError } from '../../core/errors.ts';
import {
  decodeInt,
  decodeParameters,
  decodeString,
  decodeStrings,
  HclError,
  type HclItem,
  type HclValue,
  tokenText,
  valuesOf,
} from '../../hcl/index.ts';

/** The type of value that servers accept for a key. */
export interface Shape<Value = unknown> {
  readonly wanted: string;
  /** Returns `undefined` for a value that servers reject. */
  read(value: HclValue): Value | undefined;
}

function shape<Value>(wanted: string, decode: (value: HclValue) => Value | undefined): Shape<Value> {
  return {
    wanted,
    read(value) {
      try {
        return decode(value);
      } catch (error) {
        if (error instanceof HclError || isVaultError(error)) return undefined;
        throw error;
      }
    },
  };
}

export const string: Shape<string> = shape('a string', value => decodeString('', value));

export const strings: Shape<string[]> = shape('a list of strings', value => decodeStrings('', value));

export const integer: Shape<number> = shape('a whole number', value => int64(decodeInt('', value)));

export const boolean: Shape = shape('true or false', value =>
  value.kind === 'literal' && value.token.type === 'BOOL' ? value.token.text : undefined,
);

export const parameters: Shape = shape('an object of lists, such as { name = [] }', value => {
  const rules = new Map();
  decodeParameters('', value, rules);
  return rules;
});

/** Decodes a duration to nanoseconds. */
export const duration: Shape<number> = shape('seconds, or a duration such as "1h30m" or "2d"', value => {
  if (value.kind !== 'literal') return undefined;
  const text = tokenText(value.token);
  if (/NUMBER|FLOAT/.test(value.token.type) || /^(?:\+\d+)?$/.test(text)) return int64(Number(text) * 1e9);
  // Servers accept days only as an integer, and not in combination with other units.
  return text.includes('d') && !/^[+-]?\d+d$/.test(text) ? undefined : int64(durationMs(text) * 1e6);
});

const rfc3339 = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.\d+)?(?:Z|[+-](?:[01]\d|2[0-4]):[0-5]\d)$/;

export const time: Shape = shape('a time such as "2030-01-31T12:00:00Z"', value => {
  const text = decodeString('', value);
  if (/^(?:[+-]?\d+)?$/.test(text)) return int64(Number(text));
  const local = rfc3339.exec(text)?.[1];
  // The round trip rejects dates that do not exist, because `Date` turns 30 February into a day in March.
  return new Date(`${local}Z`).toJSON() === `${local}.000Z` ? text : undefined;
});

/** Returns a message for each of these keys whose value has the wrong type. */
export function wrongShapes(items: readonly HclItem[], shapes: Readonly<Record<string, Shape>>): string[] {
  return Object.entries(shapes)
    .filter(([key, { read }]) => valuesOf(items, key).some(value => read(value) === undefined))
    .map(([key, { wanted }]) => `"${key}" must be ${wanted}`);
}

export function lastValue<Value>(
  items: readonly HclItem[],
  key: string,
  { read }: Shape<Value>,
): Value | undefined {
  return valuesOf(items, key).map(read).at(-1);
}

function int64(value: number): number | undefined {
  return Math.abs(value) < 2 ** 63 ? value : undefined;
}
