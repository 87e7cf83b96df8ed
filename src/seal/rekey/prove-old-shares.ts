/** Once the new shares are handed over, another run or their holders can finish the rekey, and this run does not see it. */

import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import { withoutAbort } from '../../cluster/report-silence.ts';
import { isVaultError } from '../../core/errors.ts';
import type { TakenShare } from '../shares/share-intake.ts';
import type { RekeyAttempt, RekeyCall } from './rekey-attempt.ts';
import { rekeyRoutes } from './rekey-routes.ts';
import { areSharesValid } from './verify-new-shares.ts';

export interface HandedOver {
  readonly nonce: string;
  /** The nonce of the verification, until this run sends a share. Servers change it whenever they have tried a set. */
  verificationNonce: string | undefined;
  readonly oldSet: readonly TakenShare[];
}

/** `tried`: the rekey is pending, but someone else has sent it new shares, so it may have stored part of its keys. */
export type OldShares = 'valid' | 'rejected' | 'tried' | 'unknown';

/** Finds out whether the old shares are still valid, after a run has stopped before it verified the new ones. */
export async function proveOldShares(
  { vault, call: runCall }: { readonly vault: VaultClient; readonly call: RekeyCall },
  attempt: RekeyAttempt,
  { nonce, verificationNonce, oldSet }: HandedOver,
): Promise<OldShares> {
  const signal = withoutAbort(runCall.signal);
  // A caller who has aborted does not wait for an election.
  const call = { ...runCall, signal, timeoutMs: runCall.signal?.aborted ? 1500 : 10_000, takeOver: false };
  const limits = { signal, timeoutMs: slowNodeTimeoutMs };
  try {
    const { status } = await onActiveNode(vault, call, leader => rekeyRoutes(leader, call.where, limits));
    // No other rekey can begin while this one is pending.
    if (status.nonce === nonce)
      return verificationNonce && verificationNonce !== status.verification_nonce ? 'tried' : 'valid';
    await attempt.tryToCancel();
    return (await areSharesValid(vault, oldSet, call)) ? 'valid' : 'rejected';
  } catch (error) {
    if (isVaultError(error)) return 'unknown';
    throw error;
  }
}
