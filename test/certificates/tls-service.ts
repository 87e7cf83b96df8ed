import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { createSecureContext } from 'node:tls';
import { expect, onTestFinished } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { startKubernetes } from '../logins/kubernetes-stand-in.ts';
import { createUserSql, type PostgresConnection } from '../servers/start-postgres.ts';
import { mountPki, visit, workshop } from './tools.ts';

export interface Service {
  visit(path: string): ReturnType<typeof visit>;
  /** Sends SIGTERM and returns the exit code. */
  stop(): Promise<number>;
}

const policy = `
path "pki/issue/web" { capabilities = ["update"] }
path "transit/encrypt/app" { capabilities = ["update"] }
path "database/creds/app" { capabilities = ["read"] }`;

/** Prepares a server for examples/06-tls-service.ts, and starts that in a process of its own. Certificates last 15 s. */
export async function startService(root: VaultClient, connection: PostgresConnection): Promise<Service> {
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
  const engine = await mountPki(root, 'pki', { ttl: '15s', no_store: true });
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
    cwd: new URL('../..', import.meta.url),
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  const ended = once(child, 'exit');
  const port = await new Promise<number>((resolve, reject) => {
    child.on('exit', code => reject(new Error(`the service ended with ${code}`)));
    createInterface(child.stdout).on('line', line => {
      const { type, address } = JSON.parse(line);
      if (type === 'listening') resolve(address.port);
      if (/failed|expired/.test(type)) console.error(line);
    });
  });
  return {
    visit: path => visit({ ...trust, port, path }),
    async stop() {
      child.kill('SIGTERM');
      return (await ended)[0];
    },
  };
}

export interface Load {
  requests: number;
  seconds: number;
  readonly serials: Set<string>;
  readonly users: Set<string>;
  readonly failures: string[];
}

/** Sends requests at a fixed rate, 50 at a time at most. Each makes a full handshake, and every tenth uses transit. */
export async function putLoad(
  service: Service,
  perSecond: number,
  isDone: (load: Load) => boolean,
): Promise<Load> {
  const load: Load = { requests: 0, seconds: 0, serials: new Set(), users: new Set(), failures: [] };
  const startMs = performance.now();
  const send = async (index: number): Promise<void> => {
    await setTimeout(Math.max(0, startMs + (index * 1000) / perSecond - performance.now()));
    const { status, serial, body } = await service.visit(index % 10 === 0 ? '/' : '/readyz');
    if (status !== 200) throw new Error(`status ${status}`);
    load.serials.add(serial);
    load.seconds = (performance.now() - startMs) / 1000;
    if (index % 10 !== 0) return;
    const { ticket, databaseUser } = JSON.parse(body);
    expect(ticket).toMatch(/^vault:v1:/);
    load.users.add(databaseUser);
  };
  await Promise.all(
    Array.from({ length: 50 }, async () => {
      while (!isDone(load) && load.failures.length === 0)
        await send(load.requests++).catch(error => load.failures.push(String(error)));
    }),
  );
  return load;
}
