import { checkDurations } from '../cluster/check-durations.ts';
import { checkOptions } from '../http/request/check-options.ts';

/** Checks the options that all key procedures share. None supports a dry run or response wrapping. */
export function checkSealOptions(options: {
  readonly signal?: unknown;
  readonly timeoutMs?: number | undefined;
}): void {
  checkOptions(options, { rejects: ['planOnly', 'wrapTtl'] });
  checkDurations(options, 'timeoutMs');
}
