import { once } from 'node:events';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { finished } from 'node:stream/promises';
import { openSession, VaultClient } from '@org/vault-lifecycle';
import { appRoleFromEnv, fromEnv } from '@org/vault-lifecycle/node';
import { secretCache } from '@org/vault-lifecycle/secrets';

// Waits up to 30 seconds for the server. However this file ends, `await using` revokes the token.
await using session = await openSession(new VaultClient(fromEnv()), appRoleFromEnv(), {
  identity: hostname(), // replicas renew at different moments
  onEvent: event => console.error(JSON.stringify(event)), // events contain no secret
});
const stopping = Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);

// Asks the server once a minute. While it is away, the last secret is used for up to ten minutes.
const cache = secretCache(session, { ttlMs: 60_000, maxAgeMs: 600_000 }).kv('secret');
const settings = async () => (await cache.get<{ greeting: string }>('app', { stale: true })).data;
await settings(); // a missing secret or policy fails the start, not the first request

const server = createServer(async (request, response) => {
  try {
    if (request.url === '/healthz') response.end();
    else if (request.url === '/readyz') response.writeHead(session.health().ready ? 200 : 503).end();
    else {
      await finished(request.resume()); // your handler reads the body here
      response.end((await settings()).greeting);
    }
  } catch (error) {
    console.error(error);
    response.writeHead(503).end();
  }
});
await once(server.listen(Number(process.env.PORT ?? 8080), process.env.HOST ?? '127.0.0.1'), 'listening');
console.log(JSON.stringify(server.address()));

await stopping;
console.log('stopping');
// Running requests still need the token. They get 20 seconds.
setTimeout(() => server.closeAllConnections(), 20_000).unref();
await once(server.close(), 'close');
