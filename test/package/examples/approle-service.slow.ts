import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, expect, test } from 'vitest';
import { createFakeVault } from '../../../src/testing/index.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const running: ChildProcess[] = [];
const folders: string[] = [];

afterEach(() => {
  for (const child of running.splice(0)) child.kill('SIGKILL');
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

interface Service {
  /** Its output so far. */
  readonly output: string;
  readonly ended: Promise<number | null>;
  kill(signal: NodeJS.Signals): void;
  /** Where it listens. */
  url(): Promise<string>;
}

function start(args: readonly string[], environment: Readonly<Record<string, string>> = {}): Service {
  const file = 'examples/02-approle-service.ts';
  // tsx is loaded into the service's own process, so that a signal reaches the service and not a wrapper.
  const child = spawn(process.execPath, ['--import', 'tsx', file, ...args], {
    cwd: root,
    env: { PATH: process.env['PATH'] ?? '', ...environment },
  });
  running.push(child);
  let output = '';
  child.stdout.on('data', (part: Buffer) => {
    output += part;
  });
  child.stderr.on('data', (part: Buffer) => {
    output += part;
  });
  const ended = new Promise<number | null>(resolve => child.once('exit', code => resolve(code)));
  return {
    get output() {
      return output;
    },
    ended,
    kill: signal => child.kill(signal),
    async url() {
      await expect.poll(() => output, { timeout: 120_000 }).toContain('"event":"listening"');
      return `http://127.0.0.1:${/"port":(\d+)/.exec(output)?.[1]}`;
    },
  };
}

function credentials(fakeUrl: string, secretId: string): Record<string, string> {
  const folder = mkdtempSync(join(tmpdir(), 'service-'));
  folders.push(folder);
  const SECRET_ID_FILE = join(folder, 'secret-id');
  writeFileSync(SECRET_ID_FILE, `${secretId}\n`);
  return { VAULT_ADDR: fakeUrl, ROLE_ID: 'role', SECRET_ID_FILE, PORT: '0' };
}

function seededVault(): ReturnType<typeof createFakeVault> {
  const vault = createFakeVault();
  vault.seed({
    policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' },
    approle: { app: { role_id: 'role', secret_id: 'canary-secret-id', token_policies: ['app'] } },
    kv: { 'secret/app': { greeting: 'good morning' } },
  });
  return vault;
}

function tokensOf(vault: ReturnType<typeof createFakeVault>): number {
  return vault.inspect.tokens().filter(({ policies }) => policies.includes('app')).length;
}

test('02-approle-service --demo serves requests, exits, and leaves no token behind', {
  timeout: 240_000,
}, async () => {
  const service = start(['--demo']);
  expect(await service.ended).toBe(0);
  expect(service.output).toContain('GET /healthz 200 {"alive":true}');
  expect(service.output).toMatch(/GET \/readyz 200 \{"state":"fresh"/);
  expect(service.output).toContain('GET / 200 {"greeting":"hello","from":"server","ageMs":0}');
  expect(service.output).toMatch(/GET \/ 200 \{"greeting":"hello","from":"cache"/);
  expect(service.output).toContain('tokens left behind: 0');
  expect(service.output).not.toContain('demo-secret');
});

test('02-approle-service revokes its token on SIGTERM, and exits with 0', { timeout: 240_000 }, async () => {
  await using vault = seededVault();
  const { url } = await vault.listen();
  const service = start([], credentials(url, 'canary-secret-id'));
  const response = await fetch(`${await service.url()}/`);
  expect(await response.json()).toMatchObject({ greeting: 'good morning', from: 'server' });
  expect(tokensOf(vault)).toBe(1);
  service.kill('SIGTERM');
  expect(await service.ended).toBe(0);
  expect(tokensOf(vault)).toBe(0);
  expect(service.output).not.toContain('canary');
});

test('02-approle-service keeps serving from its cache while the server is sealed', {
  timeout: 240_000,
}, async () => {
  await using vault = seededVault();
  const { url } = await vault.listen();
  const service = start([], credentials(url, 'canary-secret-id'));
  const address = await service.url();
  await fetch(`${address}/`);
  vault.faults.on({ path: '*' }).respond(503, { errors: ['Vault is sealed'] });
  const response = await fetch(`${address}/`);
  expect(await response.json()).toMatchObject({ greeting: 'good morning', from: 'cache' });
  expect((await fetch(`${address}/readyz`)).status).toBe(200);
  service.kill('SIGTERM');
  expect(await service.ended).toBe(0);
});

test('02-approle-service exits with 1 after one login if its secret_id is rejected', {
  timeout: 240_000,
}, async () => {
  await using vault = seededVault();
  const { url } = await vault.listen();
  const service = start([], credentials(url, 'canary-wrong'));
  expect(await service.ended).toBe(1);
  expect(service.output).toContain('CREDENTIALS_REJECTED');
  expect(service.output).not.toContain('canary');
  expect(vault.requests.match({ path: 'auth/approle/login' })).toHaveLength(1);
});
