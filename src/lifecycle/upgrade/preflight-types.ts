import type { MemberState } from '../../cluster/match-members.ts';
import type { NodeState } from '../../cluster/node-state.ts';
import type { Product, VersionChange } from '../../cluster/version-changes.ts';
import type { VaultError } from '../../core/errors.ts';
import type { Health } from '../../sys/health.ts';
import type { SealStatus } from '../../sys/routes.ts';
import type { BackupManifest } from '../backups/backup-manifest.ts';
import type { Mount } from './read-mounts.ts';

/** The result of `checkNodes`. */
export interface CheckedNodes {
  readonly nodes: readonly NodeState[];
  readonly product: Product;
  readonly hasNamespaces: boolean;
  /** The status of the node with the oldest version, with the seal that every node must have after its restart. */
  readonly oldest: SealStatus;
  /** The health of that node. */
  readonly health: Health;
  /** Describes each node that a migration has left on the old seal, by address. */
  readonly oldSeals: ReadonlyMap<string, string>;
  readonly changes: readonly VersionChange[];
}

/** The result of `prepareUpgrade`: everything that is known before the first restart. */
export interface PreparedUpgrade extends CheckedNodes {
  readonly members: readonly MemberState[];
  /** The members that still need a restart or their shares. */
  readonly pending: readonly MemberState[];
  /** The address of the leader. */
  readonly leader: string;
  /** The standbys that have not finished their setup, by address. */
  readonly unfit: ReadonlyMap<string, VaultError>;
  /** The warning of a leader whose raft address may be wrong, if any. */
  readonly addressSteps: readonly string[];
  readonly mounts: readonly Mount[];
  /** The warnings that name the identities and rules which lose access. */
  readonly lockouts: readonly string[];
  readonly downtime: boolean;
  readonly wrongShares: readonly string[];
  readonly backup: BackupManifest | undefined;
}
