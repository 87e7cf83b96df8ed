import { it } from 'vitest';
import { compareHistory, previousVersion } from '../../model/cluster/compare-history.ts';
import { nightlySeeds } from '../../model/cluster/history.ts';
import { describeOnServer, describeOnServers } from '../../servers/vitest/index.ts';

/** A history that begins on the previous version of a product is upgraded, and rolled back. */
describeOnServers('random sequences of 15 cluster procedures', ({ id }) => {
  const beginnings = [
    [previousVersion[id], nightlySeeds.previous],
    [id, nightlySeeds.newest],
  ] as const;
  for (const [from, seeds] of beginnings) {
    if (from === undefined) continue;
    describeOnServer(from, 'with clusters that start', first => {
      it.concurrent.for(seeds)(
        "never lose secrets, valid shares or admin access, and match the fake's outcomes (seed %i)",
        { timeout: 1_800_000, retry: 0 },
        async seed => {
          const outcomes = await compareHistory(first, { seed, length: 15 });
          console.log(`seed ${seed}: ${outcomes.flatMap(({ met }) => met).join(', ')}`);
        },
      );
    });
  }
});
