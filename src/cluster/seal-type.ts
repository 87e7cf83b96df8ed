import type { SealStatus } from '../sys/routes.ts';

type Seal = Pick<SealStatus, 'type' | 'recovery_seal'>;

/**
 * Returns the seal type of a node. It is `undefined` for auto-unseal on OpenBao 2.3 or older, which reports
 * the type of its recovery seal instead.
 */
export function sealTypeOf({ type, recovery_seal }: Seal): string | undefined {
  return recovery_seal && type === 'shamir' ? undefined : type;
}

/**
 * Returns whether two nodes have the same seal type. An auto-unseal of unknown type matches any auto-unseal.
 */
export function isSameSeal(one: Seal, other: Seal): boolean {
  const [left, right] = [one, other].map(sealTypeOf);
  return left === undefined || right === undefined
    ? one.recovery_seal === other.recovery_seal
    : left === right;
}

/** Returns whether the node is unsealed with key shares rather than by a KMS. */
export function isShamir(status: Seal): boolean {
  return sealTypeOf(status) === 'shamir';
}
