import { InvalidInputError } from './errors.ts';

export interface NumberRange {
  /** Smallest allowed value. Without it, the number must be greater than 0. */
  readonly min?: number;
  /** `Infinity` allows infinity itself, for limits that may be switched off. */
  readonly max?: number;
  /** The unit for the error message, such as `milliseconds`. */
  readonly unit?: string;
}

/**
 * Returns `value` if it is a number in the range.
 *
 * @param where - The name of the argument or option, for the message.
 * @throws {@link InvalidInputError} for everything else, numbers in strings included.
 */
export function checkNumber(where: string, value: unknown, range: NumberRange = {}): number {
  const { min, max = Number.MAX_VALUE, unit } = range;
  const isLargeEnough = typeof value === 'number' && (min === undefined ? value > 0 : value >= min);
  if (isLargeEnough && value <= max) return value;
  const kind = unit === undefined ? 'number' : `number of ${unit}`;
  const limit = min === undefined ? ' above 0' : `, ${min} or more`;
  throw new InvalidInputError(where, `must be a ${kind}${limit}`);
}

/** Returns `value` if it is a valid timeout: milliseconds above 0, or `Infinity` for none. */
export function checkTimeLimit(where: string, value: unknown): number {
  return checkNumber(where, value, { unit: 'milliseconds', max: Number.POSITIVE_INFINITY });
}

/**
 * Returns `value` if it is an integer from `min` to `max`.
 *
 * @throws {@link InvalidInputError} for everything else, numbers in strings included.
 */
export function checkInteger(
  where: string,
  value: unknown,
  { min, max }: { readonly min: number; readonly max?: number },
): number {
  const isInside = Number.isSafeInteger(value) && (value as number) >= min;
  if (isInside && (max === undefined || (value as number) <= max)) return value as number;
  const limits = max === undefined ? `, ${min} or more` : ` from ${min} to ${max}`;
  throw new InvalidInputError(where, `must be a whole number${limits}`);
}
