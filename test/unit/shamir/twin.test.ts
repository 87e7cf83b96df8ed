// @module-tag heavy

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isVaultError } from '../../../src/core/errors.ts';
import { combineRows } from '../../../src/shamir/combine-rows.ts';
import { combine, reissue, split } from '../../../src/shamir/index.ts';
import { accidents, corrupt, Dice } from './accidents.ts';
import { combineSlowly, splitSlowly, times, valueAt } from './textbook.ts';

// Differential fuzzing: the library must match the textbook implementation byte for byte.
const numRuns = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 300);
const parameters = { numRuns, seed: Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 7) };

const small = fc
  .integer({ min: 2, max: 12 })
  .chain(shares =>
    fc.record({ shares: fc.constant(shares), threshold: fc.integer({ min: 2, max: shares }) }),
  );
const large = fc.constantFrom(
  { shares: 255, threshold: 3 },
  { shares: 60, threshold: 40 },
  { shares: 255, threshold: 2 },
);
const scheme = fc.oneof({ weight: 30, arbitrary: small }, { weight: 1, arbitrary: large });
const secret = fc.uint8Array({ minLength: 1, maxLength: 70 });
const seed = fc.integer();

function outcome(work: () => Uint8Array): Uint8Array | string {
  try {
    return work();
  } catch (error) {
    if (isVaultError(error)) return error.code;
    throw error;
  }
}

describe(`on ${numRuns} random inputs (seed ${parameters.seed})`, { timeout: 240_000 + numRuns * 50 }, () => {
  it('split matches the reference implementation for the same random bytes', async () => {
    await fc.assert(
      fc.property(secret, scheme, seed, (bytes, shape, start) => {
        const fast = split(bytes, shape, { random: new Dice(start).fill });
        expect(fast).toEqual(splitSlowly(bytes, shape, new Dice(start).fill));
      }),
      parameters,
    );
  });

  it('combine and reissue match the results and error codes of the reference implementation', async () => {
    const seen = new Map<string, number>();
    await fc.assert(
      fc.property(secret, small, seed, (bytes, shape, start) => {
        const dice = new Dice(start);
        const shares = split(bytes, shape, { random: dice.fill });
        const other = split(dice.bytes(bytes.length), { shares: 255, threshold: 2 }, { random: dice.fill });
        const given = dice.choose(shape.shares, dice.below(shape.shares + 1)).map(index => shares[index]!);
        for (const index of dice.choose(
          given.length,
          Math.min(given.length, dice.below(5) === 0 ? 1 + dice.below(2) : 0),
        )) {
          given[index] = corrupt(accidents[dice.below(4)]!, given[index]!, other[index]!, dice);
        }
        if (given.length > 0 && dice.below(12) === 0) given.push(given[0]!.slice());
        if (given.length > 0 && dice.below(12) === 0)
          given[0] = given[0]!.slice(dice.below(given[0]!.length));
        if (given.length > 0 && dice.below(12) === 0) given[0] = given[0]!.with(-1, 0);
        const threshold = dice.below(4) === 0 ? Math.min(Math.max(given.length, 2), 255) : shape.threshold;

        const expected = combineSlowly(given, threshold);
        expect(outcome(() => combine(given, { threshold }))).toEqual(expected);
        const code = typeof expected === 'string' ? expected : 'secret';
        seen.set(code, (seen.get(code) ?? 0) + 1);
        const x = 1 + dice.below(255);
        const again = outcome(() => reissue(given, { threshold, x }));
        expect(again).toEqual(
          typeof expected === 'string'
            ? expected
            : Uint8Array.from([...valueAt(given.slice(0, threshold), x), x]),
        );
      }),
      parameters,
    );
    expect([...seen.keys()].sort()).toEqual(['SHARES_INCONSISTENT', 'SHARES_INVALID', 'secret']);
  });

  it('combineRows matches the reference GF(256) weighted sum for any length and number of byte arrays', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 140 }),
        fc.integer({ min: 1, max: 9 }),
        fc.constantFrom(1, 2, 3, 4, 32, 33),
        seed,
        (length, count, sums, start) => {
          const dice = new Dice(start);
          const rows = Array.from({ length: count }, () => dice.bytes(length + dice.below(20)));
          const weights = dice.bytes(sums * count).map(weight => (weight < 40 ? weight % 2 : weight));
          const outputs = Array.from({ length: sums }, () => dice.bytes(length + 1));
          const untouched = outputs.map(output => output[length]);
          combineRows(rows, [...weights], outputs, length);
          for (const [j, output] of outputs.entries()) {
            const expected = Uint8Array.from({ length }, (_, at) =>
              rows.reduce((sum, row, i) => sum ^ times(row[at]!, weights[j * count + i]!), 0),
            );
            expect(output.subarray(0, length)).toEqual(expected);
            expect(output[length]).toBe(untouched[j]);
          }
        },
      ),
      parameters,
    );
  });
});

describe('combineRows, the GF(256) weighted sum of byte arrays (rows),', () => {
  it('multiplies every byte by every weight like the reference implementation', () => {
    const row = Uint8Array.from({ length: 256 }, (_, at) => at);
    const weights = Uint8Array.from({ length: 256 }, (_, at) => at);
    const outputs = Array.from(weights, () => new Uint8Array(256));
    combineRows([row], [...weights], outputs, 256);
    expect(outputs.every((output, weight) => output.every((byte, at) => byte === times(at, weight)))).toBe(
      true,
    );
  });

  it('multiplies correctly with lookup tables, on rows that are processed in chunks', () => {
    const row = Uint8Array.from({ length: 1_031 }, (_, at) => at);
    const outputs = Array.from({ length: 256 }, () => new Uint8Array(row.length));
    const weights = outputs.flatMap((_, weight) => [weight, 1]);
    combineRows([row, new Uint8Array(row.length).fill(7)], weights, outputs, row.length);
    const wrong = outputs.findIndex((output, weight) =>
      output.some((byte, at) => byte !== (times(row[at]!, weight) ^ 7)),
    );
    expect(wrong).toBe(-1);
  });

  it('processes long rows in chunks without losing a byte, for 1 to 255 rows', () => {
    const dice = new Dice(3);
    for (const [count, length] of [
      [1, 4_095],
      [1, 4_096],
      [1, 4_097],
      [3, 12_293],
      [255, 1_031],
    ] as const) {
      const rows = Array.from({ length: count }, () => dice.bytes(length));
      const weights = dice.bytes(count);
      const output = new Uint8Array(length);
      combineRows(rows, [...weights], [output], length);
      const wrong = output.findIndex(
        (byte, at) => byte !== rows.reduce((sum, row, i) => sum ^ times(row[at]!, weights[i]!), 0),
      );
      expect([count, length, wrong]).toEqual([count, length, -1]);
    }
  });
});
