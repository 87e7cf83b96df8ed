/** Compares the version of a node with that of the leader, whose version has shaped the cluster's data. */
import type { VaultClient } from '../../client.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { type NodeCall, queryNode, slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import { compareVersions } from '../../core/compare-versions.ts';
import { productOf } from '../../core/product.ts';
import type { AutopilotState } from '../../raft/routes.ts';

export interface VersionCheck {
  /** Why the node must not become a voter. It is set only if the node is known to be unable to lead. */
  readonly refusal?: string;
  readonly nextSteps: readonly string[];
}

/** OpenBao 2.7 rewrites a policy so that earlier versions fail their post-unseal setup. */
const openBaoFormatChange = '2.7.0';

/**
 * Checks whether a node is older than the leader. It sends requests only if the node is older than `member`,
 * and their failure leaves a next step instead of a refusal.
 *
 * @param member - A client of one member, which may be a standby.
 */
export async function checkVersion(
  node: ClusterNode,
  member: VaultClient,
  versions: { readonly node: string | undefined; readonly member: string | undefined },
  signal: AbortSignal | undefined,
): Promise<VersionCheck> {
  if (!isOlder(versions.node, versions.member)) return { nextSteps: [] };
  const { response: leader } = await queryNode(member, readLeader, {
    signal,
    nodeTimeoutMs: slowNodeTimeoutMs,
  });
  const name = `${node.id} (${addressOf(node)})`;
  const nextSteps = upgradeSteps(name, versions.node, leader?.version || versions.member);
  const cannotLead =
    leader?.product === 'openbao' &&
    isOlder(versions.node, openBaoFormatChange) &&
    compareVersions(leader.version ?? '', openBaoFormatChange) >= 0;
  if (!cannotLead) return { nextSteps };
  const refusal =
    `${name} runs ${versions.node} and the leader runs OpenBao ${leader.version}, so it could never become the active node. ` +
    `Install ${leader.version} on it, and run this again`;
  return { refusal, nextSteps };
}

/** Like {@link checkVersion}, for planning. A node that does not respond yet passes. */
export async function previewVersion(
  node: ClusterNode,
  member: VaultClient,
  signal: AbortSignal | undefined,
): Promise<VersionCheck> {
  const versionOf = async (vault: VaultClient): Promise<string | undefined> =>
    (await queryNode(vault, (_, call) => vault.sys.sealStatus(call), { signal })).response?.version;
  const [own, members] = await Promise.all([versionOf(node.vault), versionOf(member)]);
  return await checkVersion(node, member, { node: own, member: members }, signal);
}

/** Returns a next step if autopilot reports this member as older than the leader. */
export function olderMemberSteps(id: string, state: AutopilotState | undefined): string[] {
  return upgradeSteps(id, state?.servers[id]?.version, state?.servers[state.leader]?.version);
}

function upgradeSteps(name: string, version: string | undefined, ofCluster: string | undefined): string[] {
  if (!isOlder(version, ofCluster)) return [];
  return [
    `upgrade ${name} from ${version} to the cluster's version, ${ofCluster}: an older node may be unable to become the active node, even if autopilot reports it as healthy`,
  ];
}

/** A Vault listener can hide the version, and an unknown version is not an older one. */
function isOlder(one: string | undefined, other: string | undefined): boolean {
  return one !== undefined && /\d/.test(one) && compareVersions(one, other ?? '') < 0;
}

/** During an upgrade a standby is newer than the leader, so its own version proves nothing. */
async function readLeader(
  member: VaultClient,
  call: NodeCall,
): Promise<{ readonly product: 'openbao' | 'vault'; readonly version: string | undefined }> {
  const health = await member.sys.health(call);
  const active =
    health.state === 'active' ? health : (await member.sys.haStatus(call)).find(one => one.active_node);
  return { product: productOf(health), version: active?.version };
}
