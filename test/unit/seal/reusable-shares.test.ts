import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { bootstrapCluster } from '../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { withReusableShares } from '../../../src/seal/shares/reusable-shares.ts';
import type { KeyShare, ShareSource } from '../../../src/seal/shares/share-source.ts';
import { createFakeCluster } from '../../support/fakes.ts';

/** Counts the shares that are read from the source, and records whether it was closed. */
function holders(shares: readonly KeyShare[]) {
  const seen = { reads: 0, closed: false };
  async function* source(): AsyncGenerator<KeyShare> {
    try {
      for (const share of shares) {
        seen.reads++;
        yield share;
      }
    } finally {
      seen.closed = true;
    }
  }
  return { seen, source: source() };
}

async function take(shares: ShareSource | undefined, count: number): Promise<KeyShare[]> {
  const taken: KeyShare[] = [];
  for await (const share of shares as AsyncIterable<KeyShare>) {
    taken.push(share);
    if (taken.length === count) break;
  }
  return taken;
}

it('withReusableShares reads each share once for any number of consumers, and then closes the share source', async () => {
  const { seen, source } = holders(['a', 'b', 'c', 'd']);
  await withReusableShares(source, async shares => {
    expect(await Promise.all([take(shares, 2), take(shares, 3)])).toEqual([
      ['a', 'b'],
      ['a', 'b', 'c'],
    ]);
    expect(await withReusableShares(shares, again => take(again, 1))).toEqual(['a']);
    expect(seen).toEqual({ reads: 3, closed: false });
  });
  expect(seen).toEqual({ reads: 3, closed: true });
});

it('bootstrapCluster reads each share only once to unseal all three nodes after a power outage', async () => {
  const cluster = createFakeCluster({ nodes: 3 });
  const { keys, rootToken } = cluster.initAndUnseal();
  for (const { id } of cluster.nodes) cluster.restart(id);
  const hurry = setInterval(() => cluster.clock.advance(500), 5);
  const nodes = cluster.nodes.map(({ id, url }) => ({
    id,
    vault: new VaultClient({ address: url, transport: cluster.transport }),
  }));
  const { seen, source } = holders(keys);
  const plan = { init: { secret_shares: 1, secret_threshold: 1 }, onKeys: () => {}, revokeRootToken: false };
  const report = await bootstrapCluster(nodes, plan, { shares: source, token: rootToken });
  clearInterval(hurry);
  expect(report.nodes).toHaveLength(3);
  const { t } = (await nodes[0]?.vault.sys.sealStatus()) ?? {};
  expect(seen).toEqual({ reads: t, closed: true });
});

it('withReusableShares yields the same shares again after its share source has ended', async () => {
  const { seen, source } = holders(['a', 'b']);
  const taken = await withReusableShares(source, async shares => [
    ...(await take(shares, 3)),
    ...(await take(shares, 3)),
  ]);
  expect([taken.join(''), seen.reads]).toEqual(['abab', 2]);
});
