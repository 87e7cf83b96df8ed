import { afterAll, beforeAll, it } from 'vitest';
import { playHistories } from '../../model/cluster/play.ts';
import { serverSite } from '../../model/cluster/server-site.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { startTransitSeal, type TransitSeal } from '../live/transit-seal.ts';

describeOnServers('short random sequences of cluster procedures', flavor => {
  let kms: TransitSeal;
  beforeAll(async () => {
    kms = await startTransitSeal(flavor);
  });
  afterAll(() => kms?.stop());

  it.concurrent.for([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])(
    'never lose secrets, valid shares or admin access (seed %i)',
    { timeout: 1_800_000, retry: 0 },
    async (seed, { expect }) => {
      const met = await playHistories({
        site: () => serverSite(flavor, kms),
        seed,
        length: 5,
        numRuns: 1,
        endOnFailure: true,
      });
      console.log(`history ${seed}: ${Object.keys(met).join(', ')}`);
      expect(met['complete history']).toBe(1);
    },
  );
});
