/** After the step-down of a seal migration, Vault's former leader shows only by its seal type that it still needs a restart. */
import type { SealStatus } from '../sys/routes.ts';
import { isSameSeal, sealTypeOf } from './seal-type.ts';

type Seal = Pick<SealStatus, 'type' | 'recovery_seal' | 'sealed' | 'migration' | 'cluster_id'>;

export const oldSealAdvice =
  "That node does not start with its old configuration. To finish the migration, restart it with the leader's seal configuration";

/**
 * Describes an unsealed node whose seal type differs from that of its leader, and returns `undefined` for any other. One
 * that reports a pending migration has the new seal, and is ahead of the leader. A leader that reports one is itself on the old seal.
 */
export function describeOldSeal(
  name: string,
  node: Seal | undefined,
  leader: Seal | undefined,
): string | undefined {
  if (node?.sealed !== false || node.migration || leader === undefined || leader.migration) return undefined;
  if (isSameSeal(node, leader)) return undefined;
  if (node.cluster_id && leader.cluster_id && node.cluster_id !== leader.cluster_id) return undefined;
  const [own, leaders] = [node, leader].map(seal => sealTypeOf(seal) ?? 'auto-unseal');
  return `${name} still has the seal "${own}" after a seal migration to "${leaders}"`;
}
