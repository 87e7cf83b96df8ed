import { checkNumber } from '../core/check-number.ts';
import { refuseOptions } from '../http/protective-options.ts';

/** Refuses what is not a time to wait. 0 means one try, and `Infinity` no limit. */
export function checkWait(where: string, value: number | undefined): void {
  if (value !== undefined)
    checkNumber(where, value, { min: 0, max: Number.POSITIVE_INFINITY, unit: 'milliseconds' });
}

/** Checks what all procedures with keys have in common. None has a dry run, and none wraps its result. */
export function checkOptions(options: {
  readonly signal?: unknown;
  readonly timeoutMs?: number | undefined;
}): void {
  refuseOptions(options, 'planOnly', 'wrapTtl');
  checkWait('timeoutMs', options.timeoutMs);
}
