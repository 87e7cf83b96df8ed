import { once } from 'node:events';
import { createServer, type RequestListener, type Server, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer, type ServerOptions } from 'node:https';
import {
  type AddressInfo,
  createServer as createTcpServer,
  type Socket,
  type Server as TcpServer,
} from 'node:net';
import { afterEach, beforeEach, onTestFinished, vi } from 'vitest';

export interface Loopback {
  readonly origin: string;
  readonly server: Server;
  /** Every connection that was ever opened to it. */
  readonly sockets: Socket[];
}

/** A server on a free port of 127.0.0.1, or on a socket file, closed when the test finishes. */
export async function loopback(
  listener: RequestListener,
  options: { readonly tls?: ServerOptions; readonly path?: string } = {},
): Promise<Loopback> {
  const server =
    options.tls === undefined ? createServer(listener) : createHttpsServer(options.tls, listener);
  const sockets = await listen(server, options.path);
  const scheme = options.tls === undefined ? 'http' : 'https';
  const origin =
    options.path === undefined
      ? `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`
      : `unix://${options.path}`;
  return { origin, server, sockets };
}

/** A server that never responds by itself. `nextResponse` waits for the next request and returns its response object. */
export async function heldBack(): Promise<Loopback & { nextResponse(): Promise<ServerResponse> }> {
  const pending: ServerResponse[] = [];
  const server = await loopback((_request, response) => {
    pending.push(response);
    server.server.emit('pending');
  });
  const next = async (): Promise<ServerResponse> => {
    const response = pending.shift();
    if (response !== undefined) return response;
    await once(server.server, 'pending');
    return await next();
  };
  return { ...server, nextResponse: next };
}

/** Uses fake timers in the enclosing tests, so that a stalled machine cannot trigger a timeout. */
export function stopTime(): void {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
  afterEach(() => void vi.useRealTimers());
}

/** Advances the fake timers until `work` settles. */
export async function whileTimePasses<T>(work: Promise<T>): Promise<T> {
  let ended = false;
  const end = (): void => {
    ended = true;
  };
  void work.then(end, end);
  while (!ended) {
    await new Promise(resolve => setImmediate(resolve));
    vi.advanceTimersByTime(10);
  }
  return await work;
}

/** Options for `vi.waitFor` and `expect.poll`, whose default timeout is one second. */
export const patiently: { readonly timeout: number } = { timeout: 20_000 };

/** A TCP server. `onRequest` writes the raw response, and may close the connection. */
export async function rawLoopback(onRequest: (socket: Socket) => void): Promise<{ origin: string }> {
  const server = createTcpServer(socket => {
    socket.on('error', () => {});
    socket.once('data', () => onRequest(socket));
  });
  await listen(server);
  return { origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

export async function listen(server: TcpServer, path?: string): Promise<Socket[]> {
  const sockets: Socket[] = [];
  server.on('connection', (socket: Socket) => sockets.push(socket));
  if (path === undefined) server.listen(0, '127.0.0.1');
  else server.listen(path);
  await once(server, 'listening');
  onTestFinished(async () => {
    for (const socket of sockets) socket.destroy();
    await new Promise(resolve => server.close(resolve));
  });
  return sockets;
}

/** Reads the body of an incoming request. */
export async function bodyOf(request: AsyncIterable<unknown>): Promise<string> {
  let text = '';
  for await (const piece of request) text += String(piece);
  return text;
}
