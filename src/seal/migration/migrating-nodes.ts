import { appliedIndexOf } from '../../cluster/applied-index.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { isActive } from '../../cluster/leader-search.ts';
import { describeFailure } from '../../cluster/node-failure.ts';
import { queryNode } from '../../cluster/query-nodes.ts';
import type { VaultError } from '../../core/errors.ts';
import { type NodeSeal, sealFromError } from '../node-seal.ts';

export type AddressedNode = ClusterNode & { readonly address: string };

/**
 * Returns the caller's own object with an `address`, because `restart` may look it up by identity or use its other
 * fields. An `address` that it has already stays.
 */
export function withAddress(node: ClusterNode): AddressedNode {
  if (!('address' in node))
    Reflect.defineProperty(node, 'address', { value: addressOf(node), configurable: true, writable: true });
  return node as AddressedNode;
}

/** The state of one node during a seal migration. */
export interface MigratingNode {
  readonly node: ClusterNode;
  /** `undefined` if the node gave no usable response, in which case `error` says why. */
  readonly seal: NodeSeal | undefined;
  readonly error: VaultError | undefined;
  readonly active: boolean;
  /** `undefined` unless it is unsealed and knows of a leader. */
  readonly appliedIndex: bigint | undefined;
}

export async function readNodeState(
  node: ClusterNode,
  signal: AbortSignal | undefined,
): Promise<MigratingNode> {
  const limits = { signal, nodeTimeoutMs: 5000 };
  const [seal, { response: leader }] = await Promise.all([
    queryNode(node.vault, (vault, call) => vault.request('GET /sys/seal-status', call), limits),
    queryNode(node.vault, (vault, call) => vault.request('GET /sys/leader', call), limits),
  ]);
  const known = seal.response ?? (leader && sealFromError(seal.error));
  return {
    node,
    seal: known,
    error: known === undefined ? seal.error : undefined,
    active: leader !== undefined && isActive(leader),
    appliedIndex: leader?.leader_address ? appliedIndexOf(leader) : undefined,
  };
}

/** Returns the active node, or `undefined` if there is none or a deposed leader still claims to be active. */
export function leaderAmong(nodes: readonly MigratingNode[]): MigratingNode | undefined {
  const active = nodes.filter(node => node.active);
  return active.length === 1 ? active[0] : undefined;
}

/**
 * Picks the least disruptive node to restart: one that is sealed or down, then a standby, and the leader
 * last.
 */
export function nextToRestart(nodes: readonly MigratingNode[]): MigratingNode | undefined {
  return (
    nodes.find(({ seal }) => seal?.sealed) ??
    nodes.find(({ appliedIndex }) => appliedIndex === undefined) ??
    nodes.find(({ active }) => !active) ??
    nodes[0]
  );
}

export function describeNode({ node, seal, error, active, appliedIndex }: MigratingNode): string {
  if (seal === undefined) return describeFailure(node.id, error as VaultError);
  const role = seal.sealed ? 'sealed' : active ? 'active' : 'a standby';
  const index = appliedIndex === undefined ? '' : ` at index ${appliedIndex}`;
  return `${node.id} is ${role}${index} (${seal.type}${seal.migration ? ', migration pending' : ''})`;
}
