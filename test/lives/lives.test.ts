import { expect, it } from 'vitest';
import { fakeSite } from './fake-site.ts';
import { allSteps, playLives } from './play.ts';
import { today } from './product.ts';

it('two dozen lives of 30 steps keep the four laws', { timeout: 600_000 }, async () => {
  const met = await playLives({ site: fakeSite, numRuns: 24, seed: 1 });
  expect(met['whole life']).toBe(24);
  expect(allSteps.filter(({ name }) => !met[name])).toEqual([]);
});

it.each([
  ['restoreSnapshot', ['rekey', 'restore'], /law 1: void shares open/],
  ['rekeyCluster', ['rekey'], /law 2: the shares of a kept backup were destroyed/],
  ['bootstrapCluster', ['months pass'], /law 3: the administrator cannot log in/],
  ['bootstrapCluster', ['rekey', 'bootstrap again'], /law 4: a bootstrap passes/],
] as const)('a %s that gives no advice breaks a law in lives of %j', async (name, only, broken) => {
  const silent = async (...given: unknown[]) => {
    const forced = name === 'restoreSnapshot' ? [...given.slice(0, 2), { force: true }] : given;
    return { ...(await Reflect.apply(today[name], undefined, forced)), nextSteps: [] };
  };
  const product = { ...today, [name]: silent };
  await expect(playLives({ site: fakeSite, product, only, length: 4, seed: 1, endOnFailure: true })).rejects.toThrow(broken);
});
