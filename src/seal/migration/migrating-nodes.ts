import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { describeFailure } from '../../cluster/node-failure.ts';
import type { VaultError } from '../../core/errors.ts';
import type { NodeWithSeal } from '../node-seal.ts';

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
export interface MigratingNode extends NodeWithSeal {
  readonly node: ClusterNode;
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

function describeNode({ node, seal, error, active, appliedIndex }: MigratingNode): string {
  if (seal === undefined) return describeFailure(node.id, error as VaultError);
  const role = seal.sealed ? 'sealed' : active ? 'active' : 'a standby';
  const index = appliedIndex === undefined ? '' : ` at index ${appliedIndex}`;
  return `${node.id} is ${role}${index} (${seal.type}${seal.migration ? ', migration pending' : ''})`;
}

export function describeWait(what: string, states: readonly MigratingNode[]): string {
  return `waiting for ${what}. ${states.map(describeNode).join('; ')}`;
}

export function waitingFor(what: string, states: readonly MigratingNode[]): string {
  const advice = states.length === 1 ? ". Pass each member's own address, and no load balancer" : '';
  return `${describeWait(what, states)}. Check their disks and logs, and run this again${advice}`;
}
