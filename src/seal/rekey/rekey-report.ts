import { notify } from '../../core/notify.ts';
import type { RekeyCall } from './rekey-attempt.ts';

export interface RekeyReport {
  /** The shares that open the cluster now. Snapshots from before the rekey still need the old ones. */
  readonly valid: 'old' | 'new';
  /** What happened, in words. */
  readonly detail: string;
}

/** The end of a rekey that worked. */
export function newSharesAreValid({ onEvent }: RekeyCall, detail: string): RekeyReport {
  notify(onEvent, { type: 'step', step: 'new-shares-valid', detail });
  return { valid: 'new', detail };
}
