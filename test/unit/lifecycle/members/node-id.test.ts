import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { ClusterNode } from '../../../../src/cluster/cluster-node.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { addNode } from '../../../../src/lifecycle/members/add-node.ts';
import { joinNode } from '../../../../src/lifecycle/members/join-node.ts';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { createFakeCluster } from '../../../support/fakes.ts';
import { movingClock } from '../../../support/moving-clock.ts';
import { AbortProbe } from '../../seal/abort-probe.ts';

/** Three members and an empty fourth server. `intercept` stands between every client and the fake. */
function withNewcomer(flavor: FakeFlavor, intercept = (next: Transport): Transport => next) {
  const { fake, token, shares, nodeOf } = unsealedCluster({ flavor });
  const transport = intercept(fake.transport);
  const { vault } = nodeOf('node1', { transport, token });
  const newcomer = nodeOf(fake.add().id, { transport }).vault;
  return { fake, vault, newcomer, shares };
}

const requestChallenge = (vault: VaultClient, server_id: string): Promise<unknown> =>
  vault.send({ route: 'POST /sys/storage/raft/bootstrap/challenge', body: { server_id } });

describe.each(['openbao-2.7', 'vault-2.0'] as const)('the node_id of a joining node on %s', flavor => {
  it('is reported within seconds if it differs from the ID that was passed', async () => {
    const { fake, vault, newcomer, shares } = withNewcomer(flavor);
    const startedMs = fake.clock.now();
    const error = await failure(addNode(vault, { id: 'node5', vault: newcomer }, { shares }));
    expect(error).toMatchObject({ code: 'NOT_CONVERGED' });
    expect(error.message).toMatch(/does not list node5.*has gained node4/);
    expect(fake.clock.now() - startedMs).toBeLessThan(15_000);
  });

  it.each(['node1', 'node2'])('is rejected if it belongs to the running member %s', async id => {
    const { vault, newcomer, shares } = withNewcomer(flavor);
    const error = await failure(joinNode({ id, vault: newcomer }, { member: vault, shares }));
    expect(error.message).toContain(`${id} is a running member`);
    expect((await newcomer.sys.sealStatus()).initialized).toBe(false);
  });

  it("is accepted although another server has a pending join challenge under a member's ID", async () => {
    const { vault, newcomer, shares } = withNewcomer(flavor);
    await requestChallenge(vault, 'node2');
    const joined = await joinNode({ id: 'node4', vault: newcomer }, { member: vault, shares });
    expect(joined.node_id).toBe('node4');
  });

  it('is not checked before the join, which still succeeds, if a gateway blocks raft/bootstrap/answer', async () => {
    let blocked = 0;
    const { vault, newcomer, shares } = withNewcomer(flavor, next => async request => {
      if (!request.path.endsWith('bootstrap/answer')) return await next(request);
      blocked++;
      return {
        status: 403,
        header: () => undefined,
        text: async () => '',
        stream: () => new ReadableStream(),
      };
    });
    const joined = await joinNode({ id: 'node4', vault: newcomer }, { member: vault, shares });
    // One request is for the check of the node_id, and two for that of the shares.
    expect([joined.node_id, blocked]).toEqual(['node4', 3]);
  });
});

it("addNode sends no key share to a Vault server that requests a join under a member's ID", async () => {
  const paths: string[] = [];
  const { vault, newcomer, shares } = withNewcomer('vault-2.0', next => async request => {
    paths.push(request.path);
    // The fake's nodes cannot share an ID, so this requests the challenge as such a node would.
    if (request.path.endsWith('raft/join')) await requestChallenge(vault, 'node2');
    return await next(request);
  });
  const error = await failure(addNode(vault, { id: 'node4', vault: newcomer }, { shares }));
  expect(error).toMatchObject({ code: 'INVALID_INPUT' });
  expect(error.message).toContain('with the node_id of the member node2');
  expect(paths).not.toContain('/v1/sys/unseal');
});

it("bootstrapCluster fails if the first node's ID differs from the ID that was passed", async () => {
  const fake = createFakeCluster({ nodes: 2 });
  const [first, second] = fake.nodes.map(({ url }, index) => ({
    id: index === 0 ? 'first' : 'node2',
    vault: new VaultClient({ address: url, transport: fake.transport, clock: movingClock(fake) }),
  })) as [ClusterNode, ClusterNode];
  const plan = { init: { secret_shares: 1, secret_threshold: 1 }, onKeys: () => {} };
  const error = await failure(bootstrapCluster([first, second], plan));
  expect(error.message).toMatch(/the member first: the cluster of .* lists node1/);
});

it.each([
  ['the check whether a running member has the same ID', 'node2', /ha-status seal-status$/],
  ["the check of the node's ID against the leader's join challenges", 'node4', /answer$/],
])('an abort of joinNode cancels the pending request during %s', async (_, id, at) => {
  const probe = new AbortProbe(at);
  const { vault, newcomer, shares } = withNewcomer('vault-2.0', next => probe.wrap(next));
  await failure(joinNode({ id, vault: newcomer }, { member: vault, shares }, { signal: probe.signal }));
  expect([probe.hasAbortedRequest, probe.withoutSignal]).toEqual([true, []]);
});
