import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

/** The part of InfluxDB 1.8 that the database engine uses. It only tracks users. */
export interface InfluxStandIn extends AsyncDisposable {
  readonly port: number;
  readonly users: ReadonlySet<string>;
}

export async function startInfluxStandIn(): Promise<InfluxStandIn> {
  const users = new Set<string>();
  const server: Server = createServer((request, response) => {
    let body = '';
    request.on('data', piece => {
      body += piece;
    });
    request.on('end', () => {
      if (request.url?.startsWith('/ping')) {
        response.writeHead(204, { 'x-influxdb-version': '1.8.10' }).end();
        return;
      }
      const query = new URL(request.url ?? '', 'http://x').searchParams.get('q');
      const statement = query ?? new URLSearchParams(body).get('q') ?? '';
      const [, verb, name] = /^(CREATE|DROP) USER "([^"]+)"/.exec(statement) ?? [];
      if (verb === 'CREATE') users.add(name ?? '');
      if (verb === 'DROP') users.delete(name ?? '');
      const results = [{ series: [{ columns: ['user', 'admin'], values: [['root', true]] }] }];
      response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ results }));
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    users,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
    },
  };
}
