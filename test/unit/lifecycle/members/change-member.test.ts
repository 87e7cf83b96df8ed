import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { demoteNode, promoteNode, removeNode } from '../../../../src/lifecycle/members/change-member.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { type ClusterWithSpare, clusterWithSpare } from './cluster-with-spare.ts';

const notShown = "it was accepted, but the cluster's configuration or autopilot does not show it yet";
const autopilotState = { path: '/v1/sys/storage/raft/autopilot/state' };

/** node1 and node2 vote, and node3 does not. */
async function withNonVoter(): Promise<ClusterWithSpare> {
  const cluster = clusterWithSpare();
  await demoteNode(cluster.vault, 'node3');
  return cluster;
}

describe('a membership change whose request fails', () => {
  it.each([
    ['remove-peer', removeNode, 'node2', 'stop the server node2 and wipe'],
    ['demote', demoteNode, 'node2', 'check the raft configuration'],
    ['promote', promoteNode, 'node3', 'check the raft configuration'],
  ])(
    'says that %s may have been applied, and that a rerun is then rejected',
    async (route, change, id, step) => {
      const { fake, vault } = await withNonVoter();
      fake.faults.on({ path: `/v1/sys/storage/raft/${route}` }).reset('after-commit');
      const { code, message } = await failure(change(vault, id));
      expect(code).toBe('NETWORK');
      expect(message).toContain('may have been applied, and then a rerun rejects this id');
      expect(message).toContain(step);
      // Autopilot applies a promotion or a demotion a few seconds later.
      fake.clock.advance(30_000);
      expect((await failure(change(vault, id))).code).toBe('INVALID_INPUT');
    },
  );

  it.each([400, 403])('does not say so if the leader rejects it with %d', async status => {
    const { fake, vault } = clusterWithSpare();
    fake.faults.on({ path: '/v1/sys/storage/raft/remove-peer' }).respond(status, { errors: ['rejected'] });
    expect((await failure(removeNode(vault, 'node3'))).message).not.toContain('may have been applied');
  });
});

describe('the wait after a membership change', () => {
  it.each([
    ['remove-peer', removeNode, 'node2'],
    ['demote', demoteNode, 'node2'],
    ['promote', promoteNode, 'node3'],
  ])('times out if the leader accepts %s but the members do not change', async (route, change, id) => {
    const { fake, vault } = await withNonVoter();
    fake.faults.on({ path: `/v1/sys/storage/raft/${route}` }).respond(204);
    expect((await failure(change(vault, id, { timeoutMs: 500 }))).message).toContain(notShown);
  });

  it.each([
    ['still counts the removed voter', ['node1', 'node2', 'node3']],
    ['counts it in place of another voter', ['node1', 'node3']],
  ])('times out if autopilot %s', async (_, voters) => {
    const { vault, edit } = clusterWithSpare();
    edit('autopilot/state', ({ data }) => Object.assign(data, { voters }));
    expect((await failure(removeNode(vault, 'node3', { timeoutMs: 500 }))).message).toContain(notShown);
  });

  it('ends with the error of a poll that is denied', async () => {
    const { fake, vault } = clusterWithSpare();
    const removal = removeNode(vault, 'node3', {
      onProgress: ({ step }) => step === 'change' && fake.faults.on(autopilotState).respond(403),
    });
    expect((await failure(removal)).code).toBe('PERMISSION_DENIED');
  });

  it('ends with SEALED if all nodes are sealed', async () => {
    const { fake, vault, edit, writes } = clusterWithSpare();
    edit('raft/configuration', () => {
      if (writes().length > 0) for (const id of ['node1', 'node2', 'node3']) fake.seal(id);
    });
    expect((await failure(removeNode(vault, 'node3'))).code).toBe('SEALED');
  });
});

describe('removeNode for the leader', () => {
  it('does not make the leader step down if its removal would then put the quorum at risk', async () => {
    const { vault, edit, writes } = clusterWithSpare();
    edit('autopilot/state', ({ data }) => Object.assign(data.servers.node3 ?? {}, { healthy: false }));
    expect((await failure(removeNode(vault, 'node1', { stepDown: true }))).code).toBe('QUORUM_AT_RISK');
    expect(writes()).toEqual([]);
  });

  it('reports in a dry run that the client needs all node addresses to find the next leader', async () => {
    const { fake, vault } = clusterWithSpare();
    const alone = vault.withNode(fake.node('node1').url);
    const { plan } = await removeNode(alone, 'node1', { stepDown: true, planOnly: true });
    expect(plan.refusals).toEqual([expect.stringContaining('the client must know all nodes')]);
  });
});

it('removeNode rejects an unsafe removal at once if the leader already knows the health of every voter', async () => {
  const { fake, vault, edit } = clusterWithSpare();
  edit('autopilot/state', ({ data }) => Object.assign(data.servers.node3 ?? {}, { healthy: false }));
  const startedMs = fake.clock.now();
  expect((await failure(removeNode(vault, 'node2'))).code).toBe('QUORUM_AT_RISK');
  expect(fake.clock.now() - startedMs).toBeLessThan(1000);
});

it("removeNode waits for a voter's first report to the leader before it counts that voter as dead", async () => {
  const { fake, vault, edit } = clusterWithSpare({ nodes: 5 });
  const reportsMs = fake.clock.now() + 3000;
  edit('autopilot/state', ({ data: { servers } }) => {
    for (const server of Object.values(servers)) server.last_contact = '0s';
    for (const id of fake.clock.now() < reportsMs ? ['node4', 'node5'] : ['node5'])
      Object.assign(servers[id] ?? {}, { healthy: false, last_term: 0 });
  });
  expect((await failure(removeNode(vault, 'node4'))).message).toContain('not healthy (node5) would stay');
});

