import { expect, it } from 'vitest';
import { openSession } from '../../../src/index.ts';
import { unsealWith, waitUntil } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { eventLog, leaderOf, pause, startReaders, startSessionServer } from './session-setup.ts';

const timeout = 150_000;

describeOnServers('a session on three nodes', flavor => {
  it('recovers within two seconds when all nodes were sealed for 60 seconds', { timeout }, async () => {
    await using server = await startSessionServer({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(server.cluster);
    const { method } = await server.role('app', { token_ttl: '20s', token_max_ttl: '20s' });
    const log = eventLog();
    const session = await openSession(server.client(), method, { onEvent: log.onEvent });
    const readers = startReaders(session.vault, 10, 50);
    await pause(500);
    for (const node of server.cluster.nodes) await node.kill();
    await Promise.all(server.cluster.nodes.map(node => node.start()));
    await pause(60_000);
    expect(session.health()).toMatchObject({ state: 'expired', ready: false, reason: { code: 'SEALED' } });
    await Promise.all(server.cluster.nodes.map(node => unsealWith(node, server.keys.slice(0, 1))));
    await waitUntil('the servers serve reads', async () => {
      await server.root.kv('secret').read('app', { timeoutMs: 1000 });
      return true;
    });
    // OpenBao's standbys serve reads before there is a leader, but a login needs one.
    await leaderOf(server);
    const availableMs = performance.now();
    await waitUntil('the session reads', () => readers.lastGoodMs > availableMs - 100, { everyMs: 20 });
    expect(performance.now() - availableMs).toBeLessThan(2000);
    await readers.stop();
    expect(session.health().ready).toBe(true);
    expect(log.count('login')).toBeLessThanOrEqual(4);
    await session.close();
  });
});
