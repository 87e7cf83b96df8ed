import type { ClusterNode } from '../../cluster/cluster-node.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { ShareSource } from '../shares/share-source.ts';

/** How a node is to be configured for its next start. */
export interface SealRestart {
  /**
   * `true`: the new seal, and the old one with `disabled = "true"`. `false`: the new seal alone. Shamir has no block in
   * either case.
   */
  readonly keepPreviousSeal: boolean;
  readonly signal: AbortSignal | undefined;
}

export interface SealMigrationPlan {
  /** The type of the seal that the cluster has, such as `shamir`. */
  readonly from: string;
  /** The type of the new seal, such as `transit` or `awskms`. It must differ from `from`. */
  readonly to: string;
  /** The unseal shares, or the recovery shares of a cluster that unseals itself. They stay valid. */
  readonly shares: ShareSource;
  /**
   * Writes the node's configuration, ends its process if it runs, and starts it. It must not return while the old process
   * still answers, and need not wait for the new one.
   */
  readonly restart: (node: ClusterNode, how: SealRestart) => void | Promise<void>;
  /** Accepts a cluster of fewer than three voters, which is unavailable during each restart. */
  readonly allowDowntime?: boolean | undefined;
}

export interface SealMigrationProgress {
  readonly step: 'shares-proven' | 'stepping-down' | 'restarting' | 'unsealed' | 'migrated';
  /** The id of the node. For `shares-proven` and `migrated`, that of the leader. */
  readonly node: string;
  /** How many steps were reported so far. The total depends on the state of the nodes. */
  readonly done?: number;
}

export interface MigrateSealOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: SealMigrationProgress) => void) | undefined;
  /** How long each wait may take: for a node to answer, open or catch up, and for an election. Default 120 000. */
  readonly timeoutMs?: number | undefined;
  /** Cancels an open rekey, such as the proof of the shares that a killed run left behind. */
  readonly takeOver?: boolean | undefined;
}

export interface SealMigrationReport {
  /** What the shares are now. Recovery shares cannot open a cluster whose KMS key is lost. */
  readonly shares: 'unseal' | 'recovery';
  /** Holders whose share is wrong, or positions such as `shares[0]`. */
  readonly wrongShares: readonly string[];
  /** What is left to do, in order. */
  readonly nextSteps?: readonly string[];
}

export function checkMigrationPlan(plan: SealMigrationPlan): void {
  for (const name of ['from', 'to'] as const) {
    if (typeof plan?.[name] !== 'string' || !/^[a-z][\w-]*$/.test(plan[name]))
      throw new InvalidInputError(name, 'must be the type of a seal, such as "shamir" or "transit"');
  }
  if (plan.from === plan.to)
    throw new InvalidInputError(
      'to',
      'must differ from "from"; to change the key of a seal, migrate to "shamir" and back',
    );
  if (typeof plan.restart !== 'function')
    throw new InvalidInputError(
      'restart',
      "must be a function that writes a node's configuration and restarts it",
    );
  if (!Array.isArray(plan.shares) && !(Symbol.asyncIterator in Object(plan.shares)))
    throw new InvalidInputError('shares', 'must be an array or an async iterable of key shares');
}
