/**
 * A service to copy: it logs in with AppRole, reads a secret through a cache, serves health probes, and
 * revokes its token on shutdown.
 *
 *   VAULT_ADDR=https://vault.internal:8200 ROLE_ID=… SECRET_ID_FILE=/run/secrets/secret-id \
 *     npx tsx examples/02-approle-service.ts
 *   npx tsx examples/02-approle-service.ts --demo       on the fake, in this process, for two seconds
 *
 * It listens on PORT, 8080 by default: GET /healthz, GET /readyz, GET /.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { appRole, openSession, VaultClient, type VaultClientOptions } from '@org/vault-lifecycle';
import { fromEnv, secretIdFile } from '@org/vault-lifecycle/node';
import { secretCache } from '@org/vault-lifecycle/secrets';
import { createFakeVault } from '@org/vault-lifecycle/testing';

interface Settings {
  readonly client: VaultClientOptions;
  readonly roleId: string;
  readonly secretIdFile: string;
  readonly port: number;
}

const demo = process.argv.includes('--demo') ? startDemo() : undefined;
const settings = demo?.settings ?? settingsFromEnv();

// Ctrl-C, or a SIGTERM from Kubernetes, starts the shutdown.
const shutdown = new AbortController();
for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => shutdown.abort());

// The same signals abort a login that is still waiting. Later the session must outlive the requests in
// flight.
const startup = new AbortController();
const abortLogin = (): void => startup.abort();
shutdown.signal.addEventListener('abort', abortLogin);
const session = await openSession(
  new VaultClient(settings.client),
  appRole({ roleId: settings.roleId, secretId: secretIdFile(settings.secretIdFile) }),
  {
    identity: hostname(), // replicas of this service renew at different moments
    signal: startup.signal,
    onEvent: ({ type, at, ...rest }) => console.log(JSON.stringify({ at, event: type, ...rest })),
  },
);
shutdown.signal.removeEventListener('abort', abortLogin);

// Caches a secret for a minute. While the server is unreachable, it serves a stale one for up to ten minutes.
const secrets = secretCache(session, { ttlMs: 60_000, maxAgeMs: 600_000 }).kv('secret');

const http = createServer(async (request, response) => {
  const respond = (status: number, body: object): void => {
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  };
  if (request.url === '/healthz') {
    // Always alive: a restart does not bring back a server that is unreachable.
    respond(200, { alive: true });
  } else if (request.url === '/readyz') {
    // Also ready without a token: an outage of the server would otherwise take all replicas out at once.
    const { state, since, what } = session.health();
    respond(shutdown.signal.aborted ? 503 : 200, { state, since, what });
  } else {
    try {
      const { data, from, ageMs } = await secrets.read<{ greeting: string }>('app', { stale: true });
      respond(200, { greeting: data?.greeting, from, ageMs });
    } catch (error) {
      // Messages of this package contain no secret.
      respond(503, { error: error instanceof Error ? error.message : 'unknown' });
    }
  }
});
http.listen(settings.port, () => {
  const { port } = http.address() as AddressInfo;
  console.log(JSON.stringify({ event: 'listening', port }));
  void demo?.visit(port).finally(() => shutdown.abort());
});

await new Promise<void>(resolve =>
  shutdown.signal.addEventListener('abort', () => resolve(), { once: true }),
);

// Graceful shutdown, as in docs/service.md. Requests in flight get 20 seconds, and need the token until they
// finish.
http.prependListener('request', (_, response) => response.setHeader('Connection', 'close'));
setTimeout(() => http.closeAllConnections(), 20_000).unref();
await new Promise(resolve => http.close(resolve));
await session.close();
demo?.end();

function settingsFromEnv(): Settings {
  const { ROLE_ID, SECRET_ID_FILE, PORT = '8080' } = process.env;
  if (ROLE_ID === undefined || SECRET_ID_FILE === undefined) {
    throw new Error('ROLE_ID and SECRET_ID_FILE must be set');
  }
  return { client: fromEnv(), roleId: ROLE_ID, secretIdFile: SECRET_ID_FILE, port: Number(PORT) };
}

/** Only for the demo: a fake server, and a client that calls the service. Leave this out of your copy. */
function startDemo(): { settings: Settings; visit(port: number): Promise<void>; end(): void } {
  const fake = createFakeVault();
  fake.seed({
    policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' },
    approle: { app: { role_id: 'demo', secret_id: 'demo-secret', token_policies: ['app'], token_ttl: '1m' } },
    kv: { 'secret/app': { greeting: 'hello' } },
  });
  const folder = mkdtempSync(join(tmpdir(), 'approle-service-'));
  const file = join(folder, 'secret-id');
  writeFileSync(file, 'demo-secret\n', { mode: 0o600 });
  return {
    settings: {
      client: { address: fake.url, transport: fake.transport },
      roleId: 'demo',
      secretIdFile: file,
      port: 0,
    },
    async visit(port) {
      for (const path of ['/healthz', '/readyz', '/', '/']) {
        const response = await fetch(`http://127.0.0.1:${port}${path}`);
        console.log(`GET ${path} ${response.status} ${await response.text()}`);
        await new Promise(resolve => setTimeout(resolve, 300));
      }
    },
    end() {
      const left = fake.inspect.tokens().filter(({ policies }) => policies.includes('app'));
      console.log(`tokens left behind: ${left.length}`);
      rmSync(folder, { recursive: true });
    },
  };
}
