/**
 * Sends the same random requests to the fake and a real server, and compares their responses.
 *
 *   npx tsx test/model/fuzz/differential.ts --flavor openbao-2.7 --kind raft --runs 200 --seed 1
 *
 * Kinds: `dev` covers every route of a dev server; `raft` covers init, seal and rekey on one raft node that is
 * unsealed; `fresh` does the same on one that is not initialized. `--flavor all` is all four, one after the other.
 *
 * Each run has servers of its own and up to 30 drawn steps. A difference is shrunk and saved as a scenario below
 * `failures/`, once for each kind of difference; play it with `npx tsx test/fidelity/run.ts` after moving it to
 * `test/fidelity/scenarios/found/`. Exits with 1 when there was a difference.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import * as fc from 'fast-check';
import type { FakeFlavor } from '../../../src/testing/wire/flavor.ts';
import type { Difference } from '../../fidelity/compare.ts';
import { allFlavors, type ServerKind, type Step } from '../../fidelity/scenario.ts';
import { fakeInProcess, type Running, realServer } from '../../fidelity/targets.ts';
import { lifecycleStep, unsealedPreamble } from './lifecycle.ts';
import { anyStep, preamble } from './operations.ts';
import { NotServed, Pair } from './pair.ts';

const { values } = parseArgs({
  options: {
    flavor: { type: 'string', default: 'openbao-2.7' },
    runs: { type: 'string', default: '100' },
    kind: { type: 'string', default: 'dev' },
    seed: { type: 'string', default: '1' },
    steps: { type: 'string', default: '30' },
    'no-shrink': { type: 'boolean', default: false },
  },
});

interface Kind {
  readonly server: ServerKind;
  readonly preamble: readonly Step[];
  readonly anyStep: fc.Arbitrary<Step>;
}

const kinds: Readonly<Record<string, Kind>> = {
  dev: { server: 'dev', preamble, anyStep },
  raft: {
    server: 'raft',
    preamble: unsealedPreamble,
    anyStep: lifecycleStep(true),
  },
  fresh: {
    server: 'raft',
    preamble: [],
    anyStep: lifecycleStep(false),
  },
};

const kind = kinds[values.kind] as Kind;
if (kind === undefined) throw new Error(`--kind must be one of ${Object.keys(kinds).join(', ')}`);
const chosen = allFlavors.filter(each => values.flavor === 'all' || each === values.flavor);
if (chosen.length === 0) throw new Error(`--flavor must be all, or one of ${allFlavors.join(', ')}`);
let flavor: FakeFlavor = chosen[0] as FakeFlavor;
const runs = Number(values.runs);
const firstSeed = Number(values.seed);
const folder = fileURLToPath(new URL('./failures/', import.meta.url));

/** Differences that were already found and shrunk. */
const known = new Set<string>();
const unsupported = new Map<string, number>();
let taken = 0;
let spare: Promise<Running> | undefined;

class Differs extends Error {
  override readonly name = 'Differs';
  readonly signature: string;

  constructor(step: Step, differences: readonly Difference[]) {
    super(
      differences
        .map(({ path, fake, real }) => `${step.do}  ${path}\n  fake  ${fake}\n  real  ${real}`)
        .join('\n'),
    );
    this.signature = signatureOf(step, differences);
  }
}

function signatureOf(step: Step, [first]: readonly Difference[]): string {
  return `${step.do.replace(/\?.*/, '')} ${first?.kind} ${first?.path} ${first?.fake} ${first?.real}`.replace(
    /#\d+/g,
    '',
  );
}

/** The copies of `data` at the top level have the order of a Go map, which is random. */
function isChance({ kind, path, fake, real }: Difference): boolean {
  if (kind === 'order' && path === 'body (keys)') return true;
  const field = /error converting input for field \\"(\w+)\\"/;
  const [one, other] = [field.exec(fake)?.[1], field.exec(real)?.[1]];
  // If two fields are invalid, the error may name either.
  return one !== undefined && other !== undefined && one !== other;
}

/** If the bodies differ, a different content length adds no information. */
function meant(all: readonly Difference[]): readonly Difference[] {
  const isLength = ({ path }: Difference): boolean => path === 'header content-length';
  const others = all.filter(one => !isLength(one));
  return others.length === 0 ? all : others.filter(one => !isChance(one));
}

interface Symbols {
  readonly names: Set<string>;
}

/** A drawn step, which can run once the names in it were saved. */
class Take implements fc.AsyncCommand<Symbols, Pair> {
  readonly step: Step;

  constructor(step: Step) {
    this.step = step;
  }

