// @module-tag heavy

import { describe, expect, it } from 'vitest';
import { describe as describeDifferences, judge, playRenamed } from '../../../fidelity/judge.ts';
import { readRecording, timeOf } from '../../../fidelity/recording.ts';
import { allFlavors, readScenarios } from '../../../fidelity/scenario.ts';
import { fakeInProcess } from '../../../fidelity/targets.ts';

// Most other tests rely on these engines, so `npm test` replays their scenarios. fidelity.slow.ts replays all of them.
const folders = ['kv/', 'cubbyhole/', 'token/', 'approle/', 'userpass/'];
const scenarios = folders.flatMap(folder => readScenarios(folder));

describe.each(allFlavors)('the engines of a fake %s', flavor => {
  const recording = readRecording(flavor, scenarios);
  const applicable = scenarios.filter(({ flavors }) => flavors.includes(flavor));

  it.each(applicable)(
    'respond like the real server in the recorded request sequence $title',
    async scenario => {
      const recorded = recording?.scenarios.get(scenario.file)?.exchanges ?? [];
      const { exchanges } = await playRenamed(
        scenario,
        flavor,
        fakeInProcess,
        recording && timeOf(recording),
      );
      expect(recorded).toHaveLength(exchanges.length);
      expect(judge(scenario.file, flavor, exchanges, recorded, []).flatMap(describeDifferences)).toEqual([]);
    },
  );
});
