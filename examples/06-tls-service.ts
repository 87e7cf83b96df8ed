/**
 * A service in a Kubernetes pod that is given no secret. It logs in with its service account, gets dynamic
 * database credentials, encrypts with transit, and serves TLS with a certificate that renews itself. It needs
 * this policy:
 *
 *   path "pki/issue/web"       { capabilities = ["update"] }
 *   path "transit/encrypt/app" { capabilities = ["update"] }
 *   path "database/creds/app"  { capabilities = ["read"] }
 *
 * Run it with:
 *
 *   VAULT_ADDR=https://vault.internal:8200 SERVICE_NAME=app.example.com npx tsx examples/06-tls-service.ts
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { openSession, VaultClient } from '@org/vault-lifecycle';
import { kubernetes } from '@org/vault-lifecycle/auth/methods';
import { certificate, database, transit } from '@org/vault-lifecycle/engines';
import { fromEnv, httpsServer, serviceAccountToken } from '@org/vault-lifecycle/node';
import { LeaseSet } from '@org/vault-lifecycle/secrets';

const { SERVICE_NAME = 'localhost', HOST, PORT = '8443', TOKEN_FILE } = process.env;
const log = (event: object): void => console.log(JSON.stringify(event)); // events contain no secret

const login = kubernetes({ role: 'app', jwt: serviceAccountToken(TOKEN_FILE) });
const session = await openSession(new VaultClient(fromEnv()), login, { onEvent: log });
const stopping = Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);

// `pgPool` creates a connection pool for this user: see service/main.ts.
const user = await new LeaseSet(session).issue(database(session).leased('app'));
const tls = await certificate(session, { role: 'web', request: { common_name: SERVICE_NAME }, onEvent: log });

const server = httpsServer(tls, {}, async (request, response) => {
  if (request.url === '/readyz') {
    // Clients reject an expired certificate. An outage of Vault alone must not take all replicas out.
    response.writeHead(tls.health().ready ? 200 : 503).end();
    return;
  }
  try {
    const ticket = await transit(session.vault).encrypt('app', randomUUID());
    response.end(JSON.stringify({ ticket, databaseUser: user.data.username }));
  } catch (error) {
    log({ type: 'request-failed', error });
    response.writeHead(503).end();
  }
});
server.listen(Number(PORT), HOST, () => log({ type: 'listening', address: server.address() }));

// Graceful shutdown, as in docs/service.md. Requests in flight get 20 seconds.
await stopping;
server.prependListener('request', (_, response) => response.setHeader('Connection', 'close'));
setTimeout(() => server.closeAllConnections(), 20_000).unref();
await once(server.close(), 'close');
await session.close(); // revokes the token, and with it the database user
