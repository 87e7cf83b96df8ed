import { describe, expect, it } from 'vitest';
import { combine, type Diagnosis, diagnose, recover, reissue, split } from '../../../src/shamir/index.ts';
import { locateErrors } from '../../../src/shamir/locate-errors.ts';
import { syndromes } from '../../../src/shamir/parity.ts';
import { accidents, corrupt, Dice } from './accidents.ts';
import { times } from './textbook.ts';
import { smallestExplanations } from './textbook-diagnosis.ts';

const trials = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 1_000);
const seed = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 20_260_101);

interface Pile {
  readonly secret: Uint8Array;
  readonly shares: Uint8Array[];
  readonly older: Uint8Array[];
}

/** Shares of a new secret, and those of an older one at the same x coordinates. */
function pile(dice: Dice, shares: number, threshold: number, length = 32): Pile {
  const secret = dice.bytes(length);
  const made = split(secret, { shares, threshold }, { random: dice.fill });
  const other = split(dice.bytes(length), { shares: threshold, threshold }, { random: dice.fill });
  return { secret, shares: made, older: made.map(share => reissue(other, { threshold, x: share.at(-1)! })) };
}

const positions = (verdict: Diagnosis): number[] => verdict.bad.map(({ index }) => index);
const ascending = (numbers: readonly number[]): number[] => [...numbers].sort((a, b) => a - b);

