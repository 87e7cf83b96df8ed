import { checkWaits } from '../cluster/check-waits.ts';
import { refuseOptions } from '../http/request/check-options.ts';

/** Checks what all procedures with keys have in common. None has a dry run, and none wraps its result. */
export function checkOptions(options: {
  readonly signal?: unknown;
  readonly timeoutMs?: number | undefined;
}): void {
  refuseOptions(options, 'planOnly', 'wrapTtl');
  checkWaits(options, 'timeoutMs');
}
