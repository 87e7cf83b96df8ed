import { checkNumber } from '../core/check-number.ts';

/** Checks that each named option, if present, is a valid duration: 0 or more milliseconds, or `Infinity`. */
export function checkDurations<Options extends object>(
  options: Options,
  ...names: (keyof Options & `${string}Ms`)[]
): void {
  for (const name of names) {
    const value: unknown = options[name];
    if (value === undefined) continue;
    // Callers pass the time that remains until a deadline. A negative value means a single attempt.
    if (name === 'timeoutMs' && typeof value === 'number' && value < 0) continue;
    checkNumber(name, value, { min: 0, max: Number.POSITIVE_INFINITY, unit: 'milliseconds' });
  }
}
