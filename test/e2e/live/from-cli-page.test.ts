import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { unsealNode } from '../../../src/lifecycle/index.ts';
import { outputOf } from '../../package/examples/migration-pages.ts';
import { editedProgram } from '../../package/examples/run-on-fake.ts';
import { startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';

const opening = `
  import { VaultClient } from '@org/vault-lifecycle';
  import { fromEnv } from '@org/vault-lifecycle/node';
  const vault = new VaultClient(fromEnv());
  const shares = process.env.SHARES.split(',');`;

describeOnServers('docs/from-cli.md, with a private CA,', flavor => {
  it('joins two nodes, and takes one snapshot with each of its two jobs', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, tls: true });
    const { folder, first, nodes, caPem: ca = '' } = cluster;
    writeFileSync(join(folder, 'ca.pem'), ca);
    const leader = new VaultClient({ address: first.address, tls: { ca }, retry: { forMs: 60_000 } });
    const { keys, root_token } = await leader.sys.init({ secret_shares: 3, secret_threshold: 2 });
    await unsealNode(leader, keys);
    const root = leader.withToken(root_token);
    await root.sys.mounts.list();
    const run = (program: string, VAULT_ADDR: string, more = {}) =>
      outputOf(
        { language: 'ts', code: opening + program },
        { folder, env: { VAULT_ADDR, VAULT_CACERT: 'ca.pem', SHARES: keys.join(), ...more } },
      );

    const joinProgram = editedProgram('from-cli.md', 'raft.join', { 'https://10.0.0.1:8200': first.address });
    for (const { address } of nodes.slice(1)) await run(joinProgram, address);
    expect((await root.raft.configuration()).servers).toHaveLength(3);

    const snapshots = () => readdirSync(folder).filter(name => name.endsWith('.snap'));
    const token = { VAULT_TOKEN: root_token };
    for (const { address } of nodes) await run(editedProgram('from-cli.md', 'is_self', {}), address, token);
    expect(snapshots()).toHaveLength(1);
    await run(editedProgram('from-cli.md', 'leader_address', {}), cluster.node('node2').address, token);
    expect(snapshots()).toHaveLength(2);
  });
});
