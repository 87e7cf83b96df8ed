import { once } from 'node:events';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { openSession, VaultClient } from '@org/vault-lifecycle';
import { kubernetes } from '@org/vault-lifecycle/auth/methods';
import { fromEnv, serviceAccountToken } from '@org/vault-lifecycle/node';
import { secretCache } from '@org/vault-lifecycle/secrets';

// The kubelet replaces the file every few minutes. Each login reads it again.
const login = kubernetes({ role: 'app', jwt: serviceAccountToken(process.env.TOKEN_FILE) });
await using session = await openSession(new VaultClient(fromEnv()), login, { identity: hostname() });
const stopping = once(process, 'SIGTERM');

const cache = secretCache(session, { ttlMs: 60_000, maxAgeMs: 600_000 }).kv('secret');
const settings = async () => (await cache.get<{ greeting: string }>('app', { stale: true })).data;
await settings(); // a pod without its secret stops the rollout

const server = createServer(async ({ url }, response) => {
  try {
    // The probes do not depend on Vault: its outage would restart all pods, or take them all out of service.
    if (url === '/healthz' || url === '/readyz') response.end();
    else response.end((await settings()).greeting);
  } catch (error) {
    console.error(error);
    response.writeHead(503).end();
  }
});
await once(server.listen(Number(process.env.PORT ?? 8080), process.env.HOST), 'listening');
console.log(JSON.stringify(server.address()));

await stopping;
server.prependListener('request', (_, response) => response.setHeader('Connection', 'close'));
setTimeout(() => server.closeAllConnections(), 20_000).unref(); // within the grace period of 30 seconds
await once(server.close(), 'close');
