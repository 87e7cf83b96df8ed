import { checkPrimeSync, createPrivateKey } from 'node:crypto';
import type { Random } from '../controls/seeded-random.ts';
import { seededRandom } from '../controls/seeded-random.ts';
import { base64UrlOf, inverse, toBigInt } from './big-integers.ts';

const exponent = 65537n;

/** Generated keys are cached, because nothing else in the fake takes as long. */
const cache = new Map<string, string>();
const kept = 256;

/** A new RSA key as PKCS #1 PEM. The same seed gives the same key. */
export function newRsaKey(bits: number, random: Random): string {
  const seed = random.hex(64);
  const name = `${bits} ${seed}`;
  const known = cache.get(name);
  if (known !== undefined) return known;
  const pem = generateKeyPem(bits, seededRandom(name));
  if (cache.size >= kept) cache.delete(cache.keys().next().value as string);
  cache.set(name, pem);
  return pem;
}

function generateKeyPem(bits: number, random: Random): string {
  const first = newPrime(bits / 2, random);
  let second = newPrime(bits / 2, random);
  while (second === first) second = newPrime(bits / 2, random);
  const [p, q] = first > second ? [first, second] : [second, first];
  return rsaPem({ n: p * q, d: inverse(exponent, (p - 1n) * (q - 1n)), p, q }, bits);
}

/** A PKCS #1 PEM of these numbers and the usual exponent. */
export function rsaPem(
  { n, d, p, q }: { readonly n: bigint; readonly d: bigint; readonly p: bigint; readonly q: bigint },
  bits: number,
): string {
  const size = bits / 8;
  const jwk = {
    kty: 'RSA',
    n: base64UrlOf(n, size),
    e: 'AQAB',
    d: base64UrlOf(d, size),
    p: base64UrlOf(p, size / 2),
    q: base64UrlOf(q, size / 2),
    dp: base64UrlOf(d % (p - 1n), size / 2),
    dq: base64UrlOf(d % (q - 1n), size / 2),
    qi: base64UrlOf(inverse(q, p), size / 2),
  };
  return createPrivateKey({ key: jwk, format: 'jwk' }).export({ type: 'pkcs1', format: 'pem' }).toString();
}

/** A prime whose two highest bits are set, so that a product of two has its full length. */
function newPrime(bits: number, random: Random): bigint {
  const top = 3n << BigInt(bits - 2);
  const smallPrimes = primesBelow(2000);
  for (;;) {
    const start = toBigInt(random.bytes(bits / 8)) | top | 1n;
    const rests = smallPrimes.map(prime => Number(start % BigInt(prime)));
    for (let offset = 0; offset < 8192; offset += 2) {
      if (smallPrimes.some((prime, index) => ((rests[index] as number) + offset) % prime === 0)) continue;
      const candidate = start + BigInt(offset);
      if (
        (candidate - 1n) % exponent !== 0n &&
        candidate >> BigInt(bits) === 0n &&
        checkPrimeSync(candidate)
      ) {
        return candidate;
      }
    }
  }
}

function primesBelow(limit: number): number[] {
  const primes: number[] = [];
  for (let number = 3; number < limit; number += 2) {
    if (primes.every(prime => number % prime !== 0)) primes.push(number);
  }
  return primes;
}
