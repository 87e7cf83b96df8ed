/**
 * Makes a cluster out of servers that were just started, and leaves no root token behind.
 *
 *   npx tsx examples/01-bootstrap.ts keys.json node1=https://10.0.0.1:8200 node2=https://10.0.0.2:8200 node3=...
 *
 * The names are the `node_id`s of the servers' configuration. Run it again after a failure, with
 * `KEYS=keys.json` in the environment: it goes on where it stopped.
 */
import { readFileSync } from 'node:fs';
import { VaultClient } from '@org/vault-lifecycle';
import { bootstrapCluster, KeysNotHandedOverError } from '@org/vault-lifecycle/lifecycle';
import { keyFile } from '@org/vault-lifecycle/node';

const [path = 'keys.json', ...list] = process.argv.slice(2);
const nodes = list.map(item => {
  const [id = '', address = ''] = item.split('=');
  return { id, vault: new VaultClient({ address }) };
});
const earlier =
  process.env['KEYS'] === undefined ? undefined : JSON.parse(readFileSync(process.env['KEYS'], 'utf8'));

try {
  const report = await bootstrapCluster(
    nodes,
    {
      init: { secret_shares: 5, secret_threshold: 3 },
      onKeys: earlier === undefined ? await keyFile(path) : () => {},
      mounts: { secret: { type: 'kv', options: { version: '2' } } },
      policies: { app: 'path "secret/data/app/*" { capabilities = ["read"] }' },
      appRoles: { approle: { app: { token_policies: ['app'], token_ttl: '20m', token_max_ttl: '8h' } } },
    },
    {
      onEvent: ({ step, status, node = '', detail = '' }) => console.log(step, status, node, detail),
      ...(earlier !== undefined && { shares: earlier.keys, token: earlier.root_token }),
      signal: AbortSignal.timeout(5 * 60_000),
    },
  );
  console.table(report.nodes);
} catch (error) {
  if (error instanceof KeysNotHandedOverError) {
    // The keys are in the error and nowhere else. Whatever you do here, do not let them go.
    console.error('The keys could not be stored. Storing them beside the program instead.');
    const rescue = await keyFile(`rescued-${process.pid}.json`);
    await rescue(error.takeKeys());
  }
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
