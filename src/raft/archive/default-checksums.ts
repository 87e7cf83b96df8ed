import { nativeSums } from '#platform';
import { type Crc32, crc32 } from './crc32.ts';
import { type Sha256, sha256 } from './sha256.ts';

/** Starts a SHA-256: the runtime's own if it has one that streams, and otherwise ours. */
export function defaultSha256(): Sha256 {
  return (nativeSums.hasher ?? sha256)();
}

/** Returns the runtime's own CRC-32 if it has one, and otherwise ours. */
export function defaultCrc32(): Crc32 {
  return nativeSums.crc32 ?? crc32;
}
