// @module-tag heavy

import { it } from 'vitest';
import { fakeSite } from './fake-site.ts';
import { cases, expectOutcome } from './without-advice.ts';

const flavors = { openbao: 'openbao-2.7', vault: 'vault-2.0' } as const;

it.each(cases.map(one => [one.product, one.title, one] as const))(
  'if the operator of a fake %s ignores the nextSteps that the SDK returns, %s',
  async (product, _, one) => await expectOutcome(await fakeSite(1, flavors[product]), one),
);
