/** Intermediaries that make the effect of a variable visible: without it, the operations have another outcome. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { createServer as createHttpsServer, type ServerOptions } from 'node:https';
import { type AddressInfo, connect, type Server } from 'node:net';
import { type Duplex, pipeline } from 'node:stream';
import { socksProxy } from '../../../support/socks-proxy.ts';

/** The command applies neither its timeout nor its retries to a snapshot, so the stand-ins for those let it pass. */
const isForSnapshot = ({ url = '' }: IncomingMessage): boolean =>
  /^\/v1\/sys\/(storage|leader|seal-status|health)/.test(url);

/** Returns the address of each stand-in. They lead to the server's listeners `plain` and `tls`, and nowhere else. */
export async function startStandIns(
  { plain, tls, certificate }: { plain: string; tls: string; certificate: ServerOptions },
  defer: (stop: () => unknown) => void,
): Promise<Record<string, string>> {
  const forward = (from: IncomingMessage, to: ServerResponse): void => {
    const { pathname, search } = new URL(from.url ?? '', plain);
    const options = { method: from.method, headers: from.headers, agent: false };
    const outgoing = request(plain + pathname + search, options, reply =>
      reply.pipe(to.writeHead(reply.statusCode ?? 502, reply.headers)),
    );
    from.pipe(outgoing).on('error', () => to.destroy());
  };
  const tunnel = (socket: Duplex, greeting: string): void => {
    socket.write(greeting);
    pipeline(socket, connect(Number(new URL(tls).port), '127.0.0.1'), socket, () => {});
  };
  const onConnect = (_: unknown, socket: Duplex): void => tunnel(socket, 'HTTP/1.1 200 OK\r\n\r\n');
  /** Responds with 503 to the first attempts of each client's request. */
  const unavailable = (attempts: number, error: string): Server => {
    const counts = new Map<string, number>();
    // Node's idle timeout could close the connection just as the command sends its last retry.
    return createServer({ keepAliveTimeout: 0 }, (from, to) => {
      const key = `${from.headers['user-agent']} ${from.url}`;
      const count = counts.get(key) ?? 0;
      counts.set(key, count + 1);
      if (count >= attempts || isForSnapshot(from)) forward(from, to);
      else to.writeHead(503, { 'Content-Type': 'application/json' }).end(JSON.stringify({ errors: [error] }));
    });
  };
  const listen = async (scheme: string, server: Server): Promise<string> => {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    defer(() => server.close());
    return `${scheme}127.0.0.1:${(server.address() as AddressInfo).port}`;
  };

  const passwordProxy = createServer().on('connect', (from, socket) => {
    if (from.headers['proxy-authorization'] === `Basic ${btoa('ada:p@ss')}`) onConnect(from, socket);
    else socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n');
  });
  const needsBasic = createHttpsServer(certificate, (from, to) =>
    from.headers.authorization === `Basic ${btoa('ada:p@ss')}` ? forward(from, to) : to.writeHead(401).end(),
  );
  const needsHeader = createServer((from, to) =>
    from.headers['x-gate'] === 'open' ? forward(from, to) : to.writeHead(403).end(),
  );
  const manyCookies = createServer((from, to) =>
    forward(from, to.setHeader('Set-Cookie', 'a'.repeat(60_000))),
  );
  const redirect = createServer((from, to) => to.writeHead(307, { Location: tls + from.url }).end());
  const slow = createServer((from, to) => {
    const timer = setTimeout(forward, isForSnapshot(from) ? 0 : 10_000, from, to);
    to.on('close', () => clearTimeout(timer));
  });
  return {
    proxy: await listen('http://', createServer(forward).on('connect', onConnect)),
    tlsProxy: await listen('https://', createHttpsServer(certificate).on('connect', onConnect)),
    passwordProxy: await listen('http://ada:p%40ss@', passwordProxy),
    socksProxy: await listen('', socksProxy(tls)),
    needsBasic: await listen('', needsBasic),
    needsHeader: await listen('http://', needsHeader),
    manyCookies: await listen('http://', manyCookies),
    redirectToTls: await listen('http://', redirect),
    slow: await listen('http://', slow),
    sealedOnce: await listen('http://', unavailable(1, 'Vault is sealed')),
    leaderlessOnce: await listen('http://', unavailable(1, 'no active Vault instance found')),
    leaderlessThrice: await listen('http://', unavailable(3, 'no active Vault instance found')),
  };
}
