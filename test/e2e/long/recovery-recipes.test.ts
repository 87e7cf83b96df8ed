import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  addNode,
  findLeader,
  rehearseShares,
  restoreSnapshot,
  saveSnapshot,
  unsealNode,
  withRootToken,
} from '../../../src/lifecycle/index.ts';
import { fileSink, fileSource } from '../../../src/node/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { startHardenedCluster } from '../live/hardened-cluster.ts';
import { startTransitSeal } from '../live/transit-seal.ts';

describeOnServers('the recipe "Nobody can log in" in docs/recovery.md', flavor => {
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

describeOnServers('the recipe "Every disk is lost" in docs/recovery.md', flavor => {
  it.each(['shamir', 'transit'])(
    'restores three voters that have retry_join and a %s seal',
    { timeout: 600_000 },
    async seal => {
      await using kms = seal === 'transit' ? await startTransitSeal(flavor) : undefined;
      await using cluster = await startHardenedCluster(
        flavor,
        kms && { env: kms.env, config: { seal: kms.seal } },
      );
      const scheme = (shares: number) =>
        kms
          ? { recovery_shares: shares, recovery_threshold: shares }
          : { secret_shares: shares, secret_threshold: shares };
      const lost = await cluster.bootstrap({ init: scheme(2) });
      const shares = lost.recovery_keys ?? lost.keys;
      const vault = cluster.vault.withToken(lost.root_token);
      await vault.sys.policies.write('known', '# known');
      const snapshot = join(cluster.folder, 'raft.snap');
      await saveSnapshot(vault, fileSink(snapshot));
      for (const node of cluster.nodes) {
        await node.kill();
        rmSync(node.dataDir, { recursive: true });
        mkdirSync(node.dataDir);
      }

      await cluster.first.start();
      const first = cluster.vault.withNode(cluster.first.address);
      const temporary = await first.sys.init(scheme(1));
      if (!kms) await unsealNode(first, temporary.keys);
      await findLeader(first, { timeoutMs: 60_000 });
      await restoreSnapshot(first.withToken(temporary.root_token), fileSource(snapshot), { force: !kms });
      await cluster.first.restart();
      if (!kms) await unsealNode(first, shares);
      await findLeader(first, { timeoutMs: 60_000 });
      const restored = first.withToken(lost.root_token);
      expect(await restored.sys.policies.list()).toContain('known');
      expect((await rehearseShares(restored, shares)).proven).toHaveLength(2);

      for (const member of cluster.members.slice(1)) {
        await cluster.node(member.id).start();
        await addNode(restored, member, kms ? {} : { shares });
      }
      expect((await vault.raft.configuration()).servers.map(({ voter }) => voter)).toEqual([
        true,
        true,
        true,
      ]);
    },
  );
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
