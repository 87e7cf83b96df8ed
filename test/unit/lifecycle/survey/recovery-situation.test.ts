import { expect, it } from 'vitest';
import { planRecovery } from '../../../../src/lifecycle/disaster-recovery/plan-recovery.ts';
import { type ClusterSurvey, surveyCluster } from '../../../../src/lifecycle/survey/index.ts';
import type { FakeCluster } from '../../../../src/testing/index.ts';
import { onFake } from './on-fake.ts';

async function after(
  trouble: (cluster: FakeCluster) => void,
): Promise<Record<'earlier' | 'survey', ClusterSurvey>> {
  const { cluster, vault } = onFake();
  const look = (): Promise<ClusterSurvey> => surveyCluster(vault, { depth: 'status', timeoutMs: 60_000 });
  const earlier = await look();
  trouble(cluster);
  cluster.clock.advance('5m');
  return { earlier, survey: await look() };
}

it('a dead node is restarted, and replaced only when it is called lost', async () => {
  const { survey } = await after(cluster => cluster.kill('node3'));
  expect(planRecovery(survey)).toMatchObject({ action: 'restart', on: ['node3'] });
  expect(planRecovery(survey, { lost: ['node3'] })).toMatchObject({ action: 'replace', on: ['node3'] });
  expect(planRecovery(survey, { lost: [survey.nodes[2]?.address ?? ''] }).action).toBe('replace');
});

it('a sealed cluster is unsealed, although nobody can tell its members', async () => {
  const { survey } = await after(cluster => {
    for (const { id } of cluster.nodes) cluster.seal(id);
  });
  expect(planRecovery(survey)).toMatchObject({
    action: 'unseal',
    on: survey.nodes.map(({ address }) => address),
  });
  expect(planRecovery(survey, { sharesAtHand: false }).action).toBe('find-shares');
});

it('peers.json comes from an earlier survey, and is never guessed', async () => {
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

it('an unknown or a running node as lost is refused, and so is the survey of another cluster', async () => {
  const { survey } = await after(() => {});
  expect(() => planRecovery(survey, { lost: ['node9'] })).toThrow('there are node1, node2, node3');
  expect(() => planRecovery(survey, { lost: ['node2'] })).toThrow('node2 is running and unsealed');
  expect(() => planRecovery(survey, { earlier: { ...survey, clusterId: 'other' } })).toThrow(
    'the cluster other',
  );
});