describe('diagnose and recover', () => {
  const dice = new Dice(seed);
  const { secret, shares, older } = pile(dice, 7, 3);
  const replace = (changes: Record<number, Uint8Array>): Uint8Array[] =>
    shares.map((share, index) => changes[index] ?? share);
  const byte = (share: Uint8Array, at: number, by = 1): Uint8Array =>
    share.map((value, index) => (index === at ? value ^ by : value));

  it('report seven correct shares with threshold 3 as "consistent", and that up to 4 wrong shares would be detected', () => {
    expect(recover(shares, { threshold: 3 })).toEqual({
      status: 'consistent',
      secret,
      good: [0, 1, 2, 3, 4, 5, 6],
      bad: [],
      bound: 4,
      summary: 'All 7 shares fit one secret. Certain with up to 4 wrong among the shares compared.',
    });
  });

  it('identify two wrong shares of seven unambiguously (status "unique"), and list the mistyped byte positions', () => {
    const given = replace({ 1: byte(byte(shares[1]!, 4), 31), 5: older[5]! });
    expect(recover(given, { threshold: 3 })).toEqual({
      status: 'unique',
      secret,
      good: [0, 2, 3, 4, 6],
      bad: [
        { index: 1, x: shares[1]![32], reason: 'few-bytes-differ', bytes: [4, 31] },
        { index: 5, x: shares[5]![32], reason: 'does-not-fit' },
      ],
      bound: 2,
      summary:
        'Wrong: shares[1], shares[5]. The other 5 fit one secret. Certain with up to 2 wrong among the shares compared.',
    });
  });

  it('identify one wrong share of six with threshold 3, and report that this is certain only if at most 1 share is wrong', () => {
    const given = replace({ 4: older[4]! }).slice(0, 6);
    expect(diagnose(given, { threshold: 3 })).toMatchObject({
      status: 'unique',
      bound: 1,
      bad: [{ index: 4 }],
    });
  });

  it('identify three wrong shares of seven only with the status "probable", and warn that forged shares can make correct ones look wrong', () => {
    const given = replace({
      0: dice.bytes(33).map((b, at) => (at === 32 ? shares[0]![32]! : b)),
      2: older[2]!,
      6: older[6]!,
    });
    const found = recover(given, { threshold: 3 });
    expect(found).toMatchObject({ status: 'probable', secret, good: [1, 3, 4, 5], bound: 0 });
    expect(positions(found)).toEqual([0, 2, 6]);
    expect(found.summary).toBe(
      'Without shares[0], shares[2], shares[6] the other 4 shares fit one secret. This is typical of a mistake, but it proves nothing about anybody: forged shares can make correct ones look suspect. Enter them again, or add a share, before drawing a conclusion.',
    );
    expect(found.summary).not.toMatch(/wrong|bad|guilty|culprit|fault/i);
  });

  it('give the reason fits-another-x when only the x coordinate (the last byte) of a share is wrong', () => {
    const unused = Array.from({ length: 255 }, (_, at) => at + 1).find(x =>
      shares.every(share => share[32] !== x),
    )!;
    const given = replace({ 3: byte(shares[3]!, 32, shares[3]![32]! ^ unused) });
    expect(diagnose(given, { threshold: 3 })).toMatchObject({
      status: 'unique',
      bad: [{ index: 3, x: unused, reason: 'fits-another-x' }],
    });
  });

  it("give the reason few-bytes-differ only if at most an eighth of a share's bytes are wrong", () => {
    const differing = (count: number): Uint8Array =>
      shares[2]!.map((value, at) => (at < count ? value ^ 1 : value));
    expect(diagnose(replace({ 2: differing(4) }), { threshold: 3 }).bad).toEqual([
      { index: 2, x: shares[2]![32], reason: 'few-bytes-differ', bytes: [0, 1, 2, 3] },
    ]);
    expect(diagnose(replace({ 2: differing(5) }), { threshold: 3 }).bad).toEqual([
      { index: 2, x: shares[2]![32], reason: 'does-not-fit' },
    ]);
  });

  it('give the reason does-not-fit, not fits-another-x, if a share starts with the bytes of another share', () => {
    const half = shares[3]!.map((value, at) => (at < 8 ? shares[0]![at]! : value));
    expect(diagnose(replace({ 3: half }), { threshold: 3 }).bad).toEqual([
      { index: 3, x: shares[3]![32], reason: 'does-not-fit' },
    ]);
  });

  it('identify the wrong one of two shares with the same x coordinate, by comparing both with the other shares', () => {
    const given = replace({ 3: byte(shares[3]!, 32, shares[3]![32]! ^ shares[5]![32]!) });
    const found = recover(given, { threshold: 3 });
    expect(found).toMatchObject({
      status: 'unique',
      secret,
      good: [0, 1, 2, 4, 5, 6],
      bad: [{ index: 3, x: shares[5]![32], reason: 'fits-another-x' }],
      bound: 2,
    });
  });

  it('report at most "probable" if only a share with a duplicate x coordinate confirms the secret', () => {
    const rival = byte(shares[1]!, 0);
    const found = recover([shares[0]!, shares[1]!, rival, shares[2]!, shares[3]!], { threshold: 3 });
    expect(found).toMatchObject({ status: 'probable', secret, good: [0, 1, 3, 4], bound: 0 });
    expect(found.bad).toEqual([{ index: 2, x: rival[32], reason: 'few-bytes-differ', bytes: [0] }]);
    const neither = [shares[0]!, byte(shares[1]!, 1), rival, shares[2]!, shares[3]!];
    expect(recover(neither, { threshold: 3 })).toMatchObject({
      status: 'undecided',
      why: 'no-surplus',
      bad: [],
    });
  });

  it('count a duplicate share once', () => {
    const found = recover([shares[0]!, shares[1]!, shares[0]!.slice(), shares[2]!, shares[3]!], {
      threshold: 3,
    });
    expect(found).toMatchObject({
      status: 'consistent',
      secret,
      good: [0, 1, 3, 4],
      bad: [{ index: 2, x: shares[0]![32], reason: 'copy' }],
      bound: 1,
      summary:
        'All 4 shares fit one secret. Certain with up to 1 wrong among the shares compared. Copies, counted once: shares[2].',
    });
  });

  it('always flag a share with an x coordinate of 0', () => {
    const zero = byte(shares[2]!, 32, shares[2]![32]!);
    expect(recover(replace({ 2: zero }), { threshold: 3 })).toMatchObject({
      status: 'unique',
      secret,
      bad: [{ index: 2, x: 0, reason: 'x-is-zero' }],
      bound: 3,
    });
    expect(diagnose([shares[0]!, zero, shares[1]!], { threshold: 3 })).toMatchObject({
      status: 'undecided',
      why: 'too-few',
      good: [],
      bad: [{ index: 1, x: 0, reason: 'x-is-zero' }],
    });
  });

  it('return the status "undecided" and no secret if given exactly threshold shares', () => {
    const found = recover(shares.slice(0, 3), { threshold: 3 });
    expect(found).toEqual({
      status: 'undecided',
      why: 'no-surplus',
      good: [],
      bad: [],
      bound: 0,
      summary:
        'Just 3 shares to compare, and any 3 fit some secret: nothing is proven. One more share detects an error, and two more identify the wrong share.',
    });
    expect('secret' in found).toBe(false);
  });

  it('detect, but cannot identify, one wrong share among threshold + 1', () => {
    expect(recover([shares[0]!, shares[1]!, older[2]!, shares[3]!], { threshold: 3 })).toMatchObject({
      status: 'undecided',
      why: 'too-many-wrong',
      good: [],
      bad: [],
      summary:
        'The 4 shares contradict each other in more than one way: too many are wrong, or the threshold is not 3. Add correct shares.',
    });
  });

  it('return the status "undecided" if the given threshold is lower than the real one', () => {
    expect(diagnose(shares, { threshold: 2 })).toMatchObject({ status: 'undecided', why: 'too-many-wrong' });
  });

  it('return the same verdict, except that diagnose omits the secret', () => {
    for (let trial = 0; trial < 200; trial++) {
      const given = pile(dice, 6, 3);
      for (const index of dice.choose(6, dice.below(4))) {
        given.shares[index] = corrupt(
          accidents[dice.below(4)]!,
          given.shares[index]!,
          given.older[index]!,
          dice,
        );
      }
      const { secret: _, ...verdict } = recover(given.shares, { threshold: 3 });
      expect(diagnose(given.shares, { threshold: 3 })).toEqual(verdict);
    }
  });

  it.each<[string, unknown, unknown, string]>([
    ['a threshold of 1', shares, 1, 'threshold: must be a whole number from 2 to 255'],
    ['no threshold', shares, undefined, 'threshold: must be a whole number from 2 to 255'],
    ['a threshold as text', shares, '3', 'threshold: must be a whole number from 2 to 255'],
    ['fewer shares than the threshold', shares.slice(0, 2), 3, 'shares: 2 given, 3 needed'],
    [
      'text for a share',
      [shares[0], 'ab'],
      2,
      'shares[1]: must be a Uint8Array; parseShare creates one from hex or base64 text',
    ],
    ['no list', shares[0], 2, 'shares: must be an array of Uint8Array'],
    [
      'unequal lengths',
      [shares[0], shares[1], shares[2]!.slice(0, 9)],
      2,
      'shares[2]: has 9 bytes and shares[0] has 33; shares of one secret are equally long, so one is truncated or belongs to another secret',
    ],
  ])('reject %s', (_, list, threshold, message) => {
    const scheme = { threshold: threshold as number };
    expect(() => diagnose(list as Uint8Array[], scheme)).toThrow(expect.objectContaining({ message }));
    expect(() => recover(list as Uint8Array[], scheme)).toThrow(expect.objectContaining({ message }));
  });
});

