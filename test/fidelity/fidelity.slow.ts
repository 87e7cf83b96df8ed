import { describe, expect, it } from 'vitest';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { flavors as servers } from '../servers/flavors.ts';
import { describe as describeDifferences, judge, playRenamed, type Verdict } from './judge.ts';
import { readOperations } from './operations.ts';
import { fingerprint, readRecording, timeOf } from './recording.ts';
import { readRegister } from './register.ts';
import { readScore } from './report.ts';
import { allFlavors, readScenarios } from './scenario.ts';
import { regressions, score } from './score.ts';
import { sourceOf } from './source-of.ts';
import { fakeInProcess, fakeOverLoopback, realIdOf } from './targets.ts';

const scenarios = readScenarios();
const register = readRegister();
const recordings = new Map(allFlavors.map(flavor => [flavor, readRecording(flavor, scenarios)]));
/** A retried test replaces all verdicts of its flavor. */
const verdicts = new Map<FakeFlavor, readonly Verdict[]>();

describe.each(allFlavors)('the fake of %s', flavor => {
  const recording = recordings.get(flavor);
  const startMs = recording && timeOf(recording);

  it('has a real-server recording that matches the current scenario files and server version', () => {
    expect(recording?.provenance.version).toBe(servers[realIdOf(flavor)].version);
    expect(recording?.provenance.source).toBe(sourceOf(realIdOf(flavor)));
    const wanted = scenarios.filter(({ flavors }) => flavors.includes(flavor));
    const recorded = [...(recording?.scenarios.values() ?? [])].map(({ file, hash }) => `${file} ${hash}`);
    expect(recorded).toEqual(wanted.map(({ file, text }) => `${file} ${fingerprint(text)}`));
    expect(recording?.provenance.scenarios).toBe(fingerprint(...scenarios.map(({ text }) => text)));
  });

  it('responds like the recorded server, except for known divergences', async () => {
    const own: Verdict[] = [];
    for (const scenario of scenarios) {
      const recorded = recording?.scenarios.get(scenario.file);
      if (recorded === undefined) continue;
      const { exchanges } = await playRenamed(scenario, flavor, fakeInProcess, startMs);
      own.push(...judge(scenario.file, flavor, exchanges, recorded.exchanges, register));
    }
    verdicts.set(flavor, own);
    expect(own.flatMap(describeDifferences)).toEqual([]);
  });

  it('responds like the recorded server over a loopback socket too, in the first scenario of each folder', async () => {
    const unknown: string[] = [];
    const folders = new Set<string>();
    for (const scenario of scenarios) {
      const recorded = recording?.scenarios.get(scenario.file);
      const [folder = ''] = scenario.file.split('/');
      if (recorded === undefined || folders.has(folder)) continue;
      folders.add(folder);
      const { exchanges } = await playRenamed(scenario, flavor, fakeOverLoopback, startMs);
      unknown.push(
        ...judge(scenario.file, flavor, exchanges, recorded.exchanges, register).flatMap(describeDifferences),
      );
    }
    expect(folders.size).toBeGreaterThanOrEqual(15);
    expect(unknown).toEqual([]);
  });
});

describe('the comparison of the fake with recorded real-server responses', () => {
  it('scores at least as high as the baseline committed to the repository, in every metric', () => {
    const counts = [...recordings.values()].flatMap(recording =>
      [...(recording?.scenarios.values() ?? [])].map(({ count }) => count),
    );
    const now = score([...verdicts.values()].flat(), scenarios, counts, readOperations());
    expect(regressions(readScore(), now)).toEqual([]);
  });

  it('still finds every divergence in the register of known divergences, so that no entry is obsolete', () => {
    const used = new Set(
      [...verdicts.values()].flat().flatMap(({ differences }) => differences.map(({ known }) => known)),
    );
    expect(register.filter(({ id }) => !used.has(id)).map(({ id }) => id)).toEqual([]);
  });
});

describe('the recorded responses', () => {
  it.each(allFlavors)('of %s contain no token or UUID', flavor => {
    const secrets = /\b(?:s|b|r|hvs|hvb|hvr)\.[\w-]{20,}|\b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-/;
    const found = [...(recordings.get(flavor)?.scenarios.values() ?? [])].flatMap(recorded =>
      recorded.exchanges
        .filter(({ body }) => secrets.test(body))
        .map(({ step }) => `${recorded.file} ${step}`),
    );
    expect(found).toEqual([]);
  });
});
