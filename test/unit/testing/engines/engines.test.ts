import { describe, expect, it } from 'vitest';
import type { Flavor } from '../../../../src/testing/wire/flavor.ts';
import { play, readScenarios } from './scenario.ts';

// Recorded on real servers; the `provenance` member of the vectors says which and when.
const scenarios = ['secrets', 'tokens', 'approle', 'userpass'].flatMap(file => readScenarios(file));

describe.each<Flavor>(['openbao-2.7', 'openbao-2.6', 'vault-1.21'])('the engines of a fake %s', flavor => {
  it.each(scenarios)('respond like the real server in the recorded request sequence $name', scenario => {
    const compared = play(scenario, flavor);
    expect(compared.length).toBeGreaterThan(0);
    expect(compared.map(({ what, got }) => ({ what, response: got }))).toEqual(
      compared.map(({ what, recorded }) => ({ what, response: recorded })),
    );
  });
});
