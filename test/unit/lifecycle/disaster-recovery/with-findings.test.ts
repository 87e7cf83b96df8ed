import { describe, expect, it } from 'vitest';
import {
  auditCluster,
  type ClusterSurvey,
  planRecovery,
  type SurveyedNode,
  surveyCluster,
} from '../../../../src/lifecycle/index.ts';
import type { AutopilotServer } from '../../../../src/raft/routes.ts';
import { type UnsealedCluster, unsealedCluster } from '../../../support/fake-cluster.ts';

const quiet = { action: 'nothing', steps: [] };
const timedOut = { unseen: { code: 'TIMEOUT', reason: 'no response' } } as const;

async function surveyAfter(
  trouble: (cluster: UnsealedCluster) => unknown = () => {},
  options: { readonly nodes?: number } = {},
): Promise<ClusterSurvey> {
  const cluster = unsealedCluster({ flavor: 'vault-2.0', ...options });
  await trouble(cluster);
  return await surveyCluster(cluster.vault, { depth: 'status', timeoutMs: 60_000 });
}

function withNode(survey: ClusterSurvey, index: number, change: Partial<SurveyedNode>): ClusterSurvey {
  return { ...survey, nodes: survey.nodes.map((node, at) => (at === index ? { ...node, ...change } : node)) };
}

function resultOf(survey: ClusterSurvey, check: string): string | undefined {
  return auditCluster(survey).find(({ id }) => id === check)?.result;
}

async function failAudit({ vault, fake }: UnsealedCluster): Promise<void> {
  await vault.write('sys/audit/file', { type: 'file', options: { file_path: '/logs/audit' } });
  fake.faults.auditFailure('file');
}

describe('if the leader serves no requests, the recovery plan', () => {
  const repair = expect.stringContaining('audit device');

  it('waits for the repair of the audit device', async () => {
    expect(planRecovery(await surveyAfter(failAudit))).toMatchObject({
      action: 'wait',
      reason: expect.stringContaining('audited requests fail'),
      steps: [repair],
    });
  });

  it('puts that repair before the start of a standby', async () => {
    const survey = await surveyAfter(cluster => failAudit(cluster).then(() => cluster.fake.kill('node3')));
    expect(planRecovery(survey)).toMatchObject({
      action: 'wait',
      steps: [repair, expect.stringMatching(/^start/), expect.stringMatching(/^unseal/)],
    });
  });

  it('first regains a lost quorum', async () => {
    let survey = await surveyAfter(failAudit);
    for (const index of [1, 2]) survey = withNode(survey, index, { state: 'sealed' });
    const { action, steps } = planRecovery(survey);
    expect([action, steps.length, steps.at(-1)]).toEqual(['unseal', 3, repair]);
  });
});

describe('the recovery plan has no step', () => {
  it.each([1, 2, 5])('for %d healthy voters, whatever the hardening checks find', async nodes => {
    const survey = await surveyAfter(undefined, { nodes });
    expect(resultOf(survey, 'AUD-1')).toBe('fail');
    expect(planRecovery(survey)).toMatchObject(quiet);
  });

  it.each<[string, Partial<SurveyedNode>, string]>([
    ['mixed versions', { version: '2.0.9' }, 'RFT-6'],
    ['a standby that has not reached the new leader yet', { cutOff: true }, 'NODE-1'],
    ['a standby that still names the former leader', { follows: 'http://former:8200' }, 'RFT-7'],
    ['a deposed leader that still claims to be active', { state: 'active' }, 'RFT-7'],
  ])('for %s', async (_, change, check) => {
    const survey = withNode(await surveyAfter(), 2, change);
    expect(resultOf(survey, check)).toBe('fail');
    expect(planRecovery(survey)).toMatchObject(quiet);
  });

  it('if one request timed out, and the others succeeded, were denied or do not apply', async () => {
    const healthy = await surveyAfter();
    const unmatched = healthy.nodes.map(node => ({ ...node, id: undefined }));
    const survey = { ...healthy, auditDevices: timedOut };
    const denied = { unseen: { code: 'PERMISSION_DENIED', reason: 'denied' } } as const;
    for (const others of [
      {},
      { nodes: unmatched, members: denied, autopilot: denied, haNodes: denied },
      { nodes: unmatched, members: { value: null }, autopilot: { value: null } },
    ]) {
      expect(resultOf({ ...survey, ...others }, 'AUD-8')).toBe('unknown');
      expect(planRecovery({ ...survey, ...others })).toMatchObject(quiet);
    }
  });
});

