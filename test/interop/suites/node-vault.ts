/**
 * Drives the unmodified npm package node-vault against the fake: through the in-memory agent, and through a port.
 *
 *   npx tsx test/interop/suites/node-vault.ts
 *
 * Installs the package from npm into a temporary folder.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import type { Agent } from 'node:http';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createFakeVault } from '../../../src/testing/index.ts';

interface VaultResponse {
  readonly data: Readonly<Record<string, unknown>>;
  readonly auth: { readonly client_token: string };
}

interface NodeVault {
  token: string;
  initialized(): Promise<{ readonly initialized: boolean }>;
  init(options: object): Promise<{ readonly keys: readonly string[]; readonly root_token: string }>;
  unseal(options: object): Promise<{ readonly sealed: boolean }>;
  mount(options: object): Promise<unknown>;
  write(path: string, data: object): Promise<VaultResponse>;
  read(path: string): Promise<VaultResponse>;
  list(path: string): Promise<VaultResponse>;
  enableAuth(options: object): Promise<unknown>;
  addPolicy(options: object): Promise<unknown>;
  addApproleRole(options: object): Promise<unknown>;
  getApproleRoleId(options: object): Promise<VaultResponse>;
  getApproleRoleSecret(options: object): Promise<VaultResponse>;
  approleLogin(options: object): Promise<VaultResponse>;
  tokenLookupSelf(): Promise<VaultResponse>;
}

type CreateNodeVault = (options: { endpoint: string; requestOptions?: { httpAgent: Agent } }) => NodeVault;

const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));
try {
  writeFileSync(join(folder, 'package.json'), '{"private":true}');
  execFileSync('npm', ['install', '--silent', '--no-audit', '--no-fund', 'node-vault'], { cwd: folder });
  const createClient = createRequire(join(folder, 'package.json'))('node-vault') as CreateNodeVault;
  for (const flavor of ['openbao-2.7', 'openbao-2.6', 'vault-2.0', 'vault-1.21'] as const) {
    for (const adapter of ['agent', 'listen'] as const) {
      await using vault = createFakeVault({ flavor, state: 'uninitialized' });
      const endpoint = adapter === 'listen' ? (await vault.listen()).url : vault.url;
      await use(
        createClient({
          endpoint,
          ...(adapter === 'agent' && { requestOptions: { httpAgent: vault.agent() } }),
        }),
      );
      console.log(
        `${flavor}, ${adapter}: init, unseal, mount, KV with list, policy, AppRole login: as it should be`,
      );
    }
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}

async function use(client: NodeVault): Promise<void> {
  assert.equal((await client.initialized()).initialized, false);
  const { keys, root_token: rootToken } = await client.init({ secret_shares: 3, secret_threshold: 2 });
  client.token = rootToken;
  await client.unseal({ key: keys[0], secret_shares: 1 });
  assert.equal((await client.unseal({ key: keys[1] })).sealed, false);
  await client.mount({ mount_point: 'secret', type: 'kv', options: { version: '2' }, description: '' });
  await client.write('secret/data/app/db', { data: { password: 'correct horse' } });
  assert.deepEqual((await client.list('secret/metadata/app')).data, { keys: ['db'] });
  await client.addPolicy({ name: 'app', rules: 'path "secret/data/app/*" { capabilities = ["read"] }' });
  await client.enableAuth({ mount_point: 'approle', type: 'approle' });
  await client.addApproleRole({ role_name: 'app', policies: 'app' });
  const { data: role } = await client.getApproleRoleId({ role_name: 'app' });
  const { data: secret } = await client.getApproleRoleSecret({ role_name: 'app' });
  const login = await client.approleLogin({ role_id: role['role_id'], secret_id: secret['secret_id'] });
  client.token = login.auth.client_token;
  assert.deepEqual((await client.read('secret/data/app/db')).data['data'], { password: 'correct horse' });
  assert.deepEqual((await client.tokenLookupSelf()).data['policies'], ['app', 'default']);
  await assert.rejects(client.write('secret/data/app/db', { data: {} }), /permission denied/);
}
