import { describe, expect, it } from 'vitest';
import { commitOf } from '../../../compat/git-history.ts';
import { buildClient } from './builds.ts';
import { findRegression } from './compare.ts';
import type { Cost } from './costs.ts';
import { type History, historyOf } from './history.ts';
import { play } from './play.ts';
import { tradeOffs } from './trade-offs.ts';

const good = buildClient('0.7.0', commitOf('0.7.0'));
const bad = buildClient('0.8.0', commitOf('0.8.0'));
const histories = Array.from({ length: 1000 }, (_, index) => historyOf(index + 1));

const hasOnly = ({ incidents }: History, type: string) =>
  incidents.length === 1 && incidents[0]?.type === type;

describe('the comparison of 0.8.0 with 0.7.0 finds', () => {
  it.each<[string, Cost, (history: History) => boolean]>([
    [
      'the late retry after a short LDAP outage',
      'tokenMarginMs',
      history => history.tokenTtl === 3600 && hasOnly(history, 'directory outage'),
    ],
    [
      "the handle that keeps an ended job's token",
      'failedCalls',
      ({ login, handle, tokenTtl, reportsRejections }) =>
        login === 'per-job' && handle === 'static' && tokenTtl <= 300 && reportsRejections,
    ],
    [
      'the routine reads that use up a token',
      'tokenUses',
      ({ login, handle, tokenUses }) => login !== 'per-job' && handle === 'static' && tokenUses > 0,
    ],
    [
      'the routine reads that rotate a password',
      'rotations',
      ({ login, handle }) => login === 'reusable' && handle === 'rotate-on-read',
    ],
  ])('%s', async (_, cost, isCandidate) => {
    let report: string | undefined;
    for (const history of histories.filter(isCandidate)) {
      const regression = await findRegression(good, bad, history, tradeOffs);
      report = regression?.costs.includes(cost) ? regression.report : undefined;
      if (report !== undefined) break;
    }
    expect(report).toMatch(/^Seed \d+ got worse.*\n0\.7\.0: .*\n {2}0:00:00.*\n0\.8\.0: .*\n {2}0:00:00/s);
  });
});

it("the comparison of 0.9.0 with 0.8.0 finds the calls that skip the backoff under a gateway's 401", async () => {
  const history: History = {
    ...histories.find(
      ({ login, handle, tokenTtl }) => login === 'reusable' && handle === 'static' && tokenTtl === 60,
    )!,
    gateway: 'shared',
    incidents: [{ type: 'gateway outage', afterMs: 0, lengthMs: 180_000 }],
    handleTtl: 10,
  };
  const regression = await findRegression(bad, buildClient('0.9.0', commitOf('0.9.0')), history);
  expect(regression?.costs).toContain('gatewayDenials');
});

it('a history has the same outcome each time', async () => {
  for (const history of histories.filter(({ tokenTtl }) => tokenTtl === 300).slice(0, 10))
    expect(await play(bad, history)).toEqual(await play(bad, history));
});
