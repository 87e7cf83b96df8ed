import { formatShare, split } from '../../../../src/shamir/index.ts';
import { seededRandom } from './seeded-random.ts';

export interface CombineInput {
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

/** The shares this library generates from a seeded secret with seeded randomness. */
export function seededShares(shares: number, threshold: number, length: number): { secret: Uint8Array; parts: Uint8Array[] } {
  const random = seededRandom(`ours ${shares}/${threshold} ${length}`);
  const secret = new Uint8Array(length);
  random(secret);
  return { secret, parts: split(secret, { shares, threshold }, { random }) };
}

/** The lists of shares that gen.go passes to Vault's `Combine`. */
export function combineInputs(): CombineInput[] {
  const inputs: CombineInput[] = [];
  const add = (name: string, parts: readonly Uint8Array[]): void => {
    inputs.push({ name, parts: parts.map(part => formatShare(part, 'hex')) });
  };
  for (const [shares, threshold, length] of shapes) {
    const { parts } = seededShares(shares, threshold, length);
    add(`ours ${shares}/${threshold}, ${length} bytes, the last ${threshold}`, parts.slice(-threshold));
    if (shares > threshold) add(`ours ${shares}/${threshold}, ${length} bytes, all`, parts);
  }
  const { parts } = seededShares(5, 3, 32);
  const edit = (part: Uint8Array, at: number, value: number): Uint8Array =>
    part.map((byte, index) => (index === at ? value : byte));
  const [a, b, c, d] = parts as [Uint8Array, Uint8Array, Uint8Array, Uint8Array];
  add('too few', [a, b]);
  add('one byte changed', [a, b, edit(c, 7, c[7]! ^ 0x40)]);
  add('one surplus share changed', [a, b, c, edit(d, 0, d[0]! ^ 1)]);
  add('x coordinate changed', [a, b, edit(c, 32, d[32]!)]);
  add('x coordinate of 0', [a, b, edit(c, 32, 0)]);
  add('one share twice', [a, b, a]);
  add('same x coordinate, other bytes', [a, b, edit(a, 0, a[0]! ^ 1)]);
  add('unequal lengths', [a, b, c.slice(1)]);
  add('a share of one byte', [a.slice(32), b.slice(32)]);
  add('one share only', [a]);
  return inputs;
}

if (process.argv[1]?.endsWith('make-ours.ts')) process.stdout.write(`${JSON.stringify(combineInputs(), null, 1)}\n`);
