import { expect, it } from 'vitest';
import type { Transport } from '../../../../src/http/transport.ts';
import { planRecovery, surveyCluster } from '../../../../src/lifecycle/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { networkError } from '../../http/scripted-transport.ts';

/** Surveys three nodes, of which node1 leads. A firewall hides the `blocked` ones from the client only. */
function survey(blocked: readonly string[], killed: readonly string[] = [], sealed: readonly string[] = []) {
  const { fake, connect } = unsealedCluster({ seed: 1, now: () => Date.UTC(2030, 0, 1) });
  for (const id of killed) fake.kill(id);
  for (const id of sealed) fake.restart(id);
  if (killed.length > 0) fake.clock.advance('30s');
  const transport: Transport = request =>
    blocked.some(id => fake.node(id).url === request.origin)
      ? Promise.reject(networkError('ECONNREFUSED'))
      : fake.transport(request);
  return surveyCluster(connect({ transport }), { depth: 'status', timeoutMs: 60_000 });
}

it.each([
  ['the leader', ['node1'], []],
  ['the leader and a standby', ['node1', 'node3'], []],
  ['the leader, while a standby is down', ['node1'], ['node3']],
])(
  'the recovery plan blames the connection if only the client cannot reach %s',
  async (_, blocked, killed) => {
    const { action, on, reason, steps } = planRecovery(await survey(blocked, killed));
    expect([action, on]).toEqual(['wait', ['node1']]);
    expect(reason).toMatch(/^node1 leads/);
    expect(steps).toEqual([
      expect.stringMatching(/^fix the connection .* to node1, .* restart no node/),
      ...[...blocked, ...killed]
        .slice(1)
        .map(id => expect.stringMatching(`^${id} .* start it if it is down$`)),
    ]);
  },
);

it('the recovery plan still unseals a sealed node that the client reaches', async () => {
  expect(planRecovery(await survey(['node1'], [], ['node3'])).action).toBe('unseal');
});

it('the recovery plan writes no peers.json for nodes that are called lost, but lead', async () => {
  const lost = ['node1', 'node3'];
  expect(planRecovery(await survey(lost), { lost })).toMatchObject({ action: 'wait', peersJson: undefined });
});

it.each([[['node1']], [['node1', 'node3']]])(
  'the recovery plan restarts %j if they are down',
  async killed => {
    expect(planRecovery(await survey([], killed)).action).toBe('restart');
  },
);
