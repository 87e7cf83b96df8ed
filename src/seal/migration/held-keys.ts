import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { SharesRejectedError } from '../errors.ts';
import type { Rehearsal } from '../shares/rehearse-shares.ts';
import type { MigratingNode } from './migrating-nodes.ts';

/**
 * In a migration from Shamir, a standby keeps the key that it was unsealed with, and makes it the recovery key when it is
 * elected. No response shows that key, so this records the nodes that are known to hold the current one.
 */
export class HeldKeys {
  readonly #caughtUp = new Set<ClusterNode>();
  /** The nodes that this run has unsealed, and whether each had caught up before. */
  readonly #unsealed = new Map<ClusterNode, boolean>();
  /** Whether every share of the plan is proven, so that no node can have been unsealed with another key. */
  areAllSharesProven: boolean = false;

  noteCaughtUp(states: readonly MigratingNode[]): void {
    for (const { node, appliedIndex } of states) if (appliedIndex !== undefined) this.#caughtUp.add(node);
  }

  noteUnsealed(node: ClusterNode): void {
    // A node checks shares against its own storage, so one that has caught up accepts only the current ones.
    this.#unsealed.set(node, this.#caughtUp.has(node));
  }

  /** Returns the standbys that may hold, or may yet be unsealed with, another key than the current one. */
  untrusted(states: readonly MigratingNode[]): MigratingNode[] {
    const isTrusted = (node: ClusterNode): boolean =>
      this.#unsealed.has(node) && (this.areAllSharesProven || this.#unsealed.get(node) === true);
    return states.filter(({ node, active }) => !active && !isTrusted(node));
  }
}

export const missedRekeyWarning: string =
  'Do not give it previous shares with "migrate", because an election would make them the recovery keys. Restart it without the new seal, unseal it with them, and run this again';

export const earlierKeyAdvice: string =
  'If a node that missed a rekey or a restore has finished the migration, the shares from before that are the recovery keys';

/** @param after - The rehearsal of the plan's shares after the migration, unless the server has rejected them all. */
export function changedKeysError(leader: ClusterNode, after: Rehearsal | undefined): SharesRejectedError {
  const valid = after?.proven.join(', ') || 'the shares from before the last rekey or restore';
  return new SharesRejectedError(
    addressOf(leader),
    `migrateSeal: the seal was migrated, but by a node that held an earlier key. The recovery keys are now ${valid}, and not the shares that were valid until now. Keep both sets, verify the earlier one with rehearseShares, and replace it with rekeyCluster`,
  );
}
