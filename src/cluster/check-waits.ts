import { checkNumber } from '../core/check-number.ts';

/** Refuses each of these options that is given and is not a time to wait: 0 or more milliseconds, or `Infinity`. */
export function checkWaits<Options extends object>(
  options: Options,
  ...names: (keyof Options & `${string}Ms`)[]
): void {
  for (const name of names) {
    const value: unknown = options[name];
    if (value === undefined) continue;
    // What is left of a deadline may be negative, and means one try.
    if (name === 'timeoutMs' && typeof value === 'number' && value < 0) continue;
    checkNumber(name, value, { min: 0, max: Number.POSITIVE_INFINITY, unit: 'milliseconds' });
  }
}
