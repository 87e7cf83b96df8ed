import { expect, it } from 'vitest';
import { fakeSite } from './fake-site.ts';
import { allSteps, playLives } from './play.ts';

it('two dozen lives of 30 steps keep the four laws', { timeout: 600_000 }, async () => {
  const met = await playLives({ site: fakeSite, numRuns: 24, seed: 1 });
  expect(met['whole life']).toBe(24);
  expect(allSteps.filter(({ name }) => !met[name])).toEqual([]);
});
