import { once } from 'node:events';
import { createServer, type RequestListener, type Server, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer, type ServerOptions } from 'node:https';
import { type AddressInfo, createServer as createTcpServer, type Socket } from 'node:net';
import { afterEach, beforeEach, onTestFinished, vi } from 'vitest';

export interface Loopback {
  readonly origin: string;
  readonly server: Server;
  /** Every connection that was ever opened to it. */
  readonly sockets: Socket[];
}

/** A server on a free port of 127.0.0.1, or on a socket file, gone when the test is over. */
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

/** A server that answers nothing by itself: `asked` gives the next request's answer, to be written by the test. */
export async function heldBack(): Promise<Loopback & { asked(): Promise<ServerResponse> }> {
  const asked: ServerResponse[] = [];
  const server = await loopback((_request, response) => {
    asked.push(response);
    server.server.emit('asked');
  });
  const next = async (): Promise<ServerResponse> => {
    const response = asked.shift();
    if (response !== undefined) return response;
    await once(server.server, 'asked');
    return await next();
  };
  return { ...server, asked: next };
}

/** In the tests around it time passes only when they say so: a machine may stand still for a moment. */
export function stopTime(): void {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
  afterEach(() => void vi.useRealTimers());
}

/** Lets time pass until a piece of work has ended. */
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

/** For `vi.waitFor`, which has one second. */
export const patiently: { readonly timeout: number } = { timeout: 20_000 };

/** A server that says exactly these bytes to every request and may hang up after them. */
export async function rawLoopback(onRequest: (socket: Socket) => void): Promise<{ origin: string }> {
  const server = createTcpServer(socket => {
    socket.on('error', () => {});
    socket.once('data', () => onRequest(socket));
  });
  await listen(server as Server, undefined);
  return { origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
}

async function listen(server: Server, path: string | undefined): Promise<Socket[]> {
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

/** The body of a request that came in. */
export async function bodyOf(request: AsyncIterable<unknown>): Promise<string> {
  let text = '';
  for await (const piece of request) text += String(piece);
  return text;
}
