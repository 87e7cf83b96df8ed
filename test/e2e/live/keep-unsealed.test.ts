import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { findLeader, keepUnsealed } from '../../../src/lifecycle/index.ts';
import { initAndUnseal, startCluster, waitUntil } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';

describeOnServers('keepUnsealed', flavor => {
  it('unseals a node that restarts between two polls', { timeout: 120_000 }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id });
    showLogsIfThisTestFails(cluster);
    const { keys } = await initAndUnseal(cluster);
    const events: string[] = [];
    let polls = 0;
    const watched = new VaultClient({ address: cluster.first.address, onEvent: () => polls++ });
    await using _keeper = keepUnsealed(watched, {
      shares: keys,
      hold: () => false,
      intervalMs: 3000,
      onEvent: ({ type }) => events.push(type),
    });

    await waitUntil('the first poll', () => polls > 0);
    await cluster.first.restart();
    await waitUntil('an event', () => events.length > 0);
    expect(events).toEqual(['opened']);
  });

  it('unseals a leader after SIGTERM, unless an operator had sealed it', { timeout: 180_000 }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id });
    showLogsIfThisTestFails(cluster);
    const { keys, rootToken: token } = await initAndUnseal(cluster);
    const node = cluster.first;
    const vault = new VaultClient({ address: node.address, token });
    const events: string[] = [];
    const polls: string[] = [];
    const watched = new VaultClient({ address: node.address, onEvent: ({ type }) => polls.push(type) });
    const untilPolled = async (outcome: 'response' | 'failure'): Promise<void> => {
      polls.length = 0;
      await waitUntil('three polls', async () => polls.filter(type => type === outcome).length > 2);
    };
    const restart = async (): Promise<void> => {
      await node.stop();
      await untilPolled('failure');
      await node.start();
    };
    const nextEvents = async (): Promise<string[]> => {
      await waitUntil('an event', async () => events.length > 0);
      await untilPolled('response');
      return events.splice(0);
    };
    // Vault reports "sealed" for as little as 100 ms before it exits.
    await using _keeper = keepUnsealed(watched, {
      shares: keys,
      hold: () => false,
      intervalMs: 20,
      onEvent: ({ type }) => events.push(type),
    });

    await untilPolled('response');
    for (let round = 0; round < 3; round++) {
      await restart();
      expect(await nextEvents()).toEqual(['opened']);
      await findLeader(vault, { timeoutMs: 60_000 });
    }
    await vault.sys.seal();
    expect(await nextEvents()).toEqual(['held']);
    await restart();
    await untilPolled('response');
    expect([events, (await vault.sys.sealStatus()).sealed]).toEqual([[], true]);
  });
});
