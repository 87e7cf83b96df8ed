import type { VaultClient } from '../client.ts';
import { isNodeUnavailable } from '../cluster/node-failure.ts';
import { type NodeState, readNode, roleOf } from '../cluster/node-state.ts';
import { optionalRequest } from '../cluster/query-nodes.ts';
import { isVaultError } from '../core/errors.ts';
import type { SealStatus } from '../sys/routes.ts';

/** What is known of a node's seal, from its status or from the error that it reports instead. */
export type NodeSeal = Partial<SealStatus> &
  Pick<SealStatus, 'type' | 'initialized' | 'sealed' | 'migration' | 'recovery_seal'> & {
    /** The seal type in the node's storage, if the node reported that it differs from `type`. */
    readonly storedType?: string;
  };

export interface NodeWithSeal extends NodeState {
  readonly seal: NodeSeal | undefined;
}

/** Like `readNode`, but also knows the seal of a node with a pending migration. */
export async function readSeal(node: VaultClient, signal: AbortSignal | undefined): Promise<NodeWithSeal> {
  const state = await readNode(node, signal);
  const seal = sealFromError(state.error);
  // Only an unsealed node responds to this.
  const leader = seal && (await optionalRequest(node, (_, call) => node.sys.leader(call), signal));
  return leader ? { ...state, ...roleOf(leader), seal, error: undefined } : { ...state, seal: state.status };
}

/** Whether a node could not be queried for a reason that its seal cannot explain, such as an untrusted certificate. */
export function hasUnrelatedFailure({ error }: NodeState): boolean {
  return error !== undefined && error.code !== 'SERVER_ERROR' && !isNodeUnavailable(error);
}

/**
 * Extracts the seal state from an error. An unsealed OpenBao standby responds with 500 instead of its status
 * while the stored seal type differs from the configured one.
 */
export function sealFromError(error: unknown): NodeSeal | undefined {
  const mismatch = /seal type of "([\w-]+)" does not match \w+ type of "([\w-]+)"/;
  const [, storedType, type] = mismatch.exec(isVaultError(error) ? error.message : '') ?? [];
  if (storedType === undefined || type === undefined) return undefined;
  return {
    type,
    storedType,
    initialized: true,
    sealed: false,
    migration: true,
    recovery_seal: type !== 'shamir',
  };
}

/** Returns the status of a node that was sealed with a pending migration, if this error shows that it is unsealed now. */
export function unsealedInMigration(error: unknown, sealed: SealStatus): SealStatus | undefined {
  if (!sealed.migration || sealFromError(error) === undefined) return undefined;
  return { ...sealed, sealed: false, progress: 0, nonce: '' };
}
