import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { findLeader } from '../../../src/cluster/find-leader.ts';
import { addNode, demoteNode } from '../../../src/lifecycle/index.ts';
import { describeOnServer, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { startHardenedCluster } from '../live/hardened-cluster.ts';
import { startTransitSeal } from '../live/transit-seal.ts';

describeOnServer('openbao-2.7.2', 'addNode with nonVoter, for nodes that join by themselves', flavor => {
  it('warns about a node without retry_join_as_non_voter until it is demoted, and not about one with it', async () => {
    await using kms = await startTransitSeal(flavor);
    await using cluster = await startHardenedCluster(flavor, { env: kms.env, config: { seal: kms.seal } });
    showLogsIfThisTestFails(cluster);
    const configured = cluster.node('node3');
    await configured.kill();
    const config = readFileSync(configured.configPath, 'utf8');
    writeFileSync(configured.configPath, config.replace(/node_id .*/, '$&\nretry_join_as_non_voter = true'));
    await configured.start();
    const first = cluster.vault.withNode(cluster.first.address);
    const { root_token: token } = await first.sys.init({ recovery_shares: 1, recovery_threshold: 1 });
    await findLeader(first, { timeoutMs: 60_000 });
    const vault = first.withToken(token);
    const members = async () => (await vault.raft.configuration()).servers;
    await expect.poll(members, { timeout: 30_000 }).toHaveLength(3);

    const nodeOf = (id: string) => ({ id, vault: cluster.vault.withNode(cluster.node(id).address) });
    const nextSteps = async (id: string) => (await addNode(vault, nodeOf(id), { nonVoter: true })).nextSteps;
    expect(await nextSteps('node2')).toEqual([expect.stringContaining('"demoteNode"')]);
    expect(await nextSteps('node3')).toEqual([]);

    await addNode(vault, nodeOf('node2'), {});
    await demoteNode(vault, 'node2');
    expect(await nextSteps('node2')).toEqual([]);
    expect((await vault.raft.autopilot.state())?.non_voters?.toSorted()).toEqual(['node2', 'node3']);
  }, 240_000);
});
