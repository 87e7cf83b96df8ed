import { invalidArgument } from './pgp-problem.ts';
import { canEncrypt, keyIdOf, type PublicKey } from './public-key.ts';
import type { Entity, Identity } from './read-entity.ts';
import { isOutsideValidity, keyFlags, type Signature } from './signature.ts';

/** The key to encrypt to, and the cipher its owner prefers, by its OpenPGP number. */
export interface EncryptionKey {
  readonly key: PublicKey;
  readonly cipher: 7 | 9;
}

/**
 * Chooses the newest encryption subkey, or the key itself, as the library does. Throws the library's error if there
 * is none.
 */
export function encryptionKeyOf(entity: Entity, nowMs: number): EncryptionKey {
  const nowSeconds = Math.floor(nowMs / 1000);
  const identity = primaryIdentity(entity.identities);
  const { selfSignature } = identity;
  const key = isUsable(entity, identity, nowSeconds) ? choose(entity, selfSignature, nowSeconds) : undefined;
  if (key === undefined) {
    const id = BigInt(`0x${Buffer.from(keyIdOf(entity.key)).toString('hex')}`).toString(16);
    throw invalidArgument(`cannot encrypt a message to key id ${id} because it has no valid encryption keys`);
  }
  const takes = [...selfSignature.ciphers];
  return { key, cipher: takes.includes(9) && !takes.includes(7) ? 9 : 7 };
}

function isUsable(entity: Entity, { selfSignature, revocations }: Identity, nowSeconds: number): boolean {
  return (
    !isKeyExpired(entity.key, selfSignature, nowSeconds) &&
    !isRevoked(entity.revocations, nowSeconds) &&
    !isOutsideValidity(selfSignature, nowSeconds) &&
    !isRevoked(revocations, nowSeconds)
  );
}

function choose({ key, subkeys }: Entity, own: Signature, nowSeconds: number): PublicKey | undefined {
  const usable = subkeys.filter(
    subkey =>
      isForEncryption(subkey.key, subkey.binding) &&
      !isKeyExpired(subkey.key, subkey.binding, nowSeconds) &&
      !isOutsideValidity(subkey.binding, nowSeconds) &&
      !isRevoked(subkey.revocations, nowSeconds),
  );
  const [first, ...others] = usable;
  if (first === undefined) return isForEncryption(key, own) ? key : undefined;
  return others.reduce(
    (best, each) => (each.binding.createdSeconds > best.binding.createdSeconds ? each : best),
    first,
  ).key;
}

function isForEncryption(key: PublicKey, { flags = 0 }: Signature): boolean {
  return canEncrypt(key) && (flags & keyFlags.encryptCommunications) !== 0;
}

function isKeyExpired(key: PublicKey, { keyLifeSeconds }: Signature, nowSeconds: number): boolean {
  const { createdSeconds } = key;
  return (
    createdSeconds > nowSeconds || (keyLifeSeconds !== 0 && nowSeconds > createdSeconds + keyLifeSeconds)
  );
}

/** A compromised key counts as revoked from the start. */
function isRevoked(revocations: readonly Signature[], nowSeconds: number): boolean {
  return revocations.some(each => each.revocationReason === 2 || !isOutsideValidity(each, nowSeconds));
}

/** The user id with the fewest revocations, then a primary one, then the newest. */
function primaryIdentity(identities: readonly Identity[]): Identity {
  const [first, ...others] = identities;
  return others.reduce((best, each) => (isPreferred(each, best) ? each : best), first as Identity);
}

function isPreferred(other: Identity, known: Identity): boolean {
  const fewer = known.revocations.length - other.revocations.length;
  if (fewer !== 0) return fewer > 0;
  const [theirs, ours] = [other.selfSignature, known.selfSignature];
  if (theirs.isPrimaryId !== ours.isPrimaryId) return theirs.isPrimaryId;
  return theirs.createdSeconds > ours.createdSeconds;
}
