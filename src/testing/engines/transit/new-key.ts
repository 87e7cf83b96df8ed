import { createPublicKey } from 'node:crypto';
import type { Random } from '../../controls/seeded-random.ts';
import { type CurveName, curvePem, newScalar } from '../../engine-parts/ecdsa.ts';
import { ed25519Key } from '../../engine-parts/ed25519.ts';
import { newRsaKey } from '../../engine-parts/rsa-key.ts';
import { KeyFailure } from './key-failure.ts';
import { type KeyTypeName, keyType } from './key-types.ts';
import { type KeyVersion, type TransitKey, versionOf } from './transit-key.ts';

const hmacKeyBytes = 32;

/** The server's defaults for a new key. */
export function newKey(
  settings: Pick<TransitKey, 'name' | 'type'> & Partial<TransitKey>,
  nowMs: number,
  random: Random,
): TransitKey {
  const { type, keySize = 0 } = settings;
  return {
    derived: false,
    convergent: false,
    exportable: false,
    allowPlaintextBackup: false,
    deletionAllowed: false,
    softDeleted: false,
    imported: false,
    allowRotation: false,
    autoRotatePeriod: 0,
    keySize,
    minDecryption: 1,
    minEncryption: 0,
    minAvailable: 0,
    latest: 1,
    versions: settings.versions ?? { 1: newVersion(type, keySize, nowMs, random) },
    backupInfo: null,
    restoreInfo: null,
    ...settings,
  };
}

/** Adds a version to a key. */
export function rotated(key: TransitKey, nowMs: number, random: Random): TransitKey {
  const latest = key.latest + 1;
  return {
    ...key,
    latest,
    versions: { ...key.versions, [latest]: newVersion(key.type, key.keySize, nowMs, random) },
  };
}

/** Rotates a key as often as its period has passed. Real servers check once an hour, and may be late. */
export function autoRotated(key: TransitKey, nowMs: number, random: Random): TransitKey {
  let current = key;
  if (key.autoRotatePeriod === 0 || key.softDeleted || (key.imported && !key.allowRotation)) return key;
  for (;;) {
    const dueMs = versionOf(current, current.latest).createdMs + key.autoRotatePeriod * 1000;
    if (dueMs > nowMs) return current;
    current = { ...rotated(current, dueMs, random), imported: false };
  }
}

function newVersion(type: KeyTypeName, keySize: number, createdMs: number, random: Random): KeyVersion {
  const { keyBytes, curve, rsaBits } = keyType(type);
  if (type === 'hmac') {
    if (keySize < 32 || keySize > 512) {
      throw new KeyFailure('invalid key size for HMAC key, must be between 32 and 512 bytes', true);
    }
    const key = random.bytes(keySize).toBase64();
    return { createdMs, key, hmacKey: key, publicKey: '' };
  }
  const hmacKey = random.bytes(hmacKeyBytes).toBase64();
  if (keyBytes !== undefined) {
    return { createdMs, key: random.bytes(keyBytes).toBase64(), hmacKey, publicKey: '' };
  }
  if (type === 'ed25519') {
    const { privateKey, publicKey } = ed25519Key(random.bytes(32));
    return { createdMs, key: privateKey.toBase64(), hmacKey, publicKey: publicKey.toBase64() };
  }
  const pem = curve ? newCurveKey(curve, random) : newRsaKey(rsaBits as number, random);
  return { createdMs, key: pem, hmacKey, publicKey: publicPem(pem) };
}

function newCurveKey(curve: CurveName, random: Random): string {
  return curvePem(curve, newScalar(curve, random));
}

/** The public half of a PEM, as keys show it. */
export function publicPem(pem: string): string {
  return createPublicKey(pem).export({ type: 'spki', format: 'pem' }).toString();
}
