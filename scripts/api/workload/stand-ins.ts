import { createServer as createHttpServer, type IncomingMessage } from 'node:http';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { der, sequence } from '../../../src/testing/x509/der.ts';

/** A loopback service that accepts every request, so that the engines that depend on it can respond. */
export interface StandIn extends AsyncDisposable {
  readonly port: number;
}

async function listen(server: Server): Promise<StandIn> {
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve));
  // Some plugins never close their connections, so this does not wait for them.
  const close = async (): Promise<void> => void server.close();
  return { port: (server.address() as AddressInfo).port, [Symbol.asyncDispose]: close };
}

/** Redis and Valkey: the database of the workload. */
export function startRedis(): Promise<StandIn> {
  return listen(
    createServer(socket => {
      socket.unref().on('error', () => {});
      socket.on('data', data => {
        // Commands are lists: `*2`, then each part behind its length.
        for (const command of data
          .toString('latin1')
          .split(/^\*\d+\r\n/m)
          .slice(1))
          socket.write(
            /HELLO/i.test(command)
              ? '-ERR unknown command\r\n'
              : /GETUSER/i.test(command)
                ? '*0\r\n'
                : '+OK\r\n',
          );
      });
    }),
  );
}

/** LDAP: every bind, search and change succeeds, and every search finds one entry. */
export function startLdap(): Promise<StandIn> {
  return listen(createServer(socket => serveLdap(socket.unref())));
}

/** The response tag for each LDAP request tag: bind, search, modify, add, delete, rename, extended. */
const ldapResponseTags: Readonly<Record<number, number>> = {
  96: 0x61,
  99: 0x65,
  102: 0x67,
  104: 0x69,
  74: 0x6b,
  108: 0x6d,
  119: 0x78,
};

function serveLdap(socket: Socket): void {
  socket.on('error', () => {});
  socket.on('data', (data: Buffer) => {
    // A message: sequence, its length, then the id as an integer, then the operation.
    const start = 2 + ((data[1] ?? 0) > 0x80 ? (data[1] ?? 0) - 0x80 : 0);
    const id = data.subarray(start, start + 2 + (data[start + 1] ?? 0));
    const tag = ldapResponseTags[data[start + id.length] ?? 0];
    if (tag === undefined) return void socket.end();
    const message = (body: Buffer): Buffer =>
      Buffer.concat([Buffer.from([0x30, id.length + body.length]), id, body]);
    const text = (value: string): Buffer => der(4, Buffer.from(value));
    const changed = sequence(text('pwdLastSet'), der(0x31, text('132223104000000000')));
    const entry = der(0x64, text('cn=ada'), sequence(changed));
    if (tag === 0x65) socket.write(message(entry));
    socket.write(message(Buffer.from([tag, 7, 0x0a, 1, 0, 4, 0, 4, 0])));
  });
}

/** A Kubernetes that accepts every service account, and a RabbitMQ that creates every user. */
export function startWebServices(): Promise<StandIn> {
  const server = createHttpServer((request, response) => {
    const [status, body] = responseTo(request);
    request
      .resume()
      .on('end', () => response.writeHead(status, { 'Content-Type': 'application/json' }).end(body));
  });
  server.keepAliveTimeout = 1;
  return listen(server);
}

function responseTo({ method, url = '' }: IncomingMessage): readonly [number, string] {
  if (url.endsWith('/tokenreviews')) {
    const user = { username: 'system:serviceaccount:default:app', uid: 'uid-of-app' };
    return [201, JSON.stringify({ status: { authenticated: true, user } })];
  }
  if (url.endsWith('/token')) return [201, JSON.stringify({ status: { token: serviceAccountToken() } })];
  return method === 'GET' ? [200, '[]'] : [method === 'PUT' ? 201 : 204, ''];
}

/** A service account token. Its signature is a dummy, because only the stand-in reviews it. */
export function serviceAccountToken(): string {
  const account = { namespace: 'default', serviceaccount: { name: 'app', uid: 'uid-of-app' } };
  const now = Math.floor(Date.now() / 1000);
  const claims = {
    sub: 'system:serviceaccount:default:app',
    'kubernetes.io': account,
    iat: now,
    exp: now + 3600,
  };
  const parts = [{ alg: 'RS256', typ: 'JWT' }, claims].map(part =>
    Buffer.from(JSON.stringify(part)).toString('base64url'),
  );
  return [...parts, 'c2lnbmVk'].join('.');
}
