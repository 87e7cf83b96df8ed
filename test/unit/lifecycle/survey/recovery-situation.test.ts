import { expect, it } from 'vitest';
import { planRecovery } from '../../../../src/lifecycle/disaster-recovery/plan-recovery.ts';
import { type ClusterSurvey, surveyCluster } from '../../../../src/lifecycle/survey/index.ts';
import type { FakeCluster } from '../../../../src/testing/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { onFake } from './on-fake.ts';

async function after(
  trouble: (cluster: FakeCluster) => void,
): Promise<Record<'earlier' | 'survey', ClusterSurvey>> {
  const { cluster, vault } = onFake();
  const takeSurvey = (): Promise<ClusterSurvey> =>
    surveyCluster(vault, { depth: 'status', timeoutMs: 60_000 });
  const earlier = await takeSurvey();
  trouble(cluster);
  cluster.clock.advance('5m');
  return { earlier, survey: await takeSurvey() };
}

it('planRecovery advises restarting a dead node, and replacing it only if it is declared lost', async () => {
  const { survey } = await after(cluster => cluster.kill('node3'));
  expect(planRecovery(survey)).toMatchObject({ action: 'restart', on: ['node3'] });
  expect(planRecovery(survey, { lost: ['node3'] })).toMatchObject({ action: 'replace', on: ['node3'] });
  expect(planRecovery(survey, { lost: [survey.nodes[2]?.address ?? ''] }).action).toBe('replace');
});

it('planRecovery advises unsealing a sealed cluster, although its members cannot be listed', async () => {
  const { survey } = await after(cluster => {
    for (const { id } of cluster.nodes) cluster.seal(id);
  });
  expect(planRecovery(survey)).toMatchObject({
    action: 'unseal',
    on: survey.nodes.map(({ address }) => address),
  });
  expect(planRecovery(survey, { sharesAtHand: false }).action).toBe('find-shares');
});

it.each<[string, string[], string[], string[]]>([
  ['unseal', ['node1', 'node2', 'node3'], [], []],
  ['unseal', ['node3'], [], []],
  ['restart', [], ['node2', 'node3'], []],
  ['peers-json', ['node3'], ['node1', 'node2'], ['node1', 'node2']],
])('with auto-unseal, the plan "%s" needs no shares (sealed: %j)', async (action, sealed, killed, lost) => {
  const { fake, connect } = unsealedCluster({ seal: { type: 'transit', key: 'unseal' } });
  const takeSurvey = () => surveyCluster(connect(), { depth: 'status', timeoutMs: 60_000 });
  const earlier = await takeSurvey();
  for (const id of sealed) fake.seal(id);
  for (const id of killed) fake.kill(id);
  fake.clock.advance('5m');
  const plan = planRecovery(await takeSurvey(), { earlier, lost, sharesAtHand: false });
  expect(plan.action).toBe(action);
  expect([plan.reason, ...plan.steps].join()).not.toContain('shares');
});

it('after a loss of quorum, planRecovery builds peers.json from an older survey passed as "earlier", and throws without one', async () => {
  const { survey, earlier } = await after(cluster => {
    cluster.kill('node1');
    cluster.kill('node2');
    cluster.restart('node3');
  });
  const lost = survey.nodes.slice(0, 2).map(({ address }) => address);
  expect(() => planRecovery(survey, { lost })).toThrow('pass a survey from before as "earlier"');
  expect(JSON.parse(planRecovery(survey, { lost, earlier }).peersJson ?? '')).toEqual([
    { id: 'node3', address: earlier.members.value?.[2]?.address, non_voter: false },
  ]);
});

it('planRecovery rejects an unknown or running node in "lost", and a survey of another cluster', async () => {
  const { survey } = await after(() => {});
  expect(() => planRecovery(survey, { lost: ['node9'] })).toThrow('there are node1, node2, node3');
  expect(() => planRecovery(survey, { lost: ['node2'] })).toThrow('node2 is running and unsealed');
  expect(() => planRecovery(survey, { earlier: { ...survey, clusterId: 'other' } })).toThrow(
    'the cluster other',
  );
});
