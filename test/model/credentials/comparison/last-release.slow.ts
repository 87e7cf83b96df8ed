import { expect, it } from 'vitest';
import { lastRelease } from '../../../compat/releases.ts';
import { trials } from '../../fake/trials.ts';
import { buildClient, commitOf } from './builds.ts';
import { findRegression } from './compare.ts';
import { historyOf } from './history.ts';
import { tradeOffs } from './trade-offs.ts';

const first = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 1);
const released = buildClient(lastRelease, commitOf(lastRelease));
const current = buildClient('the working tree');

it.each(Array.from({ length: trials(70) }, (_, index) => first + index))(
  `a service does no worse than on ${lastRelease} (seed %i)`,
  async seed => {
    const regression = await findRegression(released, current, historyOf(seed), tradeOffs);
    if (regression !== undefined) expect.fail(regression.report);
  },
);
