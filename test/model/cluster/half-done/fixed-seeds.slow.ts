import { expect, it } from 'vitest';
import { commitOf } from '../../../compat/git-history.ts';
import { allowWarnings } from '../../../support/process-warnings.ts';
import { bundle } from '../../credentials/comparison/builds.ts';
import { fakeSite } from '../fake-site.ts';
import { type Product, today } from '../product.ts';
import { historyOf, interruptible, nightlySeeds, playHalfDone } from './play.ts';

const play = async (seed: number, product?: Product, siteSeed = seed) =>
  await playHalfDone(await fakeSite(siteSeed), await historyOf(seed), product);

it('the reported shares and data hold after each kind of half-done operation', async () => {
  const met: string[] = [];
  for (const seed of nightlySeeds) met.push(...(await play(seed)).met);
  expect(met).toEqual(
    expect.arrayContaining([
      ...interruptible.map(name => `finish: ${name}`),
      'migration to shamir',
      'migration to transit',
      'rollback of a migration',
    ]),
  );
});

// That release has no backup before a rekey or a migration.
allowWarnings(/"backup" has no effect/);

/** The last release whose procedures trusted the key of a migrating node. */
const trusting = bundle<Product>(`export * from './src/lifecycle/index.ts';`, commitOf('0.11.0'));

it.each([
  ['a migration after a missed rekey and an unseal with the previous shares', 'migrateSeal', 1, 3],
  ['a migration after a missed rekey, with both sets of shares', 'migrateSeal', 124, 124],
  ['a rekey during a migration', 'rekeyCluster', 440, 440],
  ['a migration during a rekey', 'rekeyCluster', 644, 4],
  ['a migration before a rekey is resumed', 'rekeyCluster', 3782, 3782],
  ['a restore during a migration', 'restoreSnapshot', 3548, 3548],
] as const)('the shares outlast %s, but not with %s of 0.11.0 (seed %i)', async (_, name, seed, siteSeed) => {
  await play(seed, today, siteSeed);
  await expect(play(seed, { ...today, [name]: trusting[name] }, siteSeed)).rejects.toThrow(
    /^seed \d+: invariant 1:/,
  );
});
