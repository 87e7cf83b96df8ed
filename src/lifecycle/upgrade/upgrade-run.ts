import type { VaultClient } from '../../client.ts';
import type { UpgradePlan, UpgradeProgress } from './upgrade-plan.ts';

export const where = 'upgradeCluster';

/** What the parts of one run share. Nothing of it is stored: the next run asks the nodes again. */
export interface UpgradeRun {
  /** Knows all nodes, and works in the root namespace. */
  readonly vault: VaultClient;
  readonly plan: UpgradePlan;
  readonly planOnly: boolean;
  readonly takeOver: boolean;
  /** For each wait. */
  readonly call: {
    readonly where: string;
    readonly signal: AbortSignal | undefined;
    readonly timeoutMs: number;
  };
  /** The addresses of the nodes that need nothing more. */
  readonly finished: Set<string>;
  /** The versions that this run has seen on an active node. */
  readonly leaderVersions: Set<string>;
  readonly unchecked: Set<string>;
  progress(step: UpgradeProgress['step'], id?: string): void;
}
