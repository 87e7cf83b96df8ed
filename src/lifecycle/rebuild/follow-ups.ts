import type { VaultClient } from '../../client.ts';
import { addressOf } from '../../cluster/cluster-node.ts';
import type { RaftServer } from '../../raft/routes.ts';
import { findExternalState } from '../restore/external-state.ts';
import { findReplacedKeys } from '../restore/replaced-keys.ts';
import type { FollowUp } from '../restore/restore-steps.ts';
import { findRoleChanges } from '../restore/role-changes.ts';
import type { Tables } from '../restore/stored-tables.ts';
import type { SnapshotContents } from '../snapshots/snapshot-contents.ts';
import type { Member } from './restart-nodes.ts';

interface Rebuilt {
  readonly member: VaultClient;
  readonly members: readonly Member[];
  /** The raft configuration before the upload. */
  readonly servers: readonly RaftServer[];
}

/** Returns what is left to do after a rebuild that has succeeded. */
export async function findFollowUps(
  { member, members, servers }: Rebuilt,
  { keyRecords, credentialFolders }: SnapshotContents,
  { engines }: Tables,
  signal: AbortSignal | undefined,
): Promise<FollowUp[]> {
  const { demoted, promoted } = findRoleChanges(keyRecords, undefined, servers);
  const unproven = members.filter(({ isRestarted }) => !isRestarted).map(({ node }) => addressOf(node));
  const evidence = { snapshot: engines, cluster: [], credentialFolders };
  const external = await findExternalState(member, evidence, signal);
  return [
    ...(unproven.length > 0 ? [{ do: 'confirm-restart', nodes: unproven } as const] : []),
    ...(demoted.length > 0 ? [{ do: 'set-role', ids: demoted, voter: true } as const] : []),
    ...(promoted.length > 0 ? [{ do: 'set-role', ids: promoted, voter: false } as const] : []),
    ...(findReplacedKeys(keyRecords, undefined).hasNamespaceSeals
      ? [{ do: 'unseal-namespaces' } as const]
      : []),
    ...external.map(state => ({ do: 'reconcile', ...state }) as const),
  ];
}
