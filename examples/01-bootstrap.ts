/**
 * Bootstraps a cluster from empty servers. Run the same command again after a failure, a replaced server or a
 * changed plan: it is idempotent.
 *
 *   npx tsx examples/01-bootstrap.ts keys.json node1=https://10.0.0.1:8200 node2=... node3=...
 *
 * The names are the `node_id`s in the servers' configuration. Beside `keys.json` it writes the credentials of
 * each role, such as `keys.json.admin`. Whoever has that file can administer the cluster.
 *
 * It ends by revoking the root token, and with it that token's child tokens and leases.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { VaultClient } from '@org/vault-lifecycle';
import { bootstrapCluster, KeysNotHandedOverError } from '@org/vault-lifecycle/lifecycle';
import { keyFile } from '@org/vault-lifecycle/node';

const [path = 'keys.json', ...list] = process.argv.slice(2);
const nodes = list.map(item => {
  const [id = '', address = ''] = item.split('=');
  return { id, vault: new VaultClient({ address }) };
});

try {
  const report = await bootstrapCluster(
    nodes,
    {
      init: { secret_shares: 5, secret_threshold: 3 },
      keyStore: await keyFile(path), // writes the keys of a new cluster, and reads them in later runs
      mounts: { secret: { type: 'kv', options: { version: '2' } } },
      policies: {
        admin: 'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }',
        app: 'path "secret/data/app/*" { capabilities = ["read"] }',
      },
      appRoles: {
        approle: {
          admin: { token_policies: ['admin'], token_ttl: '20m' },
          app: { token_policies: ['app'], token_ttl: '20m', token_max_ttl: '8h' },
        },
      },
      deliver: ({ role, role_id, secret_id }) =>
        writeFileSync(`${path}.${role}`, JSON.stringify({ role_id, secret_id }), {
          mode: 0o600,
          flush: true,
        }),
      admin: async vault => {
        const { client_token } = await vault.auth
          .approle()
          .login(JSON.parse(readFileSync(`${path}.admin`, 'utf8')));
        return vault.withToken(client_token);
      },
    },
    {
      onEvent: ({ step, status, node = '', detail = '' }) => console.log(step, status, node, detail),
      signal: AbortSignal.timeout(5 * 60_000),
    },
  );
  console.table(report.nodes);
  for (const step of report.nextSteps) console.log(`To do: ${step}`);
} catch (error) {
  if (error instanceof KeysNotHandedOverError) {
    // The keys are only in this error. Store them before you do anything else.
    console.error('The keys could not be stored. Storing them in the current folder instead.');
    const rescue = await keyFile(`rescued-${process.pid}.json`);
    await rescue(error.takeKeys());
  }
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
