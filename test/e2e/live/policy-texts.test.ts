import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { isVaultError } from '../../../src/core/errors.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { lintRejects, policyTexts } from '../../unit/policy/policy-texts.ts';

describeOnServers('lintPolicy', flavor => {
  it('rejects exactly the policies that the server rejects', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    const { rootToken } = await initAndUnseal(cluster);
    const root = new VaultClient({ address: cluster.first.address, token: rootToken });
    const wrong: string[] = [];
    for (const text of policyTexts) {
      const rejection = await root.sys.policies.write('app', text).catch(error => {
        if (!isVaultError(error, 'INVALID_REQUEST')) throw error;
        return error.message;
      });
      if (lintRejects(text, flavor.id) !== (rejection !== undefined))
        wrong.push(`${text}: ${rejection ?? 'stored'}`);
    }
    expect(wrong).toEqual([]);
  });
});
