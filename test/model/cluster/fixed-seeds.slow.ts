import { expect, it } from 'vitest';
import { allowWarnings } from '../../support/process-warnings.ts';
import { fakeSite } from './fake-site.ts';
import { ciHistory, playHistory } from './history.ts';
import { allSteps, playHistories } from './play.ts';

allowWarnings(/does not say which cluster/);

it('a fake cluster stays unsealable, restorable and administrable through 14 random sequences of operations', {
  timeout: 600_000,
}, async () => {
  const met = await playHistories({ site: fakeSite, numRuns: 14, seed: 1 });
  expect(met['complete history']).toBe(14);
  expect(allSteps.filter(({ name }) => !met[name])).toEqual([]);
});

it.each(['openbao-2.6', 'vault-1.21'] as const)(
  'the seeded operation sequence for real servers in CI, replayed on a fake %s, covers an upgrade, rollbacks, a keyring rotation and restores',
  async flavor => {
    const outcomes = await playHistory(
      { ...(await fakeSite(ciHistory.seed, flavor)), aside: undefined },
      ciHistory,
    );
    expect(outcomes.flatMap(({ met }) => met)).toEqual(
      expect.arrayContaining([
        'SIGTERM to a leader',
        'newer version',
        'rollback in place',
        'rollback by restore',
        'rotate',
        'restore backwards',
        'restore forwards',
        'restore seals the nodes',
      ]),
    );
  },
);
