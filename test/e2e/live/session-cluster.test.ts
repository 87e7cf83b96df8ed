import { expect, it } from 'vitest';
import { openSession } from '../../../src/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { eventLog, leaderOf, pause, startReaders, startSessionServer } from './session-setup.ts';

const timeout = 150_000;

describeOnServers('a session on three nodes', flavor => {
  it('keeps its token if the leader is killed, and reads again right after the election', {
    timeout,
  }, async () => {
    await using server = await startSessionServer({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(server.cluster);
    const { method } = await server.role('app', { token_ttl: '10m' });
    const log = eventLog();
    const session = await openSession(server.client(), method, { onEvent: log.onEvent });
    const readers = startReaders(session.vault, 20);
    await pause(500);
    const killed = server.cluster.node(await leaderOf(server));
    await killed.kill();
    const killedMs = performance.now();
    await leaderOf(server);
    const electedMs = performance.now();
    await pause(3000);
    await readers.stop();
    // Vault's standbys forward reads to the dead leader, so failures last until the election ends.
    for (const { atMs } of readers.failures) {
      expect(atMs).toBeGreaterThan(killedMs - 3000);
      expect(atMs).toBeLessThan(electedMs + 2000);
    }
    expect(readers.lastGoodMs).toBeGreaterThan(electedMs + 2000);
    expect(log.all.map(({ type }) => type)).toEqual(['login']);
    expect(session.health().state).toBe('fresh');
    await session.close();
  });

  it('survives a leader that is frozen for 30 s, with a token TTL of 20 s', { timeout }, async () => {
    await using server = await startSessionServer({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(server.cluster);
    const { method } = await server.role('app', { token_ttl: '20s', token_max_ttl: '20s' });
    const log = eventLog();
    const session = await openSession(server.client(), method, { onEvent: log.onEvent, operationMs: 4000 });
    const readers = startReaders(session.vault, 10);
    await pause(500);
    const paused = server.cluster.node(await leaderOf(server));
    paused.pause();
    await pause(30_000);
    paused.resume();
    await pause(5000);
    const healthy = session.health();
    await readers.stop();
    expect(healthy).toMatchObject({ ready: true });
    expect(performance.now() - readers.lastGoodMs).toBeLessThan(4000);
    expect(log.count('login')).toBeGreaterThanOrEqual(2);
    expect(log.count('login')).toBeLessThanOrEqual(5);
    await session.close();
  });
});
