// Measures whether the running time depends on secrets: two classes of input, thousands of samples, Welch's t (dudect).
// On demand, about a minute, on a quiet machine: npx tsx test/unit/shamir/timing.ts
// |t| below 4.5 is no evidence of a leak. A table-based combine in the same run shows that one would be seen.

import { Dice } from './accidents.ts';
import { loadModule, moduleCode } from './observed-module.ts';

const samples = Number(process.env['VAULT_LIFECYCLE_SAMPLES'] ?? 40_000);
const limit = 4.5;
const control = 50;
const dice = new Dice(Number(process.env['VAULT_LIFECYCLE_SEED'] ?? Date.now() % 1_000_000));

const shamir = loadModule(moduleCode(), 'timed-module.js');
const leaky = loadModule(moduleCode('./leaky-module.ts'), 'timed-leaky-module.js');

type Work = (input: Uint8Array[]) => unknown;
type Kind = 'fixed' | 'random';

const length = 32;
const scheme = { shares: 5, threshold: 3 };

/** Shares of the right form at coordinates 1, 2, 3: all bytes zero, or random. */
function shares(kind: Kind): Uint8Array[] {
  return [1, 2, 3].map(x => {
    const share = new Uint8Array(length + 1);
    if (kind === 'random') share.set(dice.bytes(length));
    share[length] = x;
    return share;
  });
}

/** Consistent shares of a secret that is zero or random. */
function allShares(kind: Kind): Uint8Array[] {
  return shamir.split(secret(kind), scheme, { random: steadyRandom });
}

function secret(kind: Kind): Uint8Array {
  return kind === 'random' ? dice.bytes(length) : new Uint8Array(length);
}

// The same coordinates every time, so that the two classes differ in the secret only.
const steady = new Dice(1).bytes(4_096);
function steadyRandom(bytes: Uint8Array): void {
  bytes.set(steady.subarray(0, bytes.length));
}

/**
 * The clock over both classes in random order; extreme samples (the slowest tenth) are left out.
 *
 * Which class is next must not show before the clock starts: inputs of both lie in one list and are laid into the
 * same arrays, so that neither their place in memory nor a branch taken for them has a time of its own.
 */
function welch(generate: (kind: Kind) => Uint8Array[], work: Work): number {
  const pool = 1_024;
  const kinds = Uint8Array.from({ length: pool }, () => dice.below(2));
  const inputs = Array.from(kinds, kind => generate(kind === 0 ? 'fixed' : 'random'));
  const desk = generate('random');
  const lay = (input: readonly Uint8Array[]): void => {
    for (let index = 0; index < desk.length; index++) desk[index]!.set(input[index]!);
  };
  for (let warm = 0; warm < 20_000; warm++) {
    lay(inputs[warm % pool]!);
    work(desk);
  }
  const picks = Uint16Array.from({ length: samples }, () => dice.below(pool));
  const times = new Float64Array(samples);
  for (let sample = 0; sample < samples; sample++) {
    lay(inputs[picks[sample]!]!);
    const start = process.hrtime.bigint();
    work(desk);
    times[sample] = Number(process.hrtime.bigint() - start);
  }
  const most = times.toSorted()[Math.floor(samples * 0.9)]!;
  const [a, b] = [0, 1].map(kind =>
    moments([...times].filter((time, sample) => time <= most && kinds[picks[sample]!] === kind)),
  ) as [Moments, Moments];
  return (a.mean - b.mean) / Math.sqrt(a.variance / a.count + b.variance / b.count);
}

interface Moments {
  readonly count: number;
  readonly mean: number;
  readonly variance: number;
}

function moments(list: readonly number[]): Moments {
  const mean = list.reduce((sum, value) => sum + value, 0) / list.length;
  const variance = list.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (list.length - 1);
  return { count: list.length, mean, variance };
}

const cases: readonly (readonly [string, (kind: Kind) => Uint8Array[], Work])[] = [
  ['split 5/3', kind => [secret(kind)], ([bytes]) => shamir.split(bytes!, scheme, { random: steadyRandom })],
  ['combine 3', shares, list => shamir.combine(list, scheme)],
  ['combine 5 of threshold 3', allShares, list => shamir.combine(list, scheme)],
  ['reissue', shares, list => shamir.reissue(list, { threshold: 3, x: 9 })],
  ['recover', allShares, list => shamir.recover(list, scheme)],
  ['diagnose', allShares, list => shamir.diagnose(list, scheme)],
];

console.log(`Node ${process.version}, ${samples} samples for each case`);
let failed = false;
for (const [name, generate, work] of cases) {
  // A busy machine alone can lift one run over the limit; a leak does it every time.
  const t = [welch(generate, work)];
  while (Math.abs(t.at(-1)!) >= limit && t.length < 3) t.push(welch(generate, work));
  const passed = Math.abs(t.at(-1)!) < limit;
  failed ||= !passed;
  console.log(
    `${name.padEnd(36)}t = ${t
      .map(value => value.toFixed(2))
      .join(', then ')
      .padEnd(12)}${passed ? 'ok' : 'LEAKS'}`,
  );
}
const seen = welch(shares, list => leaky.combine(list, scheme));
const caught = Math.abs(seen) > control;
failed ||= !caught;
console.log(
  `${'control: combine by tables'.padEnd(36)}t = ${seen.toFixed(2).padEnd(12)}${caught ? 'caught' : 'NOT CAUGHT'}`,
);
process.exitCode = failed ? 1 : 0;
