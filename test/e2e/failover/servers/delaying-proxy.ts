import { once } from 'node:events';
import { Agent, createServer, request } from 'node:http';
import type { RequestHead } from '../requests.ts';

/** Starts an HTTP proxy on loopback that passes each request on at once, and holds its response back. */
export async function startDelayingProxy(
  port: number,
  targetPort: () => number,
  delayMsOf: (request: RequestHead) => number,
): Promise<AsyncDisposable> {
  const agent = new Agent({ keepAlive: true, timeout: 60_000 });
  // Like the servers, it keeps idle connections for longer than any client does.
  const server = createServer({ keepAliveTimeout: 300_000 }, (incoming, outgoing) => {
    const head = { method: incoming.method ?? '', path: incoming.url ?? '', headers: incoming.headers };
    const dueMs = performance.now() + delayMsOf(head);
    const upstream = request({ ...head, host: '127.0.0.1', port: targetPort(), agent }, response => {
      const respond = (): void => {
        if (outgoing.destroyed) response.resume();
        else response.pipe(outgoing.writeHead(response.statusCode as number, response.headers));
      };
      setTimeout(respond, Math.max(0, dueMs - performance.now()));
    });
    incoming.pipe(upstream.on('error', () => outgoing.destroy()));
  });
  await once(server.listen({ port, host: '127.0.0.1', backlog: 4096 }), 'listening');
  return {
    async [Symbol.asyncDispose]() {
      server.close().closeAllConnections();
      agent.destroy();
    },
  };
}