  check({ names }: Readonly<Symbols>): boolean {
    return [...JSON.stringify(this.step).matchAll(/\$\{(\w+)\}/g)].every(([, name = '']) => names.has(name));
  }

  async run(symbols: Symbols, pair: Pair): Promise<void> {
    const differences = meant(await pair.runStep(this.step));
    for (const name of Object.keys(this.step.save ?? {})) symbols.names.add(name);
    taken++;
    this.#judge(this.step, differences);
    if (kind.server === 'raft') await this.#settle(pair);
  }

  /** A change of a node's state takes time, and the next step must wait for it. */
  async #settle(pair: Pair): Promise<void> {
    const { do: what } = this.step;
    if (!/^(POST|PUT) sys\/(init|unseal|seal|step-down)$/.test(what)) return;
    const steppedDown = what.endsWith('step-down') && pair.status === 204;
    const differences = steppedDown ? await pair.stepDown() : await pair.settle();
    this.#judge({ do: 'GET sys/health' }, meant(differences));
  }

  #judge(step: Step, differences: readonly Difference[]): void {
    if (differences.length === 0) return;
    if (known.has(signatureOf(step, differences))) throw new NotServed('known');
    throw new Differs(step, differences);
  }

  toString(): string {
    return JSON.stringify(this.step);
  }
}

/** Servers take a moment to start: the next one starts while this one is used. */
async function realRunning(): Promise<Running> {
  const ready = spare ?? realServer.start(flavor, kind.server);
  spare = realServer.start(flavor, kind.server);
  spare.catch(() => {});
  return await ready;
}

let lastFailure: { readonly steps: readonly Step[]; readonly error: Differs } | undefined;

async function tryCommands(commands: Iterable<fc.AsyncCommand<Symbols, Pair>>): Promise<void> {
  const pair = new Pair(flavor, await fakeInProcess.start(flavor, kind.server), await realRunning());
  const symbols: Symbols = { names: new Set(['root']) };
  try {
    await fc.asyncModelRun(
      () => ({ model: symbols, real: pair }),
      [...kind.preamble.map(step => new Take(step)), ...commands],
    );
  } catch (error) {
    if (error instanceof NotServed) {
      if (error.message !== 'known')
        unsupported.set(error.message, (unsupported.get(error.message) ?? 0) + 1);
      return;
    }
    if (error instanceof Differs) lastFailure = { steps: [...pair.steps], error };
    throw error;
  } finally {
    await pair.stop();
  }
}

/** Saves a failure as a scenario. Unneeded steps of the preamble have to be removed by hand. */
function save(
  { steps, error }: { readonly steps: readonly Step[]; readonly error: Differs },
  seed: number,
): void {
  mkdirSync(folder, { recursive: true });
  const scenario = { title: `found with seed ${seed}`, server: kind.server, flavors: [flavor], steps };
  const file = `${values.kind}-${flavor}-${seed}.json`;
  writeFileSync(`${folder}${file}`, `${JSON.stringify(scenario, undefined, 2)}\n`);
  console.log(`failures/${file}\n${error.message}\n`);
}

async function fuzz(): Promise<void> {
  for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
    lastFailure = undefined;
    const property = fc.property(
      fc.commands([kind.anyStep.map(step => new Take(step))], {
        maxCommands: Number(values.steps),
        size: 'max',
      }),
      tryCommands,
    );
    const thrown = await fc
      .assert(property, { seed, numRuns: 1, endOnFailure: values['no-shrink'] })
      .catch((error: Error) => error);
    if (!thrown && !lastFailure) continue;
    if (lastFailure === undefined) {
      broken++;
      console.log(`seed ${seed}: ${String(thrown?.cause)}`);
      continue;
    }
    const failure: { readonly steps: readonly Step[]; readonly error: Differs } = lastFailure;
    known.add(failure.error.signature);
    save(failure, seed);
  }
  await (await spare)?.stop();
  spare = undefined;
}

let differences = 0;
let broken = 0;
for (flavor of chosen) {
  const started = performance.now();
  known.clear();
  taken = 0;
  await fuzz();
  const seconds = (performance.now() - started) / 1000;
  console.log(
    `${flavor}: ${runs} runs from seed ${firstSeed}, ${taken} steps in ${seconds.toFixed(0)} s; ${known.size} kinds of differences`,
  );
  differences += known.size;
}
for (const [what, times] of [...unsupported].sort((a, b) => b[1] - a[1]).slice(0, 20)) {
  console.log(`not served by the fake: ${what} (${times})`);
}
process.exitCode = differences + broken === 0 ? 0 : 1;
