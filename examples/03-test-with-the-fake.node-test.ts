/**
 * Tests with the fake and node:test: one server in process, one on a port, and a cluster that loses its
 * leader.
 *
 *   node --import tsx --test examples/03-test-with-the-fake.node-test.ts
 */
import assert from 'node:assert/strict';
import { get } from 'node:http';
import { describe, test } from 'node:test';
import { createFakeCluster, createFakeVault } from '@org/vault-lifecycle/testing';
import { SecretReader } from './03-secret-reader.ts';

const role = { role_id: 'app', secret_id: 'app-secret' };

function seededVault(): ReturnType<typeof createFakeVault> {
  const vault = createFakeVault({ rootToken: 'root' });
  vault.seed({
    policies: { app: 'path "secret/data/app/*" { capabilities = ["read"] }' },
    approle: { app: { ...role, token_policies: ['app'] } },
    kv: { 'secret/app/db': { password: 'correct horse' } },
  });
  return vault;
}

describe('one server', () => {
  test('in process', async () => {
    const vault = seededVault();
    const secrets = new SecretReader(vault.url, role, vault.fetch);
    assert.deepEqual(await secrets.read('app/db'), { password: 'correct horse' });
  });

  test('on a port of 127.0.0.1', async () => {
    await using vault = seededVault();
    const { url } = await vault.listen();
    assert.deepEqual(await new SecretReader(url, role).read('app/db'), { password: 'correct horse' });
  });

  test('behind an http.Agent: no port, and LIST works', async () => {
    const vault = seededVault();
    const keys = await new Promise<string[]>((resolve, reject) => {
      const options = { method: 'LIST', agent: vault.agent(), headers: { 'X-Vault-Token': 'root' } };
      get(`${vault.url}/v1/secret/metadata/app`, options, response => {
        let text = '';
        response.on('data', part => {
          text += part;
        });
        response.on('end', () => resolve(JSON.parse(text).data.keys));
      }).on('error', reject);
    });
    assert.deepEqual(keys, ['db']);
  });
});

test('a cluster continues without its leader', async () => {
  const cluster = createFakeCluster({ seed: 7 });
  cluster.initAndUnseal();
  const first = cluster.leader()?.id ?? '';
  cluster.kill(first);
  cluster.clock.advanceUntil(() => cluster.leader() !== undefined, '30s');
  assert.notEqual(cluster.leader()?.id, first);
  assert.equal((await cluster.lb('health')('/v1/sys/health')).status, 200);
});
