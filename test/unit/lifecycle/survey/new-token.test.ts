import { expect, it } from 'vitest';
import { surveyCluster } from '../../../../src/lifecycle/index.ts';
import { failWith, interceptedCluster } from '../../seal/intercepted-cluster.ts';

it.each([
  ['reads the settings of a standby once it has replicated the token', 2, 0],
  ['records a gap for a standby that never replicates the token', Infinity, 1],
])('surveyCluster %s', async (_, rejections, gaps) => {
  const { vault, intercept } = interceptedCluster();
  const lagging = failWith(400, 'cannot forward local-only request');
  intercept(/:8210\/.*state\/sanitized$/, lagging, count => count <= rejections);
  const { unseen } = await surveyCluster(vault);
  expect(unseen.filter(({ path }) => path === 'sys/config/state/sanitized')).toHaveLength(gaps);
});
