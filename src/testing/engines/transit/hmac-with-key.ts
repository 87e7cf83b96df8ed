import { createHmac, timingSafeEqual } from 'node:crypto';
import { type HashAlgorithm, hashAlgorithm } from '../../endpoint/hash-algorithms.ts';
import type { Facts } from '../../wire/flavor.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { base64OrFail, KeyFailure } from './key-failure.ts';
import { splitVersioned } from './split-versioned.ts';
import { failIfSoftDeleted, type TransitKey, versionOf } from './transit-key.ts';

/** The hash of an HMAC by name. Go prints the number of an unknown one as a character. */
export function hmacAlgorithm(name: string, facts: Facts): HashAlgorithm {
  const algorithm = hashAlgorithm(name);
  if (algorithm === undefined) throw new KeyFailure("unsupported algorithm '\\x00'");
  if (algorithm.name === 'none') {
    if (facts.flavor === 'openbao-2.7') throw new KeyFailure('algorithm cannot be none');
    // The server panics here, and the connection is reset.
    throw new UnsupportedByFake('an HMAC with the algorithm none');
  }
  return algorithm;
}

/** The version for an HMAC. 0 is the latest. */
export function hmacVersion(key: TransitKey, requested: number): number {
  const version = requested === 0 ? key.latest : requested;
  if (key.minEncryption > 0 && version < key.minEncryption) {
    throw new KeyFailure('cannot generate HMAC: version is too old (disallowed by policy)');
  }
  failIfSoftDeleted(key);
  if (version < 0) throw new KeyFailure('key version does not exist (cannot be negative)');
  if (version > key.latest) {
    throw new KeyFailure(`key version does not exist; latest key version is ${key.latest}`);
  }
  versionOf(key, version);
  return version;
}

export function hmacWithKey(
  key: TransitKey,
  version: number,
  algorithm: HashAlgorithm,
  input: Uint8Array,
): string {
  return `vault:v${version}:${digest(key, version, algorithm, input).toBase64()}`;
}

export function isHmacOfKey(
  key: TransitKey,
  hmac: string,
  algorithm: HashAlgorithm,
  input: Uint8Array,
): boolean {
  const { version, text } = splitVersioned(hmac, 'HMAC', 'HMAC to verify');
  const given = base64OrFail(text, 'unable to decode verification HMAC as base64: ');
  if (version > key.latest) throw new KeyFailure('invalid HMAC: version is too new');
  if (version < key.minDecryption) {
    throw new KeyFailure('cannot verify HMAC: version is too old (disallowed by policy)');
  }
  failIfSoftDeleted(key);
  const wanted = digest(key, version, algorithm, input);
  return given.length === wanted.length && timingSafeEqual(given, wanted);
}

function digest(key: TransitKey, version: number, algorithm: HashAlgorithm, input: Uint8Array): Uint8Array {
  const { hmacKey } = versionOf(key, version);
  return createHmac(algorithm.digest, Buffer.from(hmacKey, 'base64')).update(input).digest();
}
