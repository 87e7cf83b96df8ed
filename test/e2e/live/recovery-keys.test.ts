import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { withRootToken } from '../../../src/seal/root-token/with-root-token.ts';
import { rehearseShares } from '../../../src/seal/shares/rehearse-shares.ts';
import { startCluster } from '../../servers/index.ts';
import { installServer } from '../../servers/install-server.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';

const command = 'bao operator rotate-keys -init -target=recovery -key-shares=5 -key-threshold=3';

describeOnServers('a cluster without recovery keys', ({ id, product }) => {
  // Vault has no static seal, and does not initialize without recovery keys.
  it.runIf(product === 'openbao')('gets them from the command that the errors name', async () => {
    const extra = `seal "static" {\ncurrent_key_id = "a"\ncurrent_key = "${'ab'.repeat(32)}"\n}`;
    await using cluster = await startCluster({ flavor: id, storage: 'inmem', extra });
    const { address } = cluster.first;
    const anonymous = new VaultClient({ address });
    const body = { recovery_shares: 0, recovery_threshold: 0 };
    const { root_token } = await anonymous.request('PUT /sys/init', { body });
    await expect.poll(async () => (await anonymous.sys.health()).state, { timeout: 30_000 }).toBe('active');
    const vault = anonymous.withToken(root_token);
    const policiesWith = (shares: readonly string[]): Promise<readonly string[]> =>
      withRootToken(vault, shares, async root => (await root.auth.token.lookupSelf()).policies);

    const unrelated = ['ab'.repeat(33)];
    expect((await failure(rehearseShares(vault, unrelated))).message).toContain(`"${command}"`);
    expect((await failure(policiesWith(unrelated))).message).toContain(`"${command}"`);

    const { path } = await installServer(id);
    const env = { HOME: process.env['HOME'], BAO_ADDR: address, BAO_TOKEN: root_token };
    const { stdout } = await promisify(execFile)(path, command.split(' ').slice(1), { env });
    const shares = stdout.match(/(?<=^Key \d: )\S+/gm) ?? [];
    expect(shares).toHaveLength(5);
    expect(await policiesWith(shares.slice(2))).toEqual(['root']);
  });
});
