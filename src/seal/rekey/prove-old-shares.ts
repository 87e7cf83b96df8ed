/** Once the new shares are handed over, another run or their holders can finish the rekey, and this run does not see it. */

import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import { withoutAbort } from '../../cluster/report-silence.ts';
import { isVaultError } from '../../core/errors.ts';
import type { RekeyVerifyStatus } from '../../sys/key-routes.ts';
import type { RekeyApi } from '../../sys/rekey.ts';
import type { TakenShare } from '../shares/share-intake.ts';
import type { RekeyAttempt, RekeyCall } from './rekey-attempt.ts';
import { rekeyRoutes } from './rekey-routes.ts';
import { areSharesValid } from './verify-new-shares.ts';

export interface HandedOver {
  readonly nonce: string;
  /** The nonce of the verification, until this run sends a share. Servers change it whenever they have tried a set. */
  verificationNonce: string | undefined;
  /** Whether someone else had sent new shares by then. */
  wasTried?: boolean;
  readonly oldSet: readonly TakenShare[];
}

/** Returns whether someone else has sent new shares. After its own, a run cannot tell. */
export function isTried(handedOver: HandedOver, { nonce, progress }: RekeyVerifyStatus): boolean {
  const { verificationNonce, wasTried = false } = handedOver;
  return verificationNonce === undefined ? wasTried : nonce !== verificationNonce || progress > 0;
}

/** `tried`: the rekey is pending, but someone else has sent it new shares, so it may have stored part of its keys. */
export type OldShares = 'valid' | 'rejected' | 'tried' | 'unknown';

/** Finds out whether the old shares are still valid, after a run has stopped before it verified the new ones. */
export async function proveOldShares(
  { vault, call: runCall }: { readonly vault: VaultClient; readonly call: RekeyCall },
  attempt: RekeyAttempt,
  handedOver: HandedOver,
): Promise<OldShares> {
  const signal = withoutAbort(runCall.signal);
  // A caller who has aborted does not wait for an election.
  const call = { ...runCall, signal, timeoutMs: runCall.signal?.aborted ? 1500 : 10_000, takeOver: false };
  const limits = { signal, timeoutMs: slowNodeTimeoutMs };
  const wasTried = async (api: RekeyApi): Promise<boolean> =>
    (await api.status(limits)).nonce === handedOver.nonce &&
    isTried(handedOver, await api.verifyStatus(limits));
  const onLeader = (): Promise<boolean> =>
    onActiveNode(
      vault,
      call,
      async leader => await wasTried((await rekeyRoutes(leader, call.where, limits)).api),
    );
  try {
    if (await wasTried(attempt.api).catch(onLeader)) return 'tried';
    // Until it is cancelled, someone else can finish the rekey, so only a test afterwards proves anything.
    await attempt.tryToCancel();
    return (await areSharesValid(vault, handedOver.oldSet, call)) ? 'valid' : 'rejected';
  } catch (error) {
    if (isVaultError(error)) return 'unknown';
    throw error;
  }
}
