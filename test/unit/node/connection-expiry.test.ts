import { readFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { maxAgeMs } from '../../../src/node/transport/connection-expiry.ts';
import { type NodeTransportOptions, nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { bodyOf, loopback } from './loopback.ts';
import { transports } from './transports.ts';

const { caPem: ca, issue } = createCertificateAuthority();
const { certificatePem: cert, keyPem: key } = issue();

describe.each(transports)('over %s', (_way, way) => {
  /** `ask` has the server answer with this status and body, and returns the client's port. Status 0 waits for `held`. */
  async function connect(options?: NodeTransportOptions) {
    const held: (() => void)[] = [];
    const { origin, server } = await loopback(
      async (request, response) => {
        const [status, body] = [Number(request.url?.slice(1)), await bodyOf(request)];
        if (status === 0) await new Promise<void>(resolve => held.push(resolve));
        response.writeHead(status || 200, { port: request.socket.remotePort ?? 0 }).end(body);
      },
      { tls: { cert, key } },
    );
    server.keepAliveTimeout = 0;
    const transport = nodeTransport({ ...way, ...options, tls: { ca } });
    const ask = async (
      status = 200,
      body = '',
      timeoutMs?: number,
      signal?: AbortSignal,
    ): Promise<number> => {
      const response = await transport({
        origin,
        method: 'PUT',
        path: `/${status}`,
        headers: {},
        body,
        timeoutMs,
        signal,
        streams: false,
      });
      await response.text();
      return Number(response.header('port'));
    };
    const hold = async (count: number) => {
      const ports = Promise.all(Array.from({ length: count }, () => ask(0)));
      await vi.waitUntil(() => held.length === count, { interval: 2, timeout: 20_000 });
      return () => {
        for (const release of held.splice(0)) release();
        return ports;
      };
    };
    const arrived = () => vi.waitUntil(() => held.length > 0, { interval: 2, timeout: 20_000 });
    return { ask, hold, arrived, three: async () => await (await hold(3))() };
  }

  test.each([
    [503, 'Vault is sealed', 0],
    [500, 'local node not active but active cluster node not found', 0],
    [502, 'Bad Gateway', 0],
    [307, '', 0],
    [500, 'internal error', 3],
    [403, 'permission denied', 3],
  ])('after %d "%s", %d of 3 connections are used again', async (status, body, kept) => {
    const { ask, three } = await connect();
    const before = await three();
    await ask(status, body);
    const after = await three();
    expect(after.filter(port => before.includes(port))).toHaveLength(kept);
    expect(after).toContain(await ask());
  });

  test('after a timeout, no connection is used again', async () => {
    const { ask, three } = await connect();
    const before = await three();
    await expect(ask(0, '', 100)).rejects.toMatchObject({ code: 'TRANSPORT_TIMEOUT' });
    expect(before).not.toContain(await ask());
  });

  test.each([
    ['no response', false],
    ['another response', true],
  ])('after an abort with %s in the meantime, connections are used again: %s', async (_, isAlive) => {
    const { ask, three, arrived } = await connect();
    const before = await three();
    const caller = new AbortController();
    const aborted = expect(ask(0, '', undefined, caller.signal)).rejects.toThrow();
    await arrived();
    if (isAlive) await ask();
    caller.abort();
    await aborted;
    expect(before.includes(await ask())).toBe(isAlive);
  });

  test('a request that is under way gets its answer, and is the last on its connection', async () => {
    const { ask, hold } = await connect();
    const release = await hold(1);
    await ask(503);
    expect(await release()).not.toContain(await ask());
  });

  test('a request that waits for a connection does not get that of a sealed node', async () => {
    const { ask } = await connect({ maxSockets: 1 });
    const [sealed, second, third] = await Promise.all([ask(503), ask(), ask()]);
    expect(second).not.toBe(sealed);
    expect(third).toBe(second);
  });

  test('a connection in use is replaced at its greatest age', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const { ask } = await connect();
    const first = await ask();
    vi.advanceTimersByTime(maxAgeMs - 1);
    expect(await ask()).toBe(first);
    vi.advanceTimersByTime(1);
    expect(await ask()).not.toBe(first);
  });

  test.runIf(process.platform === 'linux')('the kernel runs TCP keep-alive on a TLS connection', async () => {
    const port = (await (await connect()).ask()).toString(16).toUpperCase().padStart(4, '0');
    // Local and remote address, the state "established", the queues, and the kind of timer.
    const line = new RegExp(`: \\w+:${port} \\S+ 01 \\S+ (\\d+):`);
    await expect
      .poll(() => line.exec(readFileSync('/proc/net/tcp', 'utf8'))?.[1], { timeout: 10_000 })
      .toBe('02');
  });
});
