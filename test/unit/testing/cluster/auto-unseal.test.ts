import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { joinNode, rekeyCluster, unsealNode } from '../../../../src/lifecycle/index.ts';
import { createFakeCluster } from '../../../support/fakes.ts';
import { movingClock } from '../../../support/moving-clock.ts';
import { memoryStore } from '../../seal/memory-store.ts';

const transit = { type: 'transit' };

describe.each(['openbao-2.7', 'vault-1.21'] as const)('auto-unseal in a fake of %s', flavor => {
  it('does not restart a node whose seal stanza was removed, and leaves one with a wrong KMS key sealed', () => {
    const cluster = createFakeCluster({ flavor, seal: transit });
    cluster.initAndUnseal();
    cluster.restart('node1');
    cluster.restart('node2', { seal: { ...transit, key: 'other' } });
    cluster.restart('node3', {});
    expect(cluster.nodes).toMatchObject([{ sealed: false }, { alive: true, sealed: true }, { alive: false }]);
  });

  it('rejects a seal without a type', () => {
    expect(() => createFakeCluster({ flavor, seal: {} as never })).toThrow('seal');
    expect(() => createFakeCluster({ flavor }).restart('node1', transit as never)).toThrow('type');
  });

  it('leaves new nodes unable to join after a recovery rekey and a migration back to Shamir, until the next rekey', async () => {
    const cluster = createFakeCluster({ flavor, nodes: 1 });
    const { keys, rootToken: token } = cluster.initAndUnseal();
    const connect = (address: string) =>
      new VaultClient({ address, token, transport: cluster.transport, clock: movingClock(cluster) });
    const vault = connect(cluster.node('node1').url);
    let shares = keys;
    async function restart(seals: Parameters<typeof cluster.restart>[1], migrate: boolean): Promise<void> {
      cluster.restart('node1', seals);
      await unsealNode(vault, shares, { migrate });
      cluster.elect('node1');
    }
    async function rekey(): Promise<void> {
      const keyStore = memoryStore();
      await rekeyCluster(vault, { backup: false, shares, secret_shares: 5, secret_threshold: 3, keyStore });
      shares = keyStore.keys?.recovery_keys ?? keyStore.keys?.keys ?? [];
    }
    function join(): Promise<unknown> {
      const { id, url } = cluster.add();
      return joinNode({ id, vault: connect(url) }, { member: vault, shares });
    }

    await restart({ seal: transit }, true);
    await rekey();
    await restart({ previousSeal: transit }, true);
    await restart({}, false);
    await expect(join()).rejects.toMatchObject({ code: 'SHARES_REJECTED' });
    await rekey();
    await join();
  });
});