describe(`recover in ${trials} trials (seed ${seed})`, {
  tags: 'heavy',
  timeout: 240_000 + trials * 20,
}, () => {
  const shapes = [
    [4, 2],
    [5, 2],
    [5, 3],
    [6, 3],
    [7, 3],
    [9, 4],
    [10, 5],
    [12, 3],
    [20, 10],
  ] as const;

  it.each(shapes)(
    '%i shares, threshold %i: identifies up to (shares - threshold) / 2 wrong shares of any kind',
    (count, threshold) => {
      const dice = new Dice(seed + count * 100 + threshold);
      for (let trial = 0; trial < trials / 4; trial++) {
        const { secret, shares, older } = pile(dice, count, threshold);
        const wrong = dice.choose(count, 1 + dice.below(Math.floor((count - threshold) / 2)));
        for (const index of wrong) {
          shares[index] = corrupt(accidents[dice.below(4)]!, shares[index]!, older[index]!, dice);
        }
        const clash =
          new Set(shares.map(share => share.at(-1))).size < count || shares.some(share => share.at(-1) === 0);
        const found = recover(shares, { threshold });
        if (found.status === 'undecided' && clash) continue;
        expect(found.secret).toEqual(secret);
        expect(positions(found)).toEqual(ascending(wrong));
        if (!clash) expect(found.status).toBe('unique');
      }
    },
  );

  it.each(shapes)(
    '%i shares, threshold %i: identifies up to shares - threshold - 1 random or outdated shares',
    (count, threshold) => {
      const dice = new Dice(seed + count * 100 + threshold + 1);
      const most = Math.min(count - threshold - 1, 32);
      for (let trial = 0; trial < trials / 4; trial++) {
        const { secret, shares, older } = pile(dice, count, threshold);
        const accident = trial % 2 === 0 ? 'random bytes' : 'other generation';
        // More old shares than the threshold agree among themselves: then nobody can say which key is meant.
        const limit = accident === 'random bytes' ? most : Math.min(most, threshold);
        const wrong = dice.choose(count, 1 + dice.below(limit));
        for (const index of wrong) shares[index] = corrupt(accident, shares[index]!, older[index]!, dice);
        const found = recover(shares, { threshold });
        expect(found.status).toBe(2 * wrong.length <= count - threshold ? 'unique' : 'probable');
        expect(positions(found)).toEqual(ascending(wrong));
        expect(found.secret).toEqual(secret);
      }
    },
  );

  it('never returns a wrong secret if fewer than (shares - threshold) shares are accidentally corrupted', () => {
    const dice = new Dice(seed + 7);
    const count = { right: 0, undecided: 0 };
    for (let trial = 0; trial < trials * 2; trial++) {
      const [given, threshold] = shapes[dice.below(shapes.length)]!;
      const { secret, shares, older } = pile(dice, given, threshold);
      const kind = dice.below(5);
      for (const index of dice.choose(given, 1 + dice.below(given - threshold - 1))) {
        shares[index] = corrupt(
          accidents[kind === 4 ? dice.below(4) : kind]!,
          shares[index]!,
          older[index]!,
          dice,
        );
      }
      // The exception by nature: more old shares than the threshold are a second set that agrees.
      const old = shares.filter((share, index) =>
        share.every((byte, at) => byte === older[index]![at]),
      ).length;
      if (old > threshold) continue;
      const found = recover(shares, { threshold });
      if (found.secret === undefined) count.undecided++;
      else {
        expect(found.secret).toEqual(secret);
        count.right++;
      }
    }
    expect(count.right).toBeGreaterThan(count.undecided * 10);
  });
});

