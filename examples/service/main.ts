import { once } from 'node:events';
import { hostname } from 'node:os';
import { isVaultError, openSession, VaultClient } from '@org/vault-lifecycle';
import { database, pgPool } from '@org/vault-lifecycle/engines';
import { appRoleFromEnv, fromEnv } from '@org/vault-lifecycle/node';
import { LeaseSet, loadConfig } from '@org/vault-lifecycle/secrets';
import Fastify from 'fastify';
import pg from 'pg';
import { z } from 'zod';

const Config = z.object({
  greeting: z.string().min(1),
  postgres: z.object({ host: z.string(), port: z.coerce.number().default(5432), database: z.string() }),
});

const app = Fastify({ logger: true });
const onEvent = (event: { type: string }) => app.log.info(event, event.type); // events contain no secret

// `await using` revokes the token and the database user when this file ends, so it waits for SIGTERM below.
await using session = await openSession(new VaultClient(fromEnv()), appRoleFromEnv(), {
  identity: hostname(), // replicas renew at different moments
  onEvent,
});
const stopping = Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);

// A wrong field fails the start. Later, a bad update is logged, and the last good configuration stays.
const config = await loadConfig(session, {
  from: ['secret/common', 'secret/orders'],
  schema: Config,
  watch: true,
  onEvent,
});

// One pool for the life of the process, across credential rotations.
const user = await new LeaseSet(session, { onEvent }).issue(database(session).leased('orders'));
const pool = pgPool(pg.Pool, user, config.current.postgres);
pool.on('error', error => app.log.warn(error.message));

// Fastify responds with `error.status`: a 403 of Vault would tell your caller that they are not allowed.
app.setErrorHandler((error, request, reply) => {
  if (!isVaultError(error)) throw error;
  request.log.error(error);
  return reply.code(503).send({ error: 'Service Unavailable' });
});

app.get('/healthz', () => 'ok');
app.get('/readyz', () => 'ok'); // also during a Vault outage, which the configuration and the pool survive
app.post('/greetings', request => `${config.current.greeting}, ${request.body}`);
app.get('/database-user', async () => (await pool.query('SELECT session_user AS name')).rows[0]);

await app.listen({ host: process.env.HOST ?? '127.0.0.1', port: Number(process.env.PORT ?? 8080) });

await stopping;
app.log.info('stopping');
// Requests in flight still need their credentials. They get 20 seconds.
setTimeout(() => app.server.closeAllConnections(), 20_000).unref();
await app.close();
await pool.end();
