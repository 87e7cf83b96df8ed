import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { createFakeVault } from '../../../support/fakes.ts';

async function withBatchLease() {
  const fake = createFakeVault({ rootToken: 'root', storage: 'raft', seed: 1 });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: 'root' });
  await fake.seed({
    mounts: { database: 'database' },
    policies: { all: 'path "*" { capabilities = ["read", "update", "sudo"] }' },
    writes: [
      { path: 'database/config/db', data: { plugin_name: 'influxdb-database-plugin', allowed_roles: 'app' } },
      { path: 'database/roles/app', data: { db_name: 'db' } },
    ],
  });
  const parent = (await vault.auth.token.create({ policies: ['all'], ttl: '1h' })).client_token;
  const batch = await vault.withToken(parent).auth.token.create({ type: 'batch', ttl: '1h' });
  const secret = await vault.withToken(batch.client_token).read('database/creds/app');
  return { fake, vault, parent, leaseId: secret?.lease_id ?? '' };
}

it("a batch token's lease is revoked with the parent again after a reset", async () => {
  const { fake, vault, parent, leaseId } = await withBatchLease();
  const mark = fake.mark();
  for (let round = 0; round < 2; round++) {
    await vault.sys.leases.lookup(leaseId);
    await vault.auth.token.revoke(parent);
    await expect(vault.sys.leases.lookup(leaseId)).rejects.toThrow('invalid lease');
    fake.reset(mark);
  }
});
