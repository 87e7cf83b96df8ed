import { describe, expect, it } from 'vitest';
import { type Transport, TransportTimeout } from '../../../src/http/transport.ts';
import { addNode, bootstrapCluster, joinNode, unsealCluster } from '../../../src/lifecycle/index.ts';
import type { FakeCluster } from '../../../src/testing/index.ts';
import { failure } from '../../support/failure.ts';
import { emptyCluster, unsealedCluster } from '../../support/fake-cluster.ts';

const oneShare = { shares: 1, threshold: 1 };

/** The first share times out, and so does each request in the following `silentMs`. */
function losingShare(fake: Pick<FakeCluster, 'transport' | 'clock'>, silentMs: number): Transport {
  let lostMs: number | undefined;
  return async request => {
    const isLost = lostMs === undefined && request.path.endsWith('/unseal');
    if (isLost) lostMs = fake.clock.now();
    if (isLost || (lostMs !== undefined && fake.clock.now() < lostMs + silentMs))
      throw new TransportTimeout(300);
    return await fake.transport(request);
  };
}

describe('after a timeout of the last share', () => {
  it.each(['joinNode', 'addNode'])('%s resends it to a node that is still sealed', async name => {
    const { fake, vault, shares, nodeOf } = unsealedCluster({ seed: 1 }, oneShare);
    const node = nodeOf(fake.add().id, { transport: losingShare(fake, 0) });
    const options = { timeoutMs: 30_000 };
    if (name === 'addNode') await addNode(vault, node, { shares }, options);
    else await joinNode(node, { member: vault, shares }, options);
    expect(fake.node(node.id).sealed).toBe(false);
  });

  it.each([1000, undefined])(
    'bootstrapCluster does not wait longer than a timeoutMs of %s',
    async timeoutMs => {
      const { fake, allNodes } = emptyCluster({ nodes: 1 });
      const nodes = allNodes({ transport: losingShare(fake, Number.POSITIVE_INFINITY) });
      const plan = { init: { secret_shares: 1, secret_threshold: 1 }, onKeys() {} };
      const startMs = fake.clock.now();
      await failure(bootstrapCluster(nodes, plan, { timeoutMs }));
      expect(fake.clock.now() - startMs).toBeLessThan(30_000);
    },
  );

  it('unsealCluster does not wait its default timeoutMs for a silent node', async () => {
    const { fake, connect, shares } = unsealedCluster({ seed: 1 }, oneShare);
    fake.restart('node3');
    const silent = losingShare(fake, Number.POSITIVE_INFINITY);
    const transport: Transport = request =>
      (request.origin === fake.node('node3').url ? silent : fake.transport)(request);
    const startMs = fake.clock.now();
    expect((await failure(unsealCluster(connect({ transport }), shares))).code).toBe('TIMEOUT');
    expect(fake.clock.now() - startMs).toBeLessThan(30_000);
  });
});
