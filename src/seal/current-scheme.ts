import type { VaultClient } from '../client.ts';
import { type CeremonyCall, onActiveNode } from '../cluster/active-node.ts';
import { VaultError } from '../core/errors.ts';

/** The current number of key shares of a cluster, and their threshold. */
export interface CurrentScheme {
  readonly secret_shares: number;
  readonly secret_threshold: number;
  /** The cluster uses auto-unseal, so the shares are recovery key shares. */
  readonly byKms: boolean;
}

/** Reads the scheme from the active node. */
export async function currentScheme(vault: VaultClient, call: CeremonyCall): Promise<CurrentScheme> {
  const { signal } = call;
  const status = await onActiveNode(vault, call, leader => leader.sys.sealStatus({ signal }));
  const { t, n, recovery_seal: byKms } = status;
  if (n > 0) return { secret_shares: n, secret_threshold: t, byKms };
  throw noRecoveryKeysError(call.where);
}

/** Only OpenBao can be initialized without recovery keys. */
export function noRecoveryKeysError(where: string): VaultError {
  return new VaultError(
    'INVALID_REQUEST',
    `${where}: this cluster has no recovery keys; create them first with "bao operator rotate-keys -init -target=recovery -key-shares=5 -key-threshold=3", which prints them once`,
  );
}
