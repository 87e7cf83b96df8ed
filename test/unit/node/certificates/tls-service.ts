import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { createSecureContext } from 'node:tls';
import { expect, onTestFinished } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { createFakeVault, type FakeVault } from '../../../../src/testing/index.ts';
import {
  createUserSql,
  type PostgresConnection,
  postgresConnection,
} from '../../../servers/start-postgres.ts';
import { startKubernetes } from '../../../support/logins/kubernetes-stand-in.ts';
import { mountPki, visit, workshop } from './tools.ts';

export interface Service {
  visit(path: string, agent: Agent): ReturnType<typeof visit>;
  /** Sends SIGTERM and returns the exit code. */
  stop(): Promise<number>;
}

const policy = `
path "pki/issue/web" { capabilities = ["update"] }
path "transit/encrypt/app" { capabilities = ["update"] }
path "database/creds/app" { capabilities = ["read"] }`;

/**
 * Prepares a server for examples/06-tls-service.ts, and starts that in a process of its own. Certificates last 13 s, so
 * each is replaced within 10 s.
 */
export async function startService(
  root: VaultClient,
  connection: PostgresConnection,
  cwd: string | URL = new URL('../../../..', import.meta.url),
): Promise<Service> {
  const kubernetes = await startKubernetes();
  onTestFinished(async () => await kubernetes[Symbol.asyncDispose]());
  const writes = {
    'sys/policies/acl/app': { policy },
    'sys/auth/kubernetes': { type: 'kubernetes' },
    'auth/kubernetes/config': kubernetes.config,
    'auth/kubernetes/role/app': {
      bound_service_account_names: 'app',
      bound_service_account_namespaces: 'default',
      audience: 'vault',
      token_policies: 'app',
      token_ttl: '1m',
      token_max_ttl: '2m',
    },
    'sys/mounts/transit': { type: 'transit' },
    'transit/keys/app': {},
    'sys/mounts/database': { type: 'database' },
    'database/config/main': { ...connection, allowed_roles: 'app' },
    'database/roles/app': { db_name: 'main', creation_statements: createUserSql, default_ttl: '1m' },
  };
  for (const [path, body] of Object.entries(writes)) await root.write(path, body, { timeoutMs: 60_000 });
  const engine = await mountPki(root, 'pki', { ttl: '13s', no_store: true });
  const trust = { secureContext: createSecureContext({ ca: await engine.readCa() }) };
  const { folder } = workshop();
  const env = {
    VAULT_ADDR: root.nodes[0],
    HOME: folder,
    TOKEN_FILE: join(folder, 'token'),
    HOST: '127.0.0.1',
    PORT: '0',
  };
  writeFileSync(env.TOKEN_FILE, kubernetes.token());
  const child = spawn(process.execPath, ['--import', 'tsx', 'examples/06-tls-service.ts'], {
    cwd,
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const ended = once(child, 'exit');
  const port = await new Promise<number>((resolve, reject) => {
    child.on('exit', code => reject(new Error(`the service exited with ${code}`)));
    createInterface(child.stdout).on('line', line => {
      const { type, address } = JSON.parse(line);
      if (type === 'listening') resolve(address.port);
      if (/failed|expired/.test(type)) console.error(line);
    });
  });
  return {
    visit: (path, agent) => visit({ ...trust, port, path, agent }),
    async stop() {
      child.kill('SIGTERM');
      return (await ended)[0];
    },
  };
}

/** Starts the service on a new fake, which connects to no database. */
export async function startServiceOnFake(cwd?: string): Promise<{ fake: FakeVault; service: Service }> {
  const fake = createFakeVault({ rootToken: 'root' });
  const { url, close } = await fake.listen();
  onTestFinished(() => close());
  const root = new VaultClient({ address: url, token: 'root' });
  return { fake, service: await startService(root, postgresConnection('database.invalid'), cwd) };
}

export interface Load {
  /** Requests that got a 200 response. */
  requests: number;
  handshakes: number;
  /** From the start to the last response. */
  seconds: number;
  readonly serials: Set<string>;
  readonly users: Set<string>;
  readonly failures: string[];
}

/**
 * Opens connections on a fixed schedule, however slow the responses are. Each makes a full handshake and sends its requests
 * 100 ms apart, so some are open when the certificate changes. Every tenth request uses transit.
 */
export async function putLoad(
  service: Service,
  { perSecond, perConnection }: { perSecond: number; perConnection: number },
  isDone: (load: Load, scheduledSeconds: number) => boolean,
): Promise<Load> {
  const load: Load = {
    requests: 0,
    handshakes: 0,
    seconds: 0,
    serials: new Set(),
    users: new Set(),
    failures: [],
  };
  const startMs = performance.now();
  const send = async (index: number, agent: Agent): Promise<void> => {
    const { status, serial, body } = await service.visit(index % 10 === 0 ? '/' : '/readyz', agent);
    if (status !== 200) throw new Error(`status ${status}`);
    load.requests++;
    load.serials.add(serial);
    load.seconds = (performance.now() - startMs) / 1000;
    if (index % 10 !== 0) return;
    const { ticket, databaseUser } = JSON.parse(body);
    expect(ticket).toMatch(/^vault:v1:/);
    load.users.add(databaseUser);
  };
  const connect = async (first: number): Promise<void> => {
    const agent = new Agent({ keepAlive: true, maxCachedSessions: 0 });
    try {
      await send(first, agent);
      load.handshakes++;
      for (let next = 1; next < perConnection; next++) {
        await setTimeout(100);
        await send(first + next, agent);
      }
    } catch (error) {
      load.failures.push(String(error));
    } finally {
      agent.destroy();
    }
  };
  const connections: Promise<void>[] = [];
  for (
    let index = 0;
    !isDone(load, index / perSecond) && load.failures.length === 0;
    index += perConnection
  ) {
    const earlyMs = startMs + (index * 1000) / perSecond - performance.now();
    if (earlyMs > 0) await setTimeout(earlyMs);
    connections.push(connect(index));
  }
  await Promise.all(connections);
  return load;
}
