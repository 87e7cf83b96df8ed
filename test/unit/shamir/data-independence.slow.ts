import { createHash } from 'node:crypto';
import { type Profiler, Session } from 'node:inspector';
import v8 from 'node:v8';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Dice } from './accidents.ts';
import { instrument, loadModule, moduleCode } from './observed-module.ts';

type Shamir = ReturnType<typeof loadModule>;

/** A secret, the random bytes its split drew, and the damage done to its shares. */
interface Material {
  readonly secret: Uint8Array;
  readonly drawn: Uint8Array;
}

/** Same lengths and coordinates, other bytes. */
function materials(length: number, drawn: number): Record<string, Material> {
  const dice = new Dice(length);
  const zero = (size: number): Uint8Array => new Uint8Array(size);
  const full = (size: number): Uint8Array => new Uint8Array(size).fill(0xff);
  return {
    'zero secret, zero draws': { secret: zero(length), drawn: zero(drawn) },
    'zero secret, random draws': { secret: zero(length), drawn: dice.bytes(drawn) },
    'full secret, full draws': { secret: full(length), drawn: full(drawn) },
    'full secret, random draws': { secret: full(length), drawn: dice.bytes(drawn) },
    'random secret, zero draws': { secret: dice.bytes(length), drawn: zero(drawn) },
    'random secret and draws': { secret: dice.bytes(length), drawn: dice.bytes(drawn) },
    'another random secret and draws': { secret: dice.bytes(length), drawn: dice.bytes(drawn) },
  };
}

const shapes = [
  { shares: 5, threshold: 3, length: 32 },
  { shares: 9, threshold: 4, length: 101 },
  { shares: 20, threshold: 7, length: 1 },
  { shares: 40, threshold: 3, length: 18 }, // enough sums for the tables, and two blocks
  { shares: 4, threshold: 2, length: 5_003 },
];
type Shape = (typeof shapes)[number];

const coordinates = new Dice(1).bytes(600);
const damage = new Dice(2).bytes(6_000);

/** Everything the module does with secrets, on one material. `watch` gets the name of each step before it runs. */
function work(shamir: Shamir, shape: Shape, material: Material, watch: (step: string) => void): void {
  const { threshold } = shape;
  const random = (bytes: Uint8Array): void => {
    bytes.set(material.drawn);
    bytes.set(coordinates.subarray(0, bytes.length - material.drawn.length), material.drawn.length);
  };
  watch('split');
  const shares = shamir.split(material.secret, { shares: shape.shares, threshold }, { random });
  watch('combine');
  shamir.combine(shares.slice(-threshold), { threshold });
  watch('combine with surplus');
  shamir.combine(shares, { threshold });
  watch('reissue');
  shamir.reissue(shares, { threshold, x: 250 });
  watch('recover');
  shamir.recover(shares, { threshold });
  watch('diagnose');
  shamir.diagnose(shares, { threshold });
  // The same errors on top of other shares: what recover and diagnose do may depend on them, and on nothing else.
  const wrong = shares.map((share, index) =>
    index % 4 === 1
      ? share.map((byte, at) => (at === shape.length ? byte : byte ^ damage[at + index]!))
      : share,
  );
  watch('recover with wrong shares');
  shamir.recover(wrong, { threshold });
  watch('diagnose with wrong shares');
  shamir.diagnose(wrong, { threshold });
  const typo = shares.map((share, index) =>
    index === 2 ? share.map((byte, at) => (at === 0 ? byte ^ 4 : byte)) : share,
  );
  watch('recover with a mistyped share');
  shamir.recover(typo, { threshold });
  watch('rejected surplus');
  expect(() => shamir.combine(typo, { threshold })).toThrow();
  watch('formatShare');
  const texts = shares.map(
    share => [shamir.formatShare(share, 'hex'), shamir.formatShare(share, 'base64')] as const,
  );
  watch('parseShare of hex');
  for (const [hex] of texts) shamir.parseShare(hex);
  watch('end');
}

