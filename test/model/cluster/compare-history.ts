import { expect } from 'vitest';
import { fakeFlavorOf, targets } from '../../contract/target-ids.ts';
import { startTransitSeal } from '../../e2e/live/transit-seal.ts';
import type { Flavor, FlavorId } from '../../servers/index.ts';
import { fakeSite } from './fake-site.ts';
import { type History, type Outcome, playHistory } from './history.ts';
import { serverSite } from './server-site.ts';

export const previousVersion: Partial<Record<FlavorId, FlavorId>> = {
  'openbao-2.7.2': 'openbao-2.6.2',
  'vault-2.0.1': 'vault-1.21.4',
};

/** Plays a history on the fake as real servers have to: no check can be undone. */
async function playOnFake({ id }: Flavor, history: History): Promise<readonly Outcome[]> {
  const site = await fakeSite(history.seed, fakeFlavorOf(targets[id]));
  return await playHistory({ ...site, aside: undefined }, history);
}

/** Plays a history on real servers that begin with this version, and expects the fake's outcome of each step. */
export async function compareHistory(first: Flavor, history: History): Promise<readonly Outcome[]> {
  await using kms = await startTransitSeal(first);
  const real = await playHistory(await serverSite(first, kms), history);
  expect(real).toHaveLength(history.length);
  const fake = await playOnFake(first, history);
  const expected = real.map((outcome, at) => {
    const { met, messages, upgradeKeys, followsRestore } = fake[at] ?? outcome;
    // After an unplanned election, a script runs again and reports more. And whether a restore seals the nodes depends
    // on the seconds between a rotation and the backup. The cluster must end up the same in both cases.
    const timingDiffers =
      outcome.met.includes('unsteady cluster') || outcome.upgradeKeys.join() !== upgradeKeys.join();
    // A second restore under the same leader cannot know which keys the nodes hold, so it advises restarting them all.
    // On a busy machine, the restart of a standby can cause an election in between, which removes that doubt.
    const hadElection = followsRestore && !outcome.followsRestore;
    // A new leader deletes its predecessor's record only after a moment, so `followsRestore` itself is not compared.
    return {
      ...outcome,
      followsRestore,
      ...((timingDiffers || hadElection) && { met, messages, upgradeKeys }),
    };
  });
  expect(fake).toEqual(expected);
  return real;
}
