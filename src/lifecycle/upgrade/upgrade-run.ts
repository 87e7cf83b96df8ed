import type { VaultClient } from '../../client.ts';
import type { OnFailure } from '../../core/poll.ts';
import type { UpgradePlan, UpgradeProgress } from './upgrade-plan.ts';

export const where = 'upgradeCluster';

/**
 * The state that the steps of one run share. None of it is stored, because the next run queries the nodes
 * again.
 */
export interface UpgradeRun {
  /** A client for all nodes, in the root namespace. */
  readonly vault: VaultClient;
  readonly plan: UpgradePlan;
  readonly planOnly: boolean;
  readonly takeOver: boolean;
  /** The options for each wait. */
  readonly call: {
    readonly where: string;
    readonly signal: AbortSignal | undefined;
    readonly timeoutMs: number;
    readonly onFailure: OnFailure;
  };
  /** The addresses of the nodes that are upgraded and unsealed. */
  readonly finished: Set<string>;
  /** The versions that this run has seen on an active node. */
  readonly leaderVersions: Set<string>;
  readonly unchecked: Set<string>;
  progress(step: UpgradeProgress['step'], id?: string): void;
}
