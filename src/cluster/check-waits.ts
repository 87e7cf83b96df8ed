import { checkNumber } from '../core/check-number.ts';

/** Refuses each of these options that is given and is not a time to wait: 0 or more milliseconds, or `Infinity`. */
export function checkWaits<Options extends object>(
  options: Options,
  ...names: (keyof Options & `${string}Ms`)[]
): void {
  for (const name of names) {
    if (options[name] !== undefined)
      checkNumber(name, options[name], { min: 0, max: Number.POSITIVE_INFINITY, unit: 'milliseconds' });
  }
}
