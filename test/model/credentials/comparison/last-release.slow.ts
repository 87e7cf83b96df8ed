import { describe, expect, it } from 'vitest';
import { commitOf } from '../../../compat/git-history.ts';
import { lastRelease } from '../../../compat/releases.ts';
import { trials } from '../../fake/trials.ts';
import { buildClient } from './builds.ts';
import { findRegression } from './compare.ts';
import { gatewayHistoryOf, historyOf } from './history.ts';
import { tradeOffs } from './trade-offs.ts';

const first = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 1);
const released = buildClient(lastRelease, commitOf(lastRelease));
const current = buildClient('the working tree');

describe.each([
  ['without a gateway', historyOf, trials(70)],
  ['behind a gateway', gatewayHistoryOf, Math.ceil(trials(70) / 2)],
])('%s', (_, historyOfSeed, length) => {
  it.each(Array.from({ length }, (_, index) => first + index))(
    `a service does no worse than on ${lastRelease} (seed %i)`,
    async seed => {
      const regression = await findRegression(released, current, historyOfSeed(seed), tradeOffs);
      if (regression !== undefined) expect.fail(regression.report);
    },
  );
});
