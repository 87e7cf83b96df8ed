import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { combine, type Scheme, split } from '../../../src/shamir/index.ts';
import { combineAll } from '../../support/combine-all.ts';
import { valueAt } from './textbook.ts';

const scheme: fc.Arbitrary<Scheme> = fc
  .tuple(fc.integer({ min: 2, max: 255 }), fc.double({ min: 0, max: 1, noNaN: true }))
  .map(([shares, part]) => ({ shares, threshold: 2 + Math.floor(part * (shares - 2)) }));

describe('split', () => {
  it('creates shares of which any threshold recombines in any order, for any length and scheme', async () => {
    await fc.assert(
      fc.property(
        fc.uint8Array({ minLength: 1, maxLength: 300 }),
        scheme,
        fc.iterator(fc.nat()),
        (secret, shape, order) => {
          const shares = split(secret, shape);
          expect(shares.length).toBe(shape.shares);
          expect(new Set(shares.map(share => share.at(-1))).size).toBe(shape.shares);
          const some = shares
            .map(share => [order.next().value ?? 0, share] as const)
            .sort(([a], [b]) => a - b)
            .slice(0, shape.threshold)
            .map(([, share]) => share);
          expect(combineAll(some)).toEqual(secret);
          expect(combine(some, { threshold: shape.threshold })).toEqual(secret);
          expect(combine(shares, { threshold: shape.threshold })).toEqual(secret);
        },
      ),
      { numRuns: 60 },
    );
  });

  it('creates shares that the reference implementation combines', () => {
    const secret = Uint8Array.of(0, 1, 2, 0x80, 0xff);
    const shares = split(secret, { shares: 6, threshold: 4 });
    expect(valueAt(shares.slice(2), 0)).toEqual(secret);
  });

  it('splits long secrets, which are processed in chunks', () => {
    const secret = Uint8Array.from({ length: 100_003 }, (_, at) => (at * 31 + (at >>> 7)) & 0xff);
    const shares = split(secret, { shares: 5, threshold: 3 });
    expect(Buffer.compare(combineAll(shares.slice(2)), secret)).toBe(0);
    expect(Buffer.compare(combine(shares, { threshold: 3 }), secret)).toBe(0);
  });

  it('returns a copy of the secret, without an x coordinate, for a 1-of-1 scheme', () => {
    const secret = Uint8Array.of(7, 0);
    const shares = split(secret, { shares: 1, threshold: 1 });
    expect(shares).toEqual([secret]);
    expect(shares[0]).not.toBe(secret);
    expect(combine(shares, { threshold: 1 })).toEqual(secret);
  });

  it('neither aliases nor modifies a Buffer secret', () => {
    const secret = Buffer.from('a key of the cluster');
    const [only] = split(secret, { shares: 1, threshold: 1 });
    only!.fill(0);
    expect(secret.toString()).toBe('a key of the cluster');
    split(secret, { shares: 3, threshold: 2 });
    expect(secret.toString()).toBe('a key of the cluster');
  });

  it('returns each share in its own ArrayBuffer', () => {
    const shares = split(new Uint8Array(32), { shares: 5, threshold: 3 });
    expect(new Set(shares.map(share => share.buffer)).size).toBe(5);
    for (const share of shares) expect(share.buffer.byteLength).toBe(33);
  });

  it('randomizes all of a secret that exceeds the getRandomValues quota', () => {
    const [first] = split(new Uint8Array(200_000), { shares: 3, threshold: 2 });
    for (let from = 0; from + 1_000 <= 200_000; from += 1_000) {
      const zeros = first!.subarray(from, from + 1_000).filter(byte => byte === 0).length;
      // 3.9 expected; 40 of 1,000 is out of the question for random bytes.
      expect(zeros).toBeLessThan(40);
    }
  });

  it('randomizes each single byte of a large secret', () => {
    const secret = new Uint8Array(140_000);
    // The chance that any random byte is zero in all eight splits is below 1 in 2^46.
    const firsts = Array.from({ length: 8 }, () => split(secret, { shares: 2, threshold: 2 })[0]!);
    expect(secret.findIndex((_, at) => firsts.every(share => share[at] === 0))).toBe(-1);
  });

  it('calls the source of randomness once', () => {
    const lengths: number[] = [];
    const random = (bytes: Uint8Array): void => {
      lengths.push(bytes.length);
      globalThis.crypto.getRandomValues(bytes as Uint8Array<ArrayBuffer>);
    };
    split(new Uint8Array(32), { shares: 5, threshold: 3 }, { random });
    expect(lengths).toEqual([2 * 32 + 26]);
  });

  it('throws if the source of randomness returns a constant', () => {
    const random = (bytes: Uint8Array): void => void bytes.fill(0xff);
    expect(() => split(Uint8Array.of(1), { shares: 5, threshold: 3 }, { random })).toThrow(
      'options.random: repeats itself; it is not a source of random bytes',
    );
  });

  it('rejects an async source of randomness', () => {
    const random = async (bytes: Uint8Array): Promise<void> => void bytes.fill(1);
    expect(() => split(Uint8Array.of(1), { shares: 5, threshold: 3 }, { random })).toThrow(
      'options.random: must fill the bytes before it returns, not in a promise',
    );
  });

  const secret = Uint8Array.of(1, 2, 3);
  it.each<[string, unknown, unknown, unknown, string]>([
    [
      'an empty secret',
      new Uint8Array(0),
      { shares: 3, threshold: 2 },
      {},
      'secret: is empty; there is nothing to share',
    ],
    ['a string for a secret', 'secret', { shares: 3, threshold: 2 }, {}, 'secret: must be a Uint8Array'],
    ['an array for a secret', [1, 2], { shares: 3, threshold: 2 }, {}, 'secret: must be a Uint8Array'],
    [
      'a wider typed array',
      new Uint16Array(3),
      { shares: 3, threshold: 2 },
      {},
      'secret: must be a Uint8Array',
    ],
    ['no scheme', secret, undefined, {}, 'shares: must be a whole number from 1 to 255'],
    ['no shares', secret, { shares: 0, threshold: 0 }, {}, 'shares: must be a whole number from 1 to 255'],
    ['256 shares', secret, { shares: 256, threshold: 3 }, {}, 'shares: must be a whole number from 1 to 255'],
    [
      'a fractional share count',
      secret,
      { shares: 2.5, threshold: 2 },
      {},
      'shares: must be a whole number from 1 to 255',
    ],
    [
      'shares as text',
      secret,
      { shares: '5', threshold: 2 },
      {},
      'shares: must be a whole number from 1 to 255',
    ],
    [
      'a threshold of 0',
      secret,
      { shares: 3, threshold: 0 },
      {},
      'threshold: must be a whole number from 1 to 255',
    ],
    [
      'a threshold that is not a number',
      secret,
      { shares: 3, threshold: Number.NaN },
      {},
      'threshold: must be a whole number from 1 to 255',
    ],
    [
      'a threshold over the shares',
      secret,
      { shares: 3, threshold: 4 },
      {},
      'threshold: is 4 but there are 3 shares; they could not be combined',
    ],
    [
      'a threshold of 1 with several shares',
      secret,
      { shares: 3, threshold: 1 },
      {},
      'threshold: is 1 with several shares: each would be the secret; use 2 or more',
    ],
    [
      'a source that is no function',
      secret,
      { shares: 3, threshold: 2 },
      { random: 4 },
      'options.random: must be a function',
    ],
  ])('rejects %s before drawing random bytes', (_, bytes, shape, options, message) => {
    let drawn = 0;
    const random = (): void => void drawn++;
    expect(() => split(bytes as Uint8Array, shape as Scheme, { random, ...(options as object) })).toThrow(
      expect.objectContaining({ code: 'INVALID_INPUT', message }),
    );
    expect(drawn).toBe(0);
  });
});
