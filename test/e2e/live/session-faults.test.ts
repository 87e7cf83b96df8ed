import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync, readSync } from 'node:fs';
import { createServer, request as httpRequest, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connect, createServer as createTcpServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openSession } from '../../../src/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { eventLog, pause, startReaders, startSessionServer } from './session-setup.ts';

const timeout = 90_000;

describeOnServers('a session under server faults', flavor => {
  it('is degraded while a blocked audit device stalls all requests, and recovers once it is unblocked', {
    timeout,
  }, async () => {
    await using server = await startSessionServer({ flavor: flavor.id, allowApiAudit: true });
    showLogsIfThisTestFails(server.cluster);
    const pipe = join(server.cluster.first.folder, 'audit.pipe');
    execFileSync('mkfifo', [pipe]);
    const reader = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK);
    const drain = (): void => {
      const buffer = Buffer.alloc(65_536);
      try {
        while (readSync(reader, buffer) > 0);
      } catch {} // empty now
    };
    try {
      await server.root.sys.audit.enable('pipe', { type: 'file', options: { file_path: pipe } });
      const { method } = await server.role('app', { token_ttl: '10s', token_max_ttl: '60s' });
      const log = eventLog();
      const session = await openSession(server.client(), method, { onEvent: log.onEvent, operationMs: 2000 });
      // Nothing reads the pipe, so these requests fill it.
      const readers = startReaders(session.vault, 20, 5, 1000);
      await expect.poll(() => readers.failures.length, { timeout: 20_000 }).toBeGreaterThan(20);
      await expect.poll(() => log.count('renewal-failed'), { timeout: 20_000 }).toBeGreaterThan(0);
      expect(session.health().state).toMatch(/degraded|expired/);
      const draining = setInterval(drain, 20);
      const drainedMs = performance.now();
      await expect.poll(() => readers.lastGoodMs, { timeout: 5000, interval: 20 }).toBeGreaterThan(drainedMs);
      await expect.poll(() => session.health().state, { timeout: 12_000 }).toBe('fresh');
      await readers.stop();
      await session.close();
      await server.root.sys.audit.disable('pipe');
      clearInterval(draining);
    } finally {
      drain();
      closeSync(reader);
    }
  });

  it('keeps its token while it is rate-limited', { timeout }, async () => {
    await using server = await startSessionServer({ flavor: flavor.id });
    showLogsIfThisTestFails(server.cluster);
    const { method } = await server.role('app', { token_ttl: '10s', token_max_ttl: '60s' });
    const log = eventLog();
    const session = await openSession(server.client({ retry: { attempts: 1 } }), method, {
      onEvent: log.onEvent,
    });
    const quota = { name: 'all', path: '', rate: 8, interval: '1s' };
    await server.root.send({ route: 'POST /sys/quotas/rate-limit/all', body: quota });
    const readers = startReaders(session.vault, 2, 150);
    await pause(12_000);
    const limited = readers.failures.filter(
      ({ error }) => (error as { code: string }).code === 'RATE_LIMITED',
    );
    expect(limited.length).toBeGreaterThan(20);
    expect(readers.failures.length).toBe(limited.length);
    await readers.stop();
    await pause(1100);
    await server.root.send({ route: 'DELETE /sys/quotas/rate-limit/all' });
    await session.vault.kv('secret').read('app');
    expect(log.count('token-lost') + log.count('token-expired')).toBe(0);
    await session.close();
  });

  it('keeps its token while a proxy responds with 502 and 503 pages', { timeout }, async () => {
    await using server = await startSessionServer({ flavor: flavor.id });
    const { method } = await server.role('app', { token_ttl: '9s', token_max_ttl: '10m' });
    let broken = 0;
    const proxy = createServer((incoming, outgoing) => {
      if (broken > 0) {
        outgoing.writeHead(broken, { 'content-type': 'text/html' }).end('<html>Bad Gateway</html>');
        return;
      }
      const { port } = new URL(server.cluster.first.address);
      const { method: verb, url, headers } = incoming;
      const onward = httpRequest({ port, host: '127.0.0.1', method: verb, path: url, headers }, upstream => {
        outgoing.writeHead(upstream.statusCode ?? 500, upstream.headers);
        upstream.pipe(outgoing);
      });
      onward.once('error', () => outgoing.destroy());
      incoming.pipe(onward);
    });
    const address = await listen(proxy);
    const log = eventLog();
    const session = await openSession(server.client({ address, nodes: [] }), method, {
      onEvent: log.onEvent,
    });
    for (const status of [502, 503]) {
      broken = status;
      await expect.poll(() => session.health().state, { timeout: 8000, interval: 20 }).toBe('degraded');
      expect(session.health().ready).toBe(true);
      broken = 0;
      await expect.poll(() => session.health().state, { timeout: 4000 }).toBe('fresh');
    }
    await session.vault.kv('secret').read('app');
    expect(log.count('login')).toBe(1);
    await session.close();
    proxy.closeAllConnections();
    proxy.close();
  });

  it('detects half-open connections, and continues on new ones', { timeout }, async () => {
    await using server = await startSessionServer({ flavor: flavor.id });
    const { method } = await server.role('app', { token_ttl: '6s', token_max_ttl: '10m' });
    const { port } = new URL(server.cluster.first.address);
    const sockets = new Set<Socket>();
    const relay = createTcpServer(incoming => {
      const onward = connect(Number(port), '127.0.0.1');
      for (const socket of [incoming, onward]) {
        sockets.add(socket);
        socket.on('error', () => {});
        socket.once('close', () => sockets.delete(socket));
      }
      incoming.on('data', piece => {
        if (!cut.has(incoming)) onward.write(piece);
      });
      onward.on('data', piece => {
        if (!cut.has(incoming)) incoming.write(piece);
      });
    });
    const cut = new Set<Socket>();
    const address = await listen(relay);
    const log = eventLog();
    const session = await openSession(server.client({ address, nodes: [], timeoutMs: 1500 }), method, {
      onEvent: log.onEvent,
      operationMs: 1500,
    });
    const readers = startReaders(session.vault, 5, 20, 1500);
    await pause(1000);
    // From here on, open connections drop all data and are never closed.
    for (const socket of sockets) cut.add(socket);
    const cutMs = performance.now();
    await expect.poll(() => readers.lastGoodMs, { timeout: 6000, interval: 50 }).toBeGreaterThan(cutMs);
    await pause(8000);
    await readers.stop();
    expect(session.health().ready).toBe(true);
    expect(log.count('login')).toBe(1);
    expect(readers.failures.every(({ atMs }) => atMs < cutMs + 4000)).toBe(true);
    await session.close();
    for (const socket of sockets) socket.destroy();
    relay.close();
  });
});

async function listen(server: Server | ReturnType<typeof createTcpServer>): Promise<string> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
