import { formatShare, split } from '../../../../src/shamir/index.ts';
import { seededRandom } from './seeded-random.ts';

export interface Asked {
  readonly name: string;
  readonly parts: readonly string[];
}

const shapes: readonly (readonly [shares: number, threshold: number, length: number])[] = [
  [2, 2, 32],
  [3, 2, 1],
  [5, 3, 32],
  [9, 5, 100],
  [20, 20, 17],
  [255, 128, 32],
  [255, 255, 32],
];

/** The shares this library makes of a seeded secret with seeded randomness. */
export function seededShares(shares: number, threshold: number, length: number): { secret: Uint8Array; parts: Uint8Array[] } {
  const random = seededRandom(`ours ${shares}/${threshold} ${length}`);
  const secret = new Uint8Array(length);
  random(secret);
  return { secret, parts: split(secret, { shares, threshold }, { random }) };
}

/** The lists of shares that Vault is asked to combine. */
export function askedOfVault(): Asked[] {
  const asked: Asked[] = [];
  const ask = (name: string, parts: readonly Uint8Array[]): void => {
    asked.push({ name, parts: parts.map(part => formatShare(part, 'hex')) });
  };
  for (const [shares, threshold, length] of shapes) {
    const { parts } = seededShares(shares, threshold, length);
    ask(`ours ${shares}/${threshold}, ${length} bytes, the last ${threshold}`, parts.slice(-threshold));
    if (shares > threshold) ask(`ours ${shares}/${threshold}, ${length} bytes, all`, parts);
  }
  const { parts } = seededShares(5, 3, 32);
  const edit = (part: Uint8Array, at: number, value: number): Uint8Array =>
    part.map((byte, index) => (index === at ? value : byte));
  const [a, b, c, d] = parts as [Uint8Array, Uint8Array, Uint8Array, Uint8Array];
  ask('too few', [a, b]);
  ask('one byte changed', [a, b, edit(c, 7, c[7]! ^ 0x40)]);
  ask('one surplus share changed', [a, b, c, edit(d, 0, d[0]! ^ 1)]);
  ask('x coordinate changed', [a, b, edit(c, 32, d[32]!)]);
  ask('x coordinate of 0', [a, b, edit(c, 32, 0)]);
  ask('one share twice', [a, b, a]);
  ask('same x coordinate, other bytes', [a, b, edit(a, 0, a[0]! ^ 1)]);
  ask('unequal lengths', [a, b, c.slice(1)]);
  ask('a share of one byte', [a.slice(32), b.slice(32)]);
  ask('one share only', [a]);
  return asked;
}

if (process.argv[1]?.endsWith('make-ours.ts')) process.stdout.write(`${JSON.stringify(askedOfVault(), null, 1)}\n`);
