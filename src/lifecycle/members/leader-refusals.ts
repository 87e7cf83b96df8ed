import type { VaultClient } from '../../client.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { MembershipOptions } from './membership-options.ts';
import type { MembershipPlan } from './quorum.ts';

/** Returns the reasons to reject a change because it applies to the leader. */
export function leaderRefusals(
  vault: VaultClient,
  { leader, change: { kind, id } }: MembershipPlan,
  { stepDown = false }: MembershipOptions,
): string[] {
  if (!leader || kind === 'promote') return [];
  if (!stepDown) return [leaderRefusal(id)];
  return vault.nodes.length > 1
    ? []
    : [`${id} leads, and the client must know all nodes to find the next leader`];
}

/** Rejects a client with a single node, which could never find the new leader after a step-down. */
export function expectAllNodes(vault: VaultClient, leader: string): void {
  if (vault.nodes.length > 1) return;
  throw new InvalidInputError(
    'vault',
    `must know all nodes of the cluster (not a load balancer): ${leader} leads, and the next leader could not be found. Nothing was changed`,
  );
}

export function leaderRefusal(id: string): string {
  return `${id} is the leader; let it step down first ("stepDown: true")`;
}
