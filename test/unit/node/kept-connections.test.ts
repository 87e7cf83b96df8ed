import { fork } from 'node:child_process';
import type { Socket } from 'node:net';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { failure } from '../../support/failure.ts';
import { loopback, rawLoopback } from './loopback.ts';

const status = '{"sealed":false}';
const answer = `HTTP/1.1 200 OK\r\nContent-Length: ${status.length}\r\n\r\n${status}`;

describe('a connection that the server closes in the moment it is used again', () => {
  /** A client whose second request meets a connection that breaks. */
  async function closing(): Promise<{ readonly vault: VaultClient; readonly asked: string[] }> {
    const asked: string[] = [];
    const { origin } = await rawLoopback((socket: Socket) => {
      asked.push('first');
      socket.write(answer);
      socket.on('data', bytes => {
        asked.push(String(bytes).split(' ')[0] as string);
        socket.resetAndDestroy();
      });
    });
    const retry = { attempts: 3, baseDelayMs: 1 };
    const vault = new VaultClient({
      address: origin,
      transport: nodeTransport({ useNodeHttp: false }),
      retry,
    });
    await vault.sys.sealStatus();
    return { vault, asked };
  }

  test('costs no failed read', async () => {
    const { vault, asked } = await closing();
    expect(await vault.sys.sealStatus()).toEqual({ sealed: false });
    expect(asked).toEqual(['first', 'GET', 'first']);
  });

  test('costs no second write where the first may have been carried out', async () => {
    const { vault, asked } = await closing();
    const error = await failure(vault.sys.init({ secret_shares: 1, secret_threshold: 1 }));
    expect(error).toMatchObject({ code: 'NETWORK', unsent: false });
    expect(asked).toHaveLength(2);
  });
});

test('a write is sent once, over a new connection, when the old one was closed while the process was busy', async () => {
  const program = fileURLToPath(new URL('closing-server.mjs', import.meta.url));
  const server = fork(program, [answer]);
  onTestFinished(() => void server.kill());
  const port = await new Promise<unknown>(resolve => server.once('message', resolve));
  const asked: unknown[] = [];
  server.on('message', method => asked.push(method));

  const transport = nodeTransport({ useNodeHttp: false });
  const request = { origin: `http://127.0.0.1:${port}`, path: '/v1/x', headers: {}, streams: false };
  await (await transport({ ...request, method: 'GET' })).text();
  for (const until = performance.now() + 1200; performance.now() < until; );
  expect(await (await transport({ ...request, method: 'PUT', body: '{}' })).text()).toBe(status);
  await expect.poll(() => asked).toEqual(['GET', 'PUT']);
});

describe('requests that are sent at the same time', () => {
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

  test('are answered while a test runner has replaced all timers', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    expect((await connected()).methods).toHaveLength(161);
  });

  test('are not written when their caller gives up first', async () => {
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
