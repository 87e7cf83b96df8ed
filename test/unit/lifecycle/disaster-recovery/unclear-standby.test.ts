import { expect, it } from 'vitest';
import { planRecovery, surveyCluster } from '../../../../src/lifecycle/index.ts';
import { networkError } from '../../http/scripted-transport.ts';
import { failWith, interceptedCluster } from '../../seal/intercepted-cluster.ts';

it('the recovery plan restarts no leader that only the client cannot reach, even if a standby responds with errors', async () => {
  const { fake, vault, intercept } = interceptedCluster({ now: () => Date.UTC(2030, 0, 1) });
  intercept(new RegExp(fake.node('node1').url), () => Promise.reject(networkError('ECONNREFUSED')));
  intercept(new RegExp(fake.node('node3').url), failWith(500));
  const survey = await surveyCluster(vault, { depth: 'status', timeoutMs: 60_000 });
  expect(survey.nodes.map(({ state }) => state)).toContain('unclear');
  expect(planRecovery(survey)).toMatchObject({ action: 'wait', on: ['node1'] });
});
