import { createHash } from 'node:crypto';

/** A reproducible source of bytes: SHA-256 of the seed and a counter. Not for secrets. */
export function seededRandom(seed: string): (bytes: Uint8Array) => void {
  let block = 0;
  let rest = new Uint8Array(0);
  return bytes => {
    for (let at = 0; at < bytes.length; ) {
      if (rest.length === 0) rest = new Uint8Array(createHash('sha256').update(`${seed} ${block++}`).digest());
      const some = rest.subarray(0, bytes.length - at);
      bytes.set(some, at);
      at += some.length;
      rest = rest.subarray(some.length);
    }
  };
}
