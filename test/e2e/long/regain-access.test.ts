import { expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { activeNode } from '../../../src/cluster/active-node.ts';
import { findRootTokens, rekeyCluster, unsealNode, withRootToken } from '../../../src/lifecycle/index.ts';
import { readCoreRecords } from '../../../src/seal/key-generation/read-key-generation.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { memoryStore } from '../../unit/seal/memory-store.ts';
import { startHardenedCluster } from '../live/hardened-cluster.ts';

const policiesOf = async (vault: VaultClient) => (await vault.auth.token.lookupSelf()).policies;

describeOnServers('three nodes whose tokens or shares are lost', flavor => {
  it('generate a root token with the break-glass login, or without a token after a rolling restart', {
    timeout: 600_000,
  }, async () => {
    await using cluster = await startHardenedCluster(flavor);
    const { vault, members } = cluster;
    let credentials = { role_id: '', secret_id: '' };
    const { keys, root_token } = await cluster.bootstrap({
      emergencyLogin: true,
      deliver({ role_id, secret_id = '' }) {
        credentials = { role_id, secret_id };
      },
    });
    await vault.withToken(root_token).auth.token.revokeSelf();
    const { client_token } = await vault.auth.approle('emergency').login(credentials);
    expect(await withRootToken(vault.withToken(client_token), keys, policiesOf)).toEqual(['root']);

    for (const member of members) {
      await cluster.restartWith(member.id, { generateRootWithoutToken: true });
      await unsealNode(member.vault, keys);
    }
    expect(await withRootToken(vault, keys, findRootTokens)).toEqual([]);
  });

  it('get a new encryption key, which old snapshots lack, from rekeyCluster with compromised: true', {
    timeout: 600_000,
  }, async () => {
    await using cluster = await startHardenedCluster(flavor);
    const { keys: shares, root_token } = await cluster.bootstrap();
    const vault = cluster.vault.withToken(root_token);
    await rekeyCluster(vault, {
      backup: false,
      shares,
      secret_shares: 3,
      secret_threshold: 2,
      keyStore: memoryStore(),
      compromised: true,
    });
    const records = await readCoreRecords(await activeNode(vault, { where: 'test' }), undefined);
    expect(records?.has('core/upgrade/1')).toBe(false);
    expect(Buffer.from(records?.get('core/shamir-kek') ?? []).readUInt32BE()).toBe(2);
  });
});
