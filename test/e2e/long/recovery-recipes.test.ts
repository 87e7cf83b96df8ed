import { expect, it } from 'vitest';
import { findLeader, unsealNode, withRootToken } from '../../../src/lifecycle/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { startHardenedCluster } from '../live/hardened-cluster.ts';
import { startTransitSeal } from '../live/transit-seal.ts';

describeOnServers('the recipe "Nobody can log in" in docs/reference/recovery-steps.md', flavor => {
  it('enables generate-root without a token on three nodes, uses it, and disables it again', {
    timeout: 600_000,
  }, async () => {
    await using cluster = await startHardenedCluster(flavor);
    const { vault, members } = cluster;
    const { keys: shares, root_token } = await cluster.bootstrap();
    await vault.withToken(root_token).write('auth/token/revoke-self', {});

    async function restartAll(generateRootWithoutToken: boolean): Promise<void> {
      for (const node of members) {
        await cluster.restartWith(node.id, { generateRootWithoutToken });
        await unsealNode(node.vault, shares);
        await findLeader(vault, { timeoutMs: 60_000 });
      }
    }
    const listPolicies = () => withRootToken(vault, shares, root => root.sys.policies.list());
    async function expectDefault(): Promise<void> {
      // Vault 1 never requires a token for generate-root.
      if (flavor.id.startsWith('vault-1.')) expect(await listPolicies()).toContain('default');
      else
        await expect(listPolicies()).rejects.toThrow(
          /disable_unauthed_generate_root|enable_unauthenticated_access/,
        );
    }

    await expectDefault();
    await restartAll(true);
    expect(await listPolicies()).toContain('default');
    await restartAll(false);
    await expectDefault();
  });
});

describeOnServers('the section "With auto-unseal" in docs/recovery.md', flavor => {
  it('a node keeps serving while its KMS is down, but cannot restart', async () => {
    await using kms = await startTransitSeal(flavor);
    await using cluster = await startHardenedCluster(flavor, {
      nodes: 1,
      env: kms.env,
      config: { seal: kms.seal },
    });
    const { root_token } = await cluster.bootstrap({ init: { recovery_shares: 3, recovery_threshold: 2 } });
    await kms.first.kill();
    expect(await cluster.vault.withToken(root_token).sys.policies.list()).toContain('default');
    await expect(cluster.first.restart()).rejects.toThrow('exited during startup');
  });
});
