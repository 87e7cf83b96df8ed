import { notify } from '../../core/notify.ts';
import type { KeyMark } from '../marks/key-mark.ts';
import type { RekeyCall } from './rekey-attempt.ts';

export interface RekeyReport {
  /** The shares that open the cluster now. Snapshots from before the rekey still need the old ones. */
  readonly valid: 'old' | 'new';
  /** What happened, in words. */
  readonly detail: string;
  /** The mark of the valid shares. Manifests of backups have the same field. */
  readonly mark?: KeyMark | undefined;
  /** The mark of the shares that this run replaced. Backups with its generation need those shares. */
  readonly previousMark?: KeyMark | undefined;
  /**
   * Nodes that may need the old shares once, or with auto-unseal a second restart: their addresses, and also ids if the
   * client does not know all members.
   */
  readonly missedNodes?: readonly string[];
  /** What is left to do, in order. */
  readonly nextSteps?: readonly string[];
}

/** How a run ended. */
export interface RekeyOutcome extends Pick<RekeyReport, 'valid' | 'detail'> {
  /** What an earlier run had done with the new shares. */
  readonly earlier?: 'stored' | 'finished' | undefined;
  /** Nothing shows that the valid shares are those of the key store, so it must not get their mark. */
  readonly isStoreUnproven?: boolean;
}

/** The end of a rekey that worked. */
export function newSharesAreValid(
  { onEvent }: RekeyCall,
  detail: string,
  earlier?: RekeyOutcome['earlier'],
): RekeyOutcome {
  notify(onEvent, { type: 'step', step: 'new-shares-valid', detail });
  return { valid: 'new', detail, earlier };
}
