/**
 * Plays the scenarios on the fake and on the real servers and prints every difference.
 *
 *   npx tsx test/fidelity/run.ts [--flavor vault-1.21] [--only scenarios/transit]
 *     --recorded   compares with the committed recordings: no server is started
 *     --record     writes the real servers' responses into the recordings
 *     --report     writes REPORT.md and score.json (with all flavors and files)
 *     --in-process tests the fake only in process, and not over loopback too
 *     --verbose    prints every step
 *
 * A scenario that differs on a real server is played again, and the second result counts.
 * Exits with 1 if there is a difference that is not in `register.json`, or a figure that fell below score.json.
 */
import { execFileSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { serverBinary, flavors as servers } from '../servers/flavors.ts';
import { describe, judge, playRenamed, type Renamed, type Verdict } from './judge.ts';
import { readOperations } from './operations.ts';
import { fingerprint, type RecordedScenario, readRecording, timeOf, writeRecording } from './recording.ts';
import { readRegister } from './register.ts';
import type { LeafCount } from './rename.ts';
import { readScore, writeReport, writeScore } from './report.ts';
import { allFlavors, readScenarios, type Scenario } from './scenario.ts';
import { regressions, score } from './score.ts';
import { sourceOf } from './source-of.ts';
import { fakeInProcess, fakeOverLoopback, realIdOf, realServer, type Target } from './targets.ts';
import { toleratedLeaves } from './tolerated.ts';

const { values: options } = parseArgs({
  options: {
    flavor: { type: 'string', multiple: true },
    only: { type: 'string', default: '' },
    recorded: { type: 'boolean', default: false },
    record: { type: 'boolean', default: false },
    report: { type: 'boolean', default: false },
    'in-process': { type: 'boolean', default: false },
    verbose: { type: 'boolean', default: false },
  },
});

/** Servers that are started at once. Most of the time is spent waiting for them. */
const atOnce = 3;

const flavors = allFlavors.filter(each => options.flavor === undefined || options.flavor.includes(each));
if (flavors.length === 0) throw new Error(`--flavor must be one of ${allFlavors.join(', ')}`);
const all = readScenarios();
const scenarios = readScenarios(options.only);
if (scenarios.length === 0) throw new Error(`no scenario file begins with "${options.only}"`);
const register = readRegister();
const adapters = options['in-process'] ? [fakeInProcess] : [fakeInProcess, fakeOverLoopback];

const isFullRun = options.flavor === undefined && options.only === '';
if (options.report && !isFullRun) throw new Error('--report needs all flavors and files');

let broken = 0;
const counts: LeafCount[] = [];
/** The verdicts of each adapter of the fake. */
const verdicts = new Map<Target, Verdict[]>(adapters.map(adapter => [adapter, []]));
for (const flavor of flavors) await runFlavor(flavor);
let unknown = 0;
for (const [adapter, own] of verdicts) {
  const differences = own.flatMap(each => each.differences);
  const fresh = differences.filter(({ known }) => known === undefined).length;
  unknown += fresh;
  console.log(
    `${adapter.name}: ${own.length} steps; ${fresh} differences, ${differences.length - fresh} more that are in the register`,
  );
}
if (broken > 0) console.log(`${broken} scenarios broken`);
const worse = isFullRun && !options.report ? adapters.flatMap(regressionsOf) : [];
for (const text of worse) console.log(`fell: ${text}`);
if (options.report) {
  if (broken === 0) report();
  else console.log('REPORT.md and score.json are unchanged, because the run is incomplete');
}
process.exitCode = unknown + broken + worse.length === 0 ? 0 : 1;

async function runFlavor(flavor: FakeFlavor): Promise<void> {
  const before = readRecording(flavor, all);
  const startMs = options.recorded && before !== undefined ? timeOf(before) : undefined;
  const fresh = new Map<string, RecordedScenario>();
  const queue = scenarios.filter(scenario => scenario.flavors.includes(flavor));
  const compare = async (scenario: Scenario): Promise<{ right: Renamed; judged: Verdict[][] }> => {
    const [right, ...lefts] = await Promise.all([
      options.recorded ? recorded(before?.scenarios, scenario) : playRenamed(scenario, flavor, realServer),
      ...adapters.map(adapter => playRenamed(scenario, flavor, adapter, startMs)),
    ]);
    const judged = lefts.map(left => judge(scenario.file, flavor, left.exchanges, right.exchanges, register));
    return { right, judged };
  };
  const work = async (): Promise<void> => {
    for (let scenario = queue.shift(); scenario !== undefined; scenario = queue.shift()) {
      try {
        let { right, judged } = await compare(scenario);
        // A step can coincide with a real server's background job or a clock tick. A true difference occurs twice.
        if (!options.recorded && judged.some(each => each.some(isNew))) {
          console.log(`${flavor}  scenarios/${scenario.file}.json differed, and is played once more`);
          ({ right, judged } = await compare(scenario));
        }
        fresh.set(scenario.file, { file: scenario.file, hash: fingerprint(scenario.text), ...right });
        counts.push(right.count);
        for (const [index, adapter] of adapters.entries()) {
          const own = judged[index] ?? [];
          verdicts.get(adapter)?.push(...own);
          for (const verdict of own) print(verdict, adapter);
        }
      } catch (error) {
        broken++;
        console.log(messages(error));
      }
    }
  };
  await Promise.all(Array.from({ length: options.recorded ? 1 : atOnce }, work));
  if (options.record) record(flavor, new Map([...(before?.scenarios ?? []), ...fresh]));
}

function isNew({ differences }: Verdict): boolean {
  return differences.some(({ known }) => known === undefined);
}

/** Lists the figures that are below those in score.json. */
function regressionsOf(adapter: Target): string[] {
  const now = score(verdicts.get(adapter) ?? [], all, counts, readOperations());
  return regressions(readScore(), now).map(text => `${adapter.name}: ${text}`);
}

async function recorded(
  known: ReadonlyMap<string, RecordedScenario> | undefined,
  { file, text }: Scenario,
): Promise<Renamed> {
  const found = known?.get(file);
  if (found === undefined) throw new Error(`scenarios/${file}.json is not recorded; run with --record`);
  if (found.hash !== fingerprint(text)) {
    throw new Error(`scenarios/${file}.json was changed after it was recorded; run with --record`);
  }
  return found;
}

function record(flavor: FakeFlavor, known: ReadonlyMap<string, RecordedScenario>): void {
  const id = realIdOf(flavor);
  const kept = all.filter(each => each.flavors.includes(flavor)).flatMap(({ file }) => known.get(file) ?? []);
  const provenance = {
    flavor,
    version: servers[id].version,
    build: withoutBuildDate(execFileSync(serverBinary(id), ['version'], { encoding: 'utf8' })),
    source: sourceOf(id),
    date: `${new Date().toISOString().slice(0, 16)}Z`,
    scenarios: fingerprint(...all.map(({ text }) => text)),
  };
  writeRecording({ provenance, scenarios: new Map(kept.map(each => [each.file, each])) });
}

/** Removes the build date, which depends on when a Vault was built from its module. */
function withoutBuildDate(version: string): string {
  return version.trim().replace(/, built \S+/, '');
}

function report(): void {
  const recordings = allFlavors.flatMap(flavor => readRecording(flavor, all) ?? []);
  const operations = readOperations();
  const found = score(verdicts.get(fakeInProcess) ?? [], all, counts, operations);
  writeScore(found);
  writeReport({
    score: found,
    register,
    operations,
    provenance: recordings.map(({ provenance }) => provenance),
    toleratedBodyLeaves:
      recordings.reduce((sum, { scenarios: of }) => sum + toleratedLeaves(of.values()), 0) /
      counts.reduce((sum, { bodyLeaves }) => sum + bodyLeaves, 0),
  });
}

function print(verdict: Verdict, { name }: Target): void {
  const { file, step, what, real } = verdict;
  if (options.verbose) console.log(`${name} ${file} ${step} ${what} -> ${real.status} ${real.body}`);
  for (const text of describe(verdict)) console.log(`${name}: ${text}`);
}

function messages(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause === undefined ? error.message : `${error.message}\n  ${messages(error.cause)}`;
}