describe('if node3 is unhealthy, but the leader hears from it', () => {
  async function surveyWith(change: Partial<AutopilotServer>, lagEntries?: number): Promise<ClusterSurvey> {
    const survey = await surveyAfter();
    const state = survey.autopilot.value;
    Object.assign(state?.servers['node1'] ?? {}, { last_index: 5000 });
    Object.assign(state?.servers['node3'] ?? {}, { healthy: false, last_index: 2000, ...change });
    if (change.status === 'non-voter') Object.assign(state ?? {}, { voters: ['node1', 'node2'] });
    return withNode(survey, 2, { lagEntries });
  }

  it.each<[string, Partial<AutopilotServer>, number | undefined]>([
    ['a voter reports', {}, 3000],
    ['only autopilot reports', {}, undefined],
    ['a non-voter reports', { status: 'non-voter', node_type: 'non-voter' }, 3000],
  ])('the recovery plan names the lag that %s', async (_, change, lagEntries) => {
    expect(planRecovery(await surveyWith(change, lagEntries))).toMatchObject({
      action: 'nothing',
      reason: expect.stringContaining('node3'),
      steps: [expect.stringContaining('node3 is 3000 entries behind')],
    });
  });

  it.each<[string, Partial<AutopilotServer>, number | undefined]>([
    ['has not reported its index since an election', { last_index: 0 }, undefined],
    ['is nearly level', { last_index: 4990 }, undefined],
    ['is joining', { status: 'non-voter' }, 3000],
  ])('the recovery plan has no step if it %s', async (_, change, lagEntries) => {
    expect(planRecovery(await surveyWith(change, lagEntries))).toMatchObject(quiet);
  });
});

it('the recovery plan names a second leader that is no member', async () => {
  const survey = await surveyAfter();
  const other = { ...survey.nodes[0], id: undefined, address: 'http://given-up:8200' } as SurveyedNode;
  expect(planRecovery({ ...survey, nodes: [...survey.nodes, other] }).steps).toEqual([
    expect.stringContaining(other.address),
  ]);
});

it('the recovery plan says nothing more about a node that is down or lost than its action does', async () => {
  const survey = await surveyAfter(({ fake }) => {
    fake.kill('node3');
    fake.clock.advance('1m');
  });
  expect(planRecovery(survey).steps).toHaveLength(2);
  expect(planRecovery(survey, { lost: ['node3'] }).steps).toEqual([expect.stringMatching(/^replace node3/)]);
});

it.each([
  ['names an empty node that may be the missing member', 'node3', true],
  ['does not take a spare for a member that is down', 'node4', false],
])('the recovery plan %s', async (_, id, isNamed) => {
  const { fake, vault } = unsealedCluster();
  fake.kill('node3');
  if (id === 'node4') fake.add();
  else {
    fake.wipe(id);
    fake.restart(id);
  }
  fake.clock.advance('1m');
  const all = vault.withNodes(fake.nodes.map(({ url }) => url));
  const { reason, steps } = planRecovery(await surveyCluster(all, { depth: 'status', timeoutMs: 60_000 }));
  expect([reason, steps[0]].map(text => text?.includes(fake.node(id).url))).toEqual([isNamed, isNamed]);
});

describe('if OpenBao responds with the error of a seal migration in place of its health and status', () => {
  const reason = 'sys/seal-status: 500 barrier seal type of "shamir" does not match loaded type of "transit"';
  const failing = {
    state: 'unclear',
    problem: 'sys/health: 500 no reason given',
    seal: { unseen: { code: 'SERVER_ERROR', reason } },
  } as const;

  it('the recovery plan advises no restart of the standbys, and names the migration', async () => {
    const survey = withNode(withNode(await surveyAfter(), 1, failing), 2, failing);
    const step = expect.stringContaining('migrateSeal');
    expect(resultOf(survey, 'SEAL-4')).toBe('fail');
    expect(planRecovery(survey)).toMatchObject({ action: 'wait', steps: [step, step] });
  });

  it("the audit sees no migration if every node does, as after the restore of another seal's snapshot", async () => {
    const survey = await surveyAfter();
    const nodes = survey.nodes.map(node => ({ ...node, ...failing }));
    expect(resultOf({ ...survey, nodes }, 'SEAL-4')).toBe('unknown');
  });
});
