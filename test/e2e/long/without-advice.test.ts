import { it } from 'vitest';
import { previousVersion } from '../../model/cluster/compare-history.ts';
import { serverSite } from '../../model/cluster/server-site.ts';
import { cases, expectOutcome } from '../../model/cluster/without-advice.ts';
import { selectedFlavors } from '../../servers/flavors.ts';
import { describeOnServer } from '../../servers/vitest/index.ts';
import { startTransitSeal } from '../live/transit-seal.ts';

// The cases need the newest version of a product.
for (const id of selectedFlavors().filter(one => one in previousVersion)) {
  describeOnServer(id, 'if an operator ignores the nextSteps of a report', flavor => {
    const ofProduct = cases.filter(({ product }) => product === flavor.product);
    it.concurrent.for(ofProduct.map(one => [one.title, one] as const))(
      '%s',
      { timeout: 900_000 },
      async ([, one]) => {
        await using kms = await startTransitSeal(flavor);
        await expectOutcome(await serverSite(flavor, kms), one);
      },
    );
  });
}