describe('diagnose, on random wrong shares,', { tags: 'heavy', timeout: 240_000 }, () => {
  it('names the same smallest set of wrong shares as a brute-force search, whenever it reaches a verdict', () => {
    const dice = new Dice(seed + 8);
    let ambiguous = 0;
    for (let trial = 0; trial < 1_000; trial++) {
      // Secrets of one byte, and wrong ones in the last place to be found: several explanations are common.
      const threshold = 2 + dice.below(3);
      const surplus = 1 + dice.below(4);
      const { shares, older } = pile(dice, threshold + surplus, threshold, dice.below(4) === 0 ? 2 : 1);
      for (const index of dice.choose(shares.length, Math.max(0, surplus - dice.below(3)))) {
        const kind = accidents[dice.below(4)]!;
        if (kind !== 'wrong x') shares[index] = corrupt(kind, shares[index]!, older[index]!, dice);
      }
      const explanations = smallestExplanations(shares, threshold);
      const found = diagnose(shares, { threshold });
      if (explanations.length > 1) ambiguous++;
      if (found.status !== 'undecided') expect([positions(found)]).toEqual(explanations);
      const size = explanations[0]?.length ?? surplus;
      if (2 * size <= surplus) expect(found.status).toBe(size === 0 ? 'consistent' : 'unique');
      else expect(found.status).toMatch(/probable|undecided/);
    }
    expect(ambiguous).toBeGreaterThan(4);
  });

  it('never has the status "probable" when two of six shares are wrong in the same byte', () => {
    const dice = new Dice(seed + 15);
    for (let trial = 0; trial < 500; trial++) {
      const { shares } = pile(dice, 6, 3);
      const column = dice.below(32);
      const [a, b] = dice.choose(6, 2) as [number, number];
      for (const index of [a, b]) shares[index]![column] = shares[index]![column]! ^ (1 + dice.below(255));
      const found = diagnose(shares, { threshold: 3 });
      // Rarely the two errors look like one of a third share, which then is the smallest set.
      if (found.status !== 'undecided') expect([positions(found)]).toEqual(smallestExplanations(shares, 3));
      expect(found.status).not.toBe('probable');
    }
  });

  it('locates the same wrong shares as solving the error locator equations by elimination', () => {
    const dice = new Dice(seed + 9);
    let decided = 0;
    for (let trial = 0; trial < 1_000; trial++) {
      const threshold = 2 + dice.below(3);
      const count = threshold + 2 + dice.below(7);
      const { shares, older } = pile(dice, count, threshold, 1 + dice.below(4));
      for (const index of dice.choose(count, 1 + dice.below(count - threshold - 1))) {
        shares[index] = corrupt(
          dice.below(2) === 0 ? 'mistyped byte' : 'other generation',
          shares[index]!,
          older[index]!,
          dice,
        );
      }
      const xs = Uint8Array.from(shares, share => share.at(-1)!);
      const checks = syndromes(shares, [...xs], threshold);
      const expected = locateByElimination(checks, xs);
      expect(locateErrors(checks, [...xs])).toEqual(expected);
      if (expected !== undefined) decided++;
    }
    expect(decided).toBeGreaterThan(100);
  });
});

