import { checkWaits } from '../cluster/check-waits.ts';
import { checkOptions } from '../http/request/check-options.ts';

/** Checks what all procedures with keys have in common. None has a dry run, and none wraps its result. */
export function checkSealOptions(options: {
  readonly signal?: unknown;
  readonly timeoutMs?: number | undefined;
}): void {
  checkOptions(options, { rejects: ['planOnly', 'wrapTtl'] });
  checkWaits(options, 'timeoutMs');
}
