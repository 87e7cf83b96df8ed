import type { SealStatus } from '../../sys/routes.ts';

/** Returns `undefined` for an auto-unseal of OpenBao 2.3 or older, which reports the type of its recovery seal. */
export function sealTypeOf({ type, recovery_seal }: SealStatus): string | undefined {
  return recovery_seal && type === 'shamir' ? undefined : type;
}

/** An auto-unseal of an unknown type matches every auto-unseal. */
export function isSameSeal(one: SealStatus, other: SealStatus): boolean {
  const [left, right] = [one, other].map(sealTypeOf);
  return left === undefined || right === undefined
    ? one.recovery_seal === other.recovery_seal
    : left === right;
}
