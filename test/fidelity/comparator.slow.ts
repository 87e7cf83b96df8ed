import { describe, expect, it } from 'vitest';
import { Comparison } from './compare.ts';
import { readRecording } from './recording.ts';
import { type LeafCount, rename } from './rename.ts';
import { allFlavors, parseScenario, readScenarios } from './scenario.ts';

const scenarios = readScenarios();
const recordings = allFlavors.map(flavor => {
  const recording = readRecording(flavor, scenarios);
  if (recording === undefined) throw new Error(`no recording of ${flavor}`);
  return { flavor, scenarios: [...recording.scenarios.values()] };
});

describe('the comparison of fake and recorded responses', () => {
  it('finds no difference between a recording and itself', () => {
    for (const { flavor, scenarios: recorded } of recordings) {
      for (const { exchanges } of recorded) {
        const comparison = new Comparison(flavor);
        expect(exchanges.flatMap(each => comparison.exchange(each, each))).toEqual([]);
      }
    }
  });

  it('masks at most 15% of all recorded values as random, and at most 15% of the values in response bodies', () => {
    const counts = recordings.flatMap(({ scenarios: recorded }) => recorded.map(({ count }) => count));
    const sum = (of: keyof LeafCount): number => counts.reduce((total, each) => total + each[of], 0);
    const share = sum('renamed') / sum('leaves');
    const ofBodies = sum('bodyRenamed') / sum('bodyLeaves');
    console.log(
      `${(100 * share).toFixed(2)} % of all leaves are renamed, ${(100 * ofBodies).toFixed(2)} % of the bodies'`,
    );
    expect(share).toBeLessThanOrEqual(0.15);
    expect(ofBodies).toBeLessThanOrEqual(0.15);
  });
});

describe('the masking of random values in a recording', () => {
  it('skips a field that the scenario marks as deterministic ("exact"), and does not count it as masked', () => {
    const hmac = 'vault:v1:dGhpcyBpcyBhbiBITUFDLCBub3QgcmVhbGx5';
    const renamed = (exact?: readonly string[]) => {
      const text = JSON.stringify({ data: { hmac, other: hmac } });
      const response = { status: 200, headers: [], text };
      const exchanges = [{ step: 1, what: 'POST transit/hmac/k', response, exact, elapsedMs: 0 }];
      return rename({ exchanges, startedMs: 0, saved: new Map() }, 'openbao-2.7');
    };
    expect(renamed(['hmac']).exchanges[0]?.body).toBe(
      JSON.stringify({ data: { hmac, other: '<vault-v1-of-32#1>' } }),
    );
    expect(renamed(['hmac']).count.bodyRenamed).toBe(1);
    expect(renamed().count.bodyRenamed).toBe(2);
  });
});

describe('parseScenario', () => {
  const mistakes = [
    ['{', 'scenarios/a.json'],
    ['{"title":"t","server":"prod","steps":[{"do":"GET sys/health"}]}', '"server" must be'],
    ['{"title":"t","steps":[{"do":"GET sys/health"},{"do":"sys/health"}]}', 'a.json step 2: "do" must be'],
    ['{"title":"t","steps":[{"do":"GET sys/health","tokn":""}]}', 'step 1: "tokn" is not known'],
    ['{"title":"t","steps":[{"do":"GET kv/\u0024{name}"}]}', 'step 1: nothing was saved as "name"'],
    ['{"title":"t","steps":[{"do":"POST a","body":1,"raw":"1"}]}', 'step 1: "raw" and "body" exclude'],
    ['{"title":"t","steps":[{"do":"GET a","after":"soon"}]}', 'step 1: "after" must be a time'],
  ] as const;
  it.each(mistakes)('locates the mistake in the scenario file text `%s`', (text, message) => {
    expect(() => parseScenario('a', text)).toThrow(message);
  });
});
