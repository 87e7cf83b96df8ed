import { describe, expect, test } from 'vitest';
import { removeNode } from '../../../../src/lifecycle/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';

describe.each(['openbao-2.7', 'vault-2.0'] as const)('autopilot of %s', flavor => {
  async function start() {
    const cluster = unsealedCluster({ flavor, seed: 7 });
    const { fake, vault } = cluster;
    fake.clock.freeze();
    await vault.raft.autopilot.configure({ max_trailing_logs: 10 });
    fake.clock.advance('1s');
    return {
      ...cluster,
      async write(count: number) {
        for (let n = 0; n < count; n++) await vault.write('cubbyhole/lag', { n });
      },
      async node2() {
        const { node1, node2 } = (await vault.raft.autopilot.state())?.servers ?? {};
        return { behind: Number(node1?.last_index) - Number(node2?.last_index), healthy: node2?.healthy };
      },
    };
  }

  test.each([Number.POSITIVE_INFINITY, 50, '5s'])(
    'reports a voter with a lag of %s as healthy at max_trailing_logs, and as unhealthy beyond it',
    async lag => {
      const { fake, write, node2 } = await start();
      fake.lag('node2', lag);
      await write(10);
      expect(await node2()).toEqual({ behind: 10, healthy: true });
      await write(1);
      expect(await node2()).toEqual({ behind: 11, healthy: false });
      fake.heal();
      expect(await node2()).toEqual({ behind: 0, healthy: true });
    },
  );

  test('does not report the default lag of a standby', async () => {
    const { write, node2 } = await start();
    await write(11);
    expect(await node2()).toEqual({ behind: 0, healthy: true });
  });

  test('promotes a new node only when it is within max_trailing_logs', async () => {
    const { fake, nodeOf, shares, write } = await start();
    const added = fake.add();
    const { vault } = nodeOf(added.id);
    await vault.raft.join({ leader_api_addr: fake.node('node1').url });
    for (const key of shares.slice(0, 3)) await vault.sys.unseal({ key });
    fake.clock.advance('2s');
    fake.lag(added.id, Number.POSITIVE_INFINITY);
    await write(11);
    fake.clock.advance('32d');
    expect(added.voter).toBe(false);
    fake.heal();
    fake.clock.advance('30s');
    expect(added.voter).toBe(true);
  });

  test.each([1, 50, '2s', '20s'])('lets removeNode succeed while another voter lags by %s', async lag => {
    const { fake, vault } = unsealedCluster({ flavor });
    fake.lag('node2', lag);
    expect(await removeNode(vault, 'node3')).toMatchObject({ changed: true });
  });

  test('stops removeNode while another voter is stuck, until that voter is removed', async () => {
    const { fake, vault } = unsealedCluster({ flavor });
    fake.lag('node2', Number.POSITIVE_INFINITY);
    await expect(removeNode(vault, 'node3')).rejects.toMatchObject({ code: 'QUORUM_AT_RISK' });
    await removeNode(vault, 'node2');
    expect(await removeNode(vault, 'node3')).toMatchObject({ changed: true });
  });
});
