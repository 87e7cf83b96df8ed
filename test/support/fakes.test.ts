import { expect, it } from 'vitest';
import { unsealedCluster } from './fake-cluster.ts';
import { baseSeed } from './fake-seeds.ts';
import { createFakeVault } from './fakes.ts';

it.each([1, 2])('the fakes of a test have their own seeds, whichever test ran before (%i)', () => {
  const tokens = [createFakeVault(), createFakeVault()].map(({ keys }) => keys.root);
  expect(tokens).toEqual([1, 2].map(n => createFakeVault({ seed: `${baseSeed} test ${n}` }).keys.root));
  expect(tokens[0]).not.toBe(tokens[1]);
});

it('two clusters of the shared helper have the same time and jitter', () => {
  const [one, other] = [unsealedCluster(), unsealedCluster()];
  expect(one.fake.clock.now()).toBeLessThan(Date.UTC(2026, 0, 2));
  expect(one.vault.random()).toBe(other.vault.random());
});