describe('forged shares', { tags: 'heavy' }, () => {
  /** Liars add one polynomial that is zero at `threshold - 1` honest shares: those and the liars agree. */
  function collude(
    dice: Dice,
    shares: readonly Uint8Array[],
    liars: readonly number[],
    hidden: readonly number[],
  ): Uint8Array[] {
    const xs = shares.map(share => share.at(-1)!);
    const scale = dice.bytes(shares[0]!.length - 1).map(byte => byte | 1);
    return shares.map((share, index) => {
      if (!liars.includes(index)) return share;
      const factor = hidden.reduce((product, other) => times(product, xs[index]! ^ xs[other]!), 1);
      return share.map((byte, at) => (at === scale.length ? byte : byte ^ times(factor, scale[at]!)));
    });
  }

  const shapes = [
    [5, 3],
    [6, 3],
    [7, 3],
    [8, 3],
    [7, 4],
    [8, 4],
    [10, 5],
    [11, 5],
    [9, 2],
  ] as const;

  it.each(shapes)(
    '%i shares, threshold %i: recover identifies exactly the forgeries, up to (shares - threshold) / 2',
    (count, threshold) => {
      const dice = new Dice(seed + 10);
      for (let trial = 0; trial < 50; trial++) {
        const { secret, shares } = pile(dice, count, threshold);
        const liars = dice.choose(count, 1 + dice.below(Math.floor((count - threshold) / 2)));
        const honest = shares.map((_, index) => index).filter(index => !liars.includes(index));
        const given = collude(dice, shares, liars, honest.slice(0, threshold - 1));
        const found = recover(given, { threshold });
        expect(found.status).toBe('unique');
        expect(found.secret).toEqual(secret);
        expect(positions(found)).toEqual(ascending(liars));
      }
    },
  );

  it.each(shapes)(
    '%i shares, threshold %i: diagnose blames a genuine share with certainty only if forgeries exceed the limit that it reports',
    (count, threshold) => {
      const dice = new Dice(seed + 11);
      for (let size = 1; size <= count - threshold + 1; size++) {
        const { shares } = pile(dice, count, threshold);
        const liars = dice.choose(count, size);
        const honest = shares.map((_, index) => index).filter(index => !liars.includes(index));
        const found = diagnose(collude(dice, shares, liars, honest.slice(0, threshold - 1)), { threshold });
        const framed = positions(found).some(index => honest.includes(index));
        if (found.status === 'unique' && framed) expect(size).toBeGreaterThan(found.bound);
        // As many framed as half of the surplus and more: at most probable.
        if (framed && 2 * positions(found).length > count - threshold) expect(found.status).toBe('probable');
      }
    },
  );

  it('diagnose reports only "probable" or "undecided" for two forgeries among six shares with threshold 3', () => {
    const dice = new Dice(seed + 12);
    for (let trial = 0; trial < 200; trial++) {
      const { shares } = pile(dice, 6, 3);
      const [first, second, ...honest] = dice.choose(6, 6) as [number, number, ...number[]];
      const found = diagnose(collude(dice, shares, [first, second], honest.slice(0, 2)), { threshold: 3 });
      expect(found.status).toMatch(/probable|undecided/);
    }
  });

  it('two forgeries among five with threshold 3 can make diagnose flag a genuine share, so it says it assumes at most one wrong share', () => {
    const dice = new Dice(seed + 13);
    const { shares } = pile(dice, 5, 3);
    const found = diagnose(collude(dice, shares, [0, 1], [2, 3]), { threshold: 3 });
    expect(found).toMatchObject({ status: 'unique', bound: 1, bad: [{ index: 4 }] });
    expect(found.summary).toMatch(/Certain with up to 1 wrong/);
  });

  it('an extra forged share with an x coordinate of 0 is ignored by recover and rejected by combine', () => {
    const dice = new Dice(seed + 14);
    const { secret, shares } = pile(dice, 5, 3);
    const chosen = Uint8Array.from([...dice.bytes(32), 0]);
    expect(recover([...shares, chosen], { threshold: 3 }).secret).toEqual(secret);
    expect(() => combine([...shares, chosen], { threshold: 3 })).toThrow('shares[5]: x coordinate');
  });
});