describe('constant time: the count of executed code blocks', { timeout: 240_000 }, () => {
  // V8 does not count calls of an inlined function, and inlining happens unpredictably.
  beforeAll(() => {
    v8.setFlagsFromString('--no-opt');
    v8.setFlagsFromString('--no-maglev'); // the second one
  });
  afterAll(() => v8.setFlagsFromString('--opt'));

  function coverageOf(filename: string, run: (take: (step: string) => void) => void): Record<string, string> {
    const session = new Session();
    session.connect();
    const steps: Record<string, string> = {};
    let current = 'load';
    const take = (next: string): void => {
      session.post(
        'Profiler.takePreciseCoverage',
        (error, coverage: Profiler.TakePreciseCoverageReturnType) => {
          if (error !== null) throw error;
          const script = coverage.result.find(({ url }) => url === filename);
          steps[current] = JSON.stringify(
            (script?.functions ?? [])
              .map(({ functionName, ranges }) => ({ functionName, ranges }))
              .sort((a, b) => a.ranges[0]!.startOffset - b.ranges[0]!.startOffset),
          );
        },
      );
      current = next;
    };
    session.post('Profiler.enable');
    session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
    try {
      run(take);
    } finally {
      session.post('Profiler.stopPreciseCoverage');
      session.disconnect();
    }
    return steps;
  }

  const code = moduleCode();

  it.each(shapes)(
    'is the same for all-zero, all-0xff and random secrets ($threshold of $shares shares, $length bytes)',
    shape => {
      const all = materials(shape.length, (shape.threshold - 1) * shape.length);
      const seen = Object.entries(all).map(([name, material]) => {
        const filename = `observed-module-${shape.length}-${name}.js`;
        const steps = coverageOf(filename, take => work(loadModule(code, filename), shape, material, take));
        return [name, steps] as const;
      });
      const [, first] = seen[0]!;
      expect(Object.keys(first)).toHaveLength(13);
      // The counts are there: the kernel ran while combining.
      expect(first['combine']).toMatch(
        /"functionName":"addProduct","ranges":\[\{"startOffset":\d+,"endOffset":\d+,"count":[1-9]/,
      );
      for (const [name, steps] of seen) {
        for (const [step, coverage] of Object.entries(steps)) {
          expect(coverage === first[step], `${step} of ${name} executes different blocks`).toBe(true);
        }
      }
    },
  );

  it('differs for table-based multiplication with a shortcut for 0 (control)', () => {
    const leaky = moduleCode('./leaky-module.ts');
    const run = (byte: number, filename: string): string | undefined =>
      coverageOf(filename, take => {
        const { combine } = loadModule(leaky, filename);
        take('combine');
        combine(
          [1, 2, 3].map(x => Uint8Array.of(byte, byte, x)),
          { threshold: 3 },
        );
        take('end');
      })['combine'];
    expect(run(0, 'leaky-a.js')).not.toBe(run(7, 'leaky-b.js'));
    expect(run(9, 'leaky-c.js')).toBe(run(7, 'leaky-d.js'));
  });
});

describe('constant time: the sequence of accessed array indices', { timeout: 240_000 }, () => {
  /** For each step how many indices there were, and a hash of them in order. */
  function tracesOf(
    code: string,
    run: (shamir: Shamir, watch: (step: string) => void) => void,
  ): Record<string, string> {
    const traces: Record<string, string> = {};
    let numbers: number[] = [];
    let current = 'load';
    const shamir = loadModule(code, 'traced-module.js', {
      index: value => {
        if (typeof value === 'number') numbers.push(value);
      },
      made: () => {},
    });
    run(shamir, step => {
      traces[current] =
        `${numbers.length} ${createHash('sha256').update(Float64Array.from(numbers)).digest('hex')}`;
      current = step;
      numbers = [];
    });
    return traces;
  }

  const code = instrument(moduleCode());

  it.each(shapes.slice(0, -1))(
    'is the same for all-zero, all-0xff and random secrets ($threshold of $shares shares, $length bytes)',
    shape => {
      const all = materials(shape.length, (shape.threshold - 1) * shape.length);
      const seen = Object.entries(all).map(
        ([name, material]) =>
          [name, tracesOf(code, (shamir, watch) => work(shamir, shape, material, watch))] as const,
      );
      const [, first] = seen[0]!;
      expect(Number(first['combine']!.split(' ')[0])).toBeGreaterThan(shape.length);
      for (const [name, traces] of seen) expect([name, traces]).toEqual([name, first]);
    },
  );

  it('differs for table-based multiplication (control)', () => {
    const leaky = instrument(moduleCode('./leaky-module.ts'));
    const run = (byte: number): string | undefined =>
      tracesOf(leaky, ({ combine }, watch) => {
        watch('combine');
        combine(
          [1, 2, 3].map(x => Uint8Array.of(byte, byte, x)),
          { threshold: 3 },
        );
        watch('end');
      })['combine'];
    expect(run(9)).not.toBe(run(7));
    expect(run(7)).toBe(run(7));
  });
});
