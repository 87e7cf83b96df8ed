import type { ClusterNode } from '../../cluster/cluster-node.ts';
import type { MigratingNode } from './migrating-nodes.ts';

/**
 * In a migration from Shamir, a standby keeps the key that it was unsealed with, and makes it the recovery key when it is
 * elected. No response shows that key, so this records the nodes that are known to hold the current one.
 */
export class HeldKeys {
  readonly #caughtUp = new Set<ClusterNode>();
  readonly #restartedWhenCaughtUp = new Set<ClusterNode>();
  /** The nodes that this run has unsealed with the plan's shares. */
  readonly #unsealed = new Set<ClusterNode>();
  /** Whether every share of the plan is proven, so that no node can have been unsealed with another key. */
  areAllSharesProven: boolean = false;

  noteCaughtUp(states: readonly MigratingNode[]): void {
    for (const { node, appliedIndex } of states) if (appliedIndex !== undefined) this.#caughtUp.add(node);
  }

  /** A node checks shares against its own storage, so one that has caught up accepts only the current ones. */
  noteRestarted(node: ClusterNode): void {
    if (this.#caughtUp.has(node)) this.#restartedWhenCaughtUp.add(node);
  }

  noteUnsealed(node: ClusterNode): void {
    this.#unsealed.add(node);
  }

  /** Returns the standbys that may hold, or may yet be unsealed with, another key than the current one. */
  untrusted(states: readonly MigratingNode[]): MigratingNode[] {
    const isTrusted = (node: ClusterNode): boolean =>
      this.#restartedWhenCaughtUp.has(node) || (this.areAllSharesProven && this.#unsealed.has(node));
    return states.filter(({ node, active }) => !active && !isTrusted(node));
  }
}

/** Replaces the usual advice for a node that rejects the shares. */
export const previousSharesAdvice: string =
  'A node that missed a rekey or a restore needs the previous shares once, but not with "migrate", because an election would make them the recovery keys. Restart it without the new seal, unseal it with them, and run this again. Keep its data and all shares';