/** The wrong rows by solving the linear equations for every length in turn, or undefined unless there is one solution. */
function locateByElimination(checks: readonly Uint8Array[], xs: Uint8Array): number[] | undefined {
  const count = checks.length;
  for (let length = 0; length < count; length++) {
    const rows: number[][] = [];
    for (let column = 0; column < checks[0]!.length; column++) {
      for (let from = 0; from + length < count; from++) {
        rows.push(Array.from({ length: length + 1 }, (_, at) => checks[from + at]![column]!));
      }
    }
    const solution = solve(rows, length);
    if (solution === 'none') continue;
    if (solution === 'many') return undefined;
    const polynomial = [...solution, 1];
    const roots = [...xs.keys()].filter(
      i => polynomial.reduceRight((value, tap) => times(value, xs[i]!) ^ tap, 0) === 0,
    );
    return roots.length === length ? roots : undefined;
  }
  return undefined;
}

/** Solves the sum of `unknowns` columns times the unknowns plus the last column = 0, by elimination. */
function solve(equations: number[][], unknowns: number): number[] | 'none' | 'many' {
  const rows = equations.map(row => [...row]);
  let rank = 0;
  for (let column = 0; column < unknowns; column++) {
    const pivot = rows.findIndex((row, at) => at >= rank && row[column] !== 0);
    if (pivot < 0) continue;
    [rows[rank], rows[pivot]] = [rows[pivot]!, rows[rank]!];
    let inverse = 1;
    while (times(inverse, rows[rank]![column]!) !== 1) inverse++;
    rows[rank] = rows[rank]!.map(value => times(value, inverse));
    for (const [at, row] of rows.entries()) {
      const factor = row[column]!;
      if (at !== rank && factor !== 0)
        rows[at] = row.map((value, i) => value ^ times(factor, rows[rank]![i]!));
    }
    rank++;
  }
  if (rows.slice(rank).some(row => row[unknowns] !== 0)) return 'none';
  return rank < unknowns ? 'many' : rows.slice(0, rank).map(row => row[unknowns]!);
}
