// @module-tag heavy

import { readFileSync } from 'node:fs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { maxAgeMs } from '../../../src/node/transport/connection-expiry.ts';
import { type NodeTransportOptions, nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { needsProc } from '../../support/needs-program.ts';
import { bodyOf, loopback } from './loopback.ts';

const { caPem: ca, issue } = createCertificateAuthority();
const { certificatePem: cert, keyPem: key } = issue();

describe('nodeTransport', () => {
  /** `send` requests a response with this status and body, and returns the client's port. Status 0 waits for `held`. */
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
    const transport = nodeTransport({ ...options, tls: { ca } });
    const send = async (
      status = 200,
      body = '',
      timeoutMs?: number,
      signal?: AbortSignal,
      skipsQueue = false,
    ): Promise<number> => {
      const response = await transport({
        origin,
        method: 'PUT',
        path: `/${status}`,
        headers: {},
        body,
        timeoutMs,
        signal,
        skipsQueue,
        streams: false,
      });
      await response.text();
      return Number(response.header('port'));
    };
    const hold = async (count: number) => {
      const ports = Promise.all(Array.from({ length: count }, () => send(0)));
      await vi.waitUntil(() => held.length === count, { interval: 2, timeout: 20_000 });
      return () => {
        for (const release of held.splice(0)) release();
        return ports;
      };
    };
    const arrived = () => vi.waitUntil(() => held.length > 0, { interval: 2, timeout: 20_000 });
    return { send, hold, arrived, three: async () => await (await hold(3))() };
  }

  test.each([
    [503, 'Vault is sealed', 0],
    [500, 'local node not active but active cluster node not found', 0],
    [502, 'Bad Gateway', 0],
    [307, '', 0],
    [500, 'internal error', 3],
    [403, 'permission denied', 3],
  ])('after a response %d "%s", %d of 3 pooled connections are reused', async (status, body, kept) => {
    const { send, three } = await connect();
    const before = await three();
    await send(status, body);
    const after = await three();
    expect(after.filter(port => before.includes(port))).toHaveLength(kept);
    expect(after).toContain(await send());
  });

  test('after a request times out, the next request uses none of the pooled connections', async () => {
    const { send, three } = await connect();
    const before = await three();
    await expect(send(0, '', 100)).rejects.toMatchObject({ code: 'TRANSPORT_TIMEOUT' });
    expect(before).not.toContain(await send());
  });

  test.each([
    ['no response', false],
    ['another response', true],
  ])('an abort drops pooled connections unless a response came meanwhile (%s)', async (_, isAlive) => {
    const { send, three, arrived } = await connect();
    const before = await three();
    const caller = new AbortController();
    const aborted = expect(send(0, '', undefined, caller.signal)).rejects.toThrow();
    await arrived();
    if (isAlive) await send();
    caller.abort();
    await aborted;
    expect(before.includes(await send())).toBe(isAlive);
  });

  test('after one request gets a 503, another in-flight request completes, and its connection is not reused', async () => {
    const { send, hold } = await connect();
    const release = await hold(1);
    await send(503);
    expect(await release()).not.toContain(await send());
  });

  test('a queued request does not reuse the connection that returned a 503', async () => {
    const { send } = await connect({ maxSockets: 1 });
    const [sealed, second, third] = await Promise.all([send(503), send(), send()]);
    expect(second).not.toBe(sealed);
    expect(third).toBe(second);
  });

  test('the ordinary and the spare connections to an address expire together', async () => {
    const { send, hold } = await connect({ maxSockets: 1 });
    const skipQueue = (status: number) => send(status, '', undefined, undefined, true);
    const release = await hold(1);
    await skipQueue(503);
    const spare = await skipQueue(200);
    expect(await release()).not.toContain(await send(503));
    const releaseAgain = await hold(1);
    expect(await skipQueue(200)).not.toBe(spare);
    await releaseAgain();
  });

  test('a busy connection is replaced at its maximum age', async () => {
    vi.useFakeTimers({ toFake: ['performance'] });
    onTestFinished(() => void vi.useRealTimers());
    const { send } = await connect();
    const first = await send();
    vi.advanceTimersByTime(maxAgeMs - 1);
    expect(await send()).toBe(first);
    vi.advanceTimersByTime(1);
    expect(await send()).not.toBe(first);
  });

  test('the kernel runs TCP keep-alive on a TLS connection', async context => {
    needsProc(context);
    const port = (await (await connect()).send()).toString(16).toUpperCase().padStart(4, '0');
    // Local and remote address, the state "established", the queues, and the kind of timer.
    const line = new RegExp(`: \\w+:${port} \\S+ 01 \\S+ (\\d+):`);
    await expect
      .poll(() => line.exec(readFileSync('/proc/net/tcp', 'utf8'))?.[1], { timeout: 10_000 })
      .toBe('02');
  });
});
