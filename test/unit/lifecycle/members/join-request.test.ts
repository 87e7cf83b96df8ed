import { describe, expect, it } from 'vitest';
import { fetchTransport } from '../../../../src/http/fetch-transport.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { type JoinPlan, joinNode } from '../../../../src/lifecycle/members/join-node.ts';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { AbortProbe } from '../../seal/abort-probe.ts';

/** The fake has no TLS, so for `failingMs` the transport responds as a node that does not trust the leader. */
function withFailingJoin(failingMs: number, flavor: FakeFlavor = 'openbao-2.7', copiedId?: string) {
  const { fake, shares, connect, nodeOf } = unsealedCluster({ flavor, nodes: 1 });
  const leader = fake.node('node1').url;
  const startedMs = fake.clock.now();
  const elapsedMs = (): number => fake.clock.now() - startedMs;
  const errors = ['failed to join raft cluster: failed to get raft challenge'];
  let discardedMs = 0;
  const transport: Transport = request => {
    // Vault's `retry_join` fetches a new challenge every 2 s, which a wrong answer discards.
    if (
      request.path.endsWith('bootstrap/answer') &&
      JSON.parse(String(request.body)).server_id === copiedId
    ) {
      const isPending = Math.floor(elapsedMs() / 2000) > Math.floor(discardedMs / 2000);
      discardedMs = elapsedMs();
      const message = isPending ? 'invalid answer given' : 'no expected answer for the server id provided';
      return fetchTransport(async () => Response.json({ errors: [message] }, { status: 400 }))(request);
    }
    if (!request.path.endsWith('raft/join')) return fake.transport(request);
    if (elapsedMs() < failingMs)
      return fetchTransport(async () => Response.json({ errors }, { status: 500 }))(request);
    return fake.transport({ ...request, body: JSON.stringify({ leader_api_addr: leader }) });
  };
  const probe = new AbortProbe();
  const options = { transport: probe.wrap(transport) };
  const member = connect(options);
  const node = nodeOf(fake.add().id, options);
  return {
    fake,
    elapsedMs,
    probe,
    join: (plan: Partial<JoinPlan> = {}) =>
      joinNode(node, { member, shares, ...plan }, { signal: probe.signal }),
    retryJoin: () => nodeOf(node.id).vault.raft.join({ leader_api_addr: leader }),
  };
}

const overTls = { leaderApiAddress: 'https://127.0.0.1:8200' };
const overHttp = { leaderApiAddress: 'http://127.0.0.1:8200' };

describe('joinNode, when its join request fails,', () => {
  it.each(['openbao-2.7', 'vault-2.0'] as const)(
    'unseals a node of %s whose retry_join has already fetched a join challenge',
    async flavor => {
      const { join, retryJoin } = withFailingJoin(Number.POSITIVE_INFINITY, flavor);
      await retryJoin();
      expect(await join()).toMatchObject({ node_id: 'node2' });
    },
  );

  it('passes its abort signal to every request', async () => {
    const { join, retryJoin, probe } = withFailingJoin(Number.POSITIVE_INFINITY);
    await retryJoin();
    await join();
    expect(probe.withoutSignal).toEqual([]);
  });

  it('rejects a Vault node whose retry_join uses the node_id of a member', async () => {
    const { join, retryJoin } = withFailingJoin(Number.POSITIVE_INFINITY, 'vault-2.0', 'node1');
    await retryJoin();
    expect((await failure(join())).message).toContain('asks to join with the node_id of the member node1');
  });

  it('does not unseal a node whose retry_join would make it a voter although nonVoter is set', async () => {
    const { join, retryJoin } = withFailingJoin(Number.POSITIVE_INFINITY);
    await retryJoin();
    expect((await failure(join({ nonVoter: true }))).code).toBe('NOT_CONVERGED');
  });

  it('points to leader_ca_cert if TLS is used without a CA', async () => {
    const { join } = withFailingJoin(Number.POSITIVE_INFINITY);
    const error = await failure(join(overTls));
    expect(error).toMatchObject({
      code: 'NOT_CONVERGED',
      message: expect.stringContaining('leader_ca_cert'),
      cause: { code: 'SERVER_ERROR' },
    });
  });

  it("fails within seconds and names both seal types if the node's seal differs from the cluster's", async () => {
    const { fake, join, elapsedMs } = withFailingJoin(0);
    fake.restart('node2', { seal: { type: 'transit', key: 'unseal' } });
    const error = await failure(join(overHttp));
    expect(error).toMatchObject({ code: 'NOT_CONVERGED', message: expect.stringMatching(/transit.*shamir/) });
    expect(elapsedMs()).toBeLessThan(12_000);
  });

  it.each([
    ['25 s with TLS but no CA certificate', 25_000, overTls],
    [
      'a minute with a CA certificate',
      60_000,
      { ...overTls, tls: { leader_ca_cert: '-----BEGIN CERTIFICATE-----' } },
    ],
    ['a minute without TLS', 60_000, overHttp],
  ])('still joins the node after a network outage of %s', async (_, failingMs, plan) => {
    expect(await withFailingJoin(failingMs).join(plan)).toMatchObject({ node_id: 'node2' });
  });
});