describe('a voter whose heartbeat still has the previous term', () => {
  function withOldTerm(durationMs: number): ClusterWithSpare {
    const cluster = clusterWithSpare();
    const { clock } = cluster.fake;
    const untilMs = clock.now() + durationMs;
    cluster.edit('autopilot/state', ({ data: { servers } }) => {
      for (const server of Object.values(servers))
        Object.assign(server, { last_contact: '0s', last_term: 27 });
      if (clock.now() < untilMs) Object.assign(servers['node2'] ?? {}, { healthy: false, last_term: 26 });
    });
    return cluster;
  }

  it('does not make removeNode fail if its next heartbeat has the current term', async () => {
    const { vault } = withOldTerm(6000);
    expect((await removeNode(vault, 'node3')).plan.after.voters).toEqual(['node1', 'node2']);
  });

  it('counts as dead if it never reports the current term', async () => {
    const { vault, writes } = withOldTerm(Infinity);
    expect((await failure(removeNode(vault, 'node3'))).message).toContain('not healthy (node2) would stay');
    expect(writes()).toEqual([]);
  });
});

it('removeNode changes nothing if the leader never reports the health of the members', async () => {
  const { vault, edit, writes } = clusterWithSpare();
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  edit('autopilot/state', () => new Promise(() => {}));
  const failed = failure(removeNode(vault, 'node3'));
  await vi.advanceTimersByTimeAsync(21_000);
  expect((await failed).code).toBe('NOT_CONVERGED');
  expect(writes()).toEqual([]);
});

describe('demoteNode and promoteNode', () => {
  it('give no advice to wipe or upgrade a node, also with autopilot disabled', async () => {
    const { fake, vault } = clusterWithSpare();
    fake.faults.on(autopilotState).respond(404, { errors: [] });
    expect(await demoteNode(vault, 'node3')).toMatchObject({ changed: true, nextSteps: [] });
    expect(await promoteNode(vault, 'node3')).toMatchObject({ changed: true, nextSteps: [] });
  });

  it.each([
    ['demote', demoteNode, 'node2'],
    ['promote', promoteNode, 'node3'],
  ])('fail a dry run if the token may not %s', async (route, change, id) => {
    const { fake, vault } = await withNonVoter();
    fake.faults.on({ path: `/v1/sys/storage/raft/${route}` }).respond(403);
    expect((await failure(change(vault, id, { planOnly: true }))).code).toBe('PERMISSION_DENIED');
  });
});

describe('the step-down before a membership change', () => {
  const stepDown = { path: 'sys/step-down' };

  it.each(Object.entries({ removeNode, demoteNode }))(
    'is repeated by %s if the leader is re-elected',
    async (_, change) => {
      const { fake, vault } = clusterWithSpare();
      fake.faults.on(stepDown).respond(204).times(1);
      const { plan } = await change(vault, 'node1', { stepDown: true, timeoutMs: 40_000 });
      expect(plan.after.voters).toEqual(['node2', 'node3']);
      expect(fake.requests.match(stepDown)).toHaveLength(2);
    },
  );

  it.each([
    [204, 'NOT_CONVERGED'],
    [403, 'PERMISSION_DENIED'],
    [500, 'SERVER_ERROR'],
  ])('keeps a leader that responds with %i and stays, and throws %s', async (status, code) => {
    const { fake, vault, writes } = clusterWithSpare();
    fake.faults.on(stepDown).respond(status);
    expect((await failure(removeNode(vault, 'node1', { stepDown: true, timeoutMs: 2000 }))).code).toBe(code);
    expect(writes()).not.toContain('remove-peer');
  });

  it('keeps a leader that is active again right after its successor was seen', async () => {
    const { fake, vault, edit, writes } = clusterWithSpare();
    edit('sys/leader', ({ is_self }, { origin }) => {
      if (is_self && origin !== fake.node('node1').url) fake.elect('node1');
    });
    const error = await failure(removeNode(vault, 'node1', { stepDown: true }));
    expect(error.message).toContain('is active again, so node1 is still a voter');
    expect(writes()).not.toContain('remove-peer');
  });

  it("is not repeated if the leader's address is a load balancer that follows the active node", async () => {
    const { fake, connect } = unsealedCluster();
    const address = 'http://active.example';
    const vault = connect({
      address,
      transport: request =>
        fake.transport(
          request.origin === address
            ? { ...request, origin: (fake.nodes.find(({ active }) => active) ?? fake.node('node1')).url }
            : request,
        ),
    });
    await failure(removeNode(vault, 'node1', { stepDown: true, timeoutMs: 40_000 }));
    expect(fake.requests.match(stepDown)).toHaveLength(1);
  });
});

it('removeNode reports the voters that it has read at the end, if someone else has removed another', async () => {
  const { vault } = clusterWithSpare({ nodes: 5 });
  let other: Promise<void> | undefined;
  const { plan, table } = await removeNode(vault, 'node5', {
    onProgress({ step }) {
      if (step === 'change') other ??= vault.raft.removePeer('node4');
    },
  });
  await other;
  expect(plan.after).toEqual({
    voters: ['node1', 'node2', 'node3'],
    deadVoters: [],
    quorum: 2,
    failuresTolerated: 1,
  });
  expect(table).toMatch(/node5 +node1 node2 node3\n/);
});
