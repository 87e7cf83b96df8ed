import { describe, expect, it } from 'vitest';
import { runCluster } from './cluster-run.ts';
import { trials } from './trials.ts';

const runs = trials(300);
const inOne = 50;

describe('a fake cluster under random events', () => {
  it.each(Array.from({ length: Math.ceil(runs / inOne) }, (_, part) => [part * inOne + 1]))(
    'never has two active nodes, and recovers with the same data on every node (seeds from %i)',
    async first => {
      const until = Math.min(first + inOne, runs + 1);
      for (let seed = first; seed < until; seed++) expect((await runCluster(seed)).broken).toBeUndefined();
    },
    120_000,
  );

  it('produces the same transcript for the same seed, byte for byte', async () => {
    for (const seed of [1, 2, 3, 4, 5]) {
      const first = await runCluster(seed, { keepLines: true });
      const again = await runCluster(seed, { keepLines: true });
      expect(again.lines).toEqual(first.lines);
      expect(again.digest).toBe(first.digest);
    }
  });

  it('produces a different transcript for another seed', async () => {
    expect((await runCluster(1)).digest).not.toBe((await runCluster(2)).digest);
  });
});
