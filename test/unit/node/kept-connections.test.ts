// @module-tag heavy

import { fork } from 'node:child_process';
import { channel } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { failure } from '../../support/failure.ts';
import { loopback, rawLoopback } from './loopback.ts';

const status = '{"sealed":false}';
const rawResponse = `HTTP/1.1 200 OK\r\nContent-Length: ${status.length}\r\n\r\n${status}`;

describe('a keep-alive connection that is reset as it is reused', () => {
  /** A client whose second request meets a connection that breaks. */
  async function closing(): Promise<{ readonly vault: VaultClient; readonly received: string[] }> {
    const received: string[] = [];
    const { origin } = await rawLoopback((socket: Socket) => {
      received.push('first');
      socket.write(rawResponse);
      socket.on('data', bytes => {
        received.push(String(bytes).split(' ')[0] as string);
        socket.resetAndDestroy();
      });
    });
    const retry = { attempts: 3, baseDelayMs: 1 };
    const vault = new VaultClient({
      address: origin,
      transport: nodeTransport(),
      retry,
    });
    await vault.sys.sealStatus();
    return { vault, received };
  }

  test('does not fail a read, which is retried', async () => {
    const { vault, received } = await closing();
    expect(await vault.sys.sealStatus()).toEqual({ sealed: false });
    expect(received).toEqual(['first', 'GET', 'first']);
  });

  test('does not cause a retry of a write that may have been applied', async () => {
    const { vault, received } = await closing();
    const error = await failure(vault.sys.init({ secret_shares: 1, secret_threshold: 1 }));
    expect(error).toMatchObject({ code: 'NETWORK', unsent: false });
    expect(received).toHaveLength(2);
  });
});

test('nodeTransport sends a write once, on a new connection, if the idle one closed while the event loop was blocked', async () => {
  const program = fileURLToPath(new URL('closing-server.mjs', import.meta.url));
  const server = fork(program, [rawResponse]);
  onTestFinished(() => void server.kill());
  const port = await new Promise<unknown>(resolve => server.once('message', resolve));
  const received: unknown[] = [];
  server.on('message', method => received.push(method));

  // This hides the check that only recent versions of Node have.
  const hideCheck = (message: unknown) => {
    const { socket } = Object(message);
    socket.once('connect', () =>
      Object.defineProperty(socket._handle, 'hasPendingRead', { value: undefined }),
    );
  };
  channel('net.client.socket').subscribe(hideCheck);
  onTestFinished(() => void channel('net.client.socket').unsubscribe(hideCheck));

  const transport = nodeTransport();
  const request = { origin: `http://127.0.0.1:${port}`, path: '/v1/x', headers: {}, streams: false };
  await (await transport({ ...request, method: 'GET' })).text();
  for (const until = performance.now() + 1200; performance.now() < until;);
  expect(await (await transport({ ...request, method: 'PUT', body: '{}' })).text()).toBe(status);
  await expect.poll(() => received).toEqual(['GET', 'PUT']);
});

describe('concurrent requests', () => {
  const authority = createCertificateAuthority();

  async function connected() {
    const { certificatePem: cert, keyPem: key } = authority.issue();
    const methods: unknown[] = [];
    const { origin, sockets } = await loopback(
      ({ method }, response) => {
        methods.push(method);
        response.end(status);
      },
      { tls: { cert, key } },
    );
    const vault = new VaultClient({ address: origin, tls: { ca: authority.caPem } });
    const read = async (): Promise<void> => {
      for (let count = 0; count < 20; count++) await vault.sys.sealStatus();
    };
    await vault.sys.sealStatus();
    await Promise.all(Array.from({ length: 8 }, read));
    return { origin, sockets, methods, vault };
  }

  test('open no more connections than there are requests', async () => {
    expect((await connected()).sockets.length).toBeLessThanOrEqual(8);
  });

  test('complete while Vitest fake timers are installed', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    expect((await connected()).methods).toHaveLength(161);
  });

  test('succeed when one of them is aborted before it is sent, and the aborted one never reaches the server', async () => {
    const { origin, methods } = await connected();
    const transport = nodeTransport({ tls: { ca: authority.caPem } });
    const read = { origin, method: 'GET', path: '/v1/x', headers: {}, streams: false };
    await Promise.all([transport(read), transport(read)]);
    const controller = new AbortController();
    const both = [transport(read), transport({ ...read, method: 'PUT', signal: controller.signal })];
    controller.abort();
    expect((await Promise.allSettled(both)).map(each => each.status)).toEqual(['fulfilled', 'rejected']);
    await transport(read);
    expect(methods).not.toContain('PUT');
  });
});
