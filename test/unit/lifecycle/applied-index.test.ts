import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { bootstrapCluster, restoreSnapshot } from '../../../src/lifecycle/index.ts';
import { untilReplicated } from '../../../src/seal/until-replicated.ts';
import { movingClock } from '../../support/moving-clock.ts';
import { oldFake, rewriting } from './upgrade/old-fake.ts';

/** A write that is applied while the leader takes a snapshot leaves its applied index behind, until the next write. */
async function afterSuchWrite() {
  const old = await oldFake();
  const { fake, rootToken: token } = old;
  const transport = rewriting(fake.transport, text =>
    text.includes('"is_self":true')
      ? text.replace(/(?<="raft_applied_index":)\d+/, index => `${Number(index) - 1}`)
      : text,
  );
  const nodes = fake.nodes.map(({ url }) => url);
  const vault = new VaultClient({
    address: fake.node('node1').url,
    nodes,
    token,
    transport,
    clock: movingClock(fake),
  });
  return { ...old, vault };
}

describe('a leader whose applied index is behind its committed index', () => {
  it('does not block bootstrapCluster', async () => {
    const { fake, vault, rootToken: token } = await afterSuchWrite();
    const nodes = fake.nodes.map(({ id, url }) => ({ id, vault: vault.withNode(url) }));
    const init = { secret_shares: 3, secret_threshold: 2 };
    const report = await bootstrapCluster(nodes, { init, onKeys() {} }, { token });
    expect(report.nodes.map(({ state }) => state)).toEqual(['active', 'standby', 'standby']);
  });

  it('is not reported as lagging by untilReplicated, which waits for all nodes to apply a rekey', async () => {
    const { vault } = await afterSuchWrite();
    expect(await untilReplicated(vault)).toEqual({ missed: [], isComplete: true });
  });

  it('does not stop restoreSnapshot from reporting the snapshot as applied on every node', async () => {
    const { fake, vault, keys } = await afterSuchWrite();
    const snapshot = new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer());
    const hurry = setInterval(() => fake.clock.advance(100), 1);
    const report = await restoreSnapshot(vault, snapshot, { shares: keys }).finally(() =>
      clearInterval(hurry),
    );
    expect(report.nodes.map(({ state }) => state)).toEqual(['applied', 'applied', 'applied']);
    expect(report.nextSteps).toEqual([]);
  });
});
