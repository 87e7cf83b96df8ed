import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import type { ClusterNode } from '../../../src/cluster/cluster-node.ts';
import { bootstrapCluster } from '../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { planRecovery } from '../../../src/lifecycle/disaster-recovery/plan-recovery.ts';
import { addNode } from '../../../src/lifecycle/members/add-node.ts';
import { removeNode } from '../../../src/lifecycle/members/change-member.ts';
import { joinNode } from '../../../src/lifecycle/members/join-node.ts';
import { surveyCluster } from '../../../src/lifecycle/survey/survey-cluster.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';
import { initAndUnseal, type ServerNode, startCluster } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { waitUntil } from '../../servers/wait-until.ts';
import { failure } from '../../support/failure.ts';
import { startTransitSeal } from './transit-seal.ts';

type Four = readonly [ServerNode, ServerNode, ServerNode, ServerNode];

const named = ({ id, address }: ServerNode): ClusterNode => ({ id, vault: new VaultClient({ address }) });

async function restartAs(node: ServerNode, id: string, { wipe = true } = {}): Promise<void> {
  await node.kill();
  const config = readFileSync(node.configPath, 'utf8');
  writeFileSync(node.configPath, config.replace(/node_id = ".*"/, `node_id = "${id}"`));
  if (wipe) {
    rmSync(node.dataDir, { recursive: true });
    mkdirSync(node.dataDir);
  }
  await node.start();
}

describeOnServers('a node with the wrong node_id', flavor => {
  it('fails addNode (on Vault, before a member is evicted), and the advice in the error repairs the cluster', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 4 });
    showLogsIfThisTestFails(cluster);
    const [first, second, third, copy] = cluster.nodes as Four;
    const { keys: shares, rootToken: token } = await initAndUnseal({
      ...cluster,
      nodes: [first, second, third],
    });
    const vault = new VaultClient({ address: first.address, nodes: [second.address, third.address], token });
    await vault.raft.autopilot.configure({ server_stabilization_time: '1s' });
    const members = async (): Promise<string[]> =>
      (await vault.raft.configuration()).servers.map(one => `${one.node_id} ${one.address}`).sort();
    const before = await members();
    await restartAs(copy, 'node2');

    const declared = await failure(joinNode({ ...named(copy), id: 'node2' }, { member: vault, shares }));
    expect(declared.message).toContain('node2 is a running member');
    expect(await members()).toEqual(before);

    const error = await failure(addNode(vault, named(copy), { shares }));
    if (flavor.product === 'vault') {
      expect(error).toMatchObject({ code: 'INVALID_INPUT' });
      expect(error.message).toContain('with the node_id of the member node2');
    } else {
      expect(error).toMatchObject({ code: 'NOT_CONVERGED' });
      expect(error.message).toContain(`member node2 changed from ${new URL(second.clusterAddress).host} to`);
      await copy.kill();
      await removeNode(vault, 'node2', { stepDown: true });
      await restartAs(second, 'node2');
      await addNode(vault, named(second), { shares });
    }
    expect(await members()).toEqual(before);

    await restartAs(copy, 'mistyped');
    expect((await failure(addNode(vault, named(copy), { shares }))).message).toContain('has gained mistyped');
    await addNode(vault, { ...named(copy), id: 'mistyped' }, { shares });
  }, 180_000);

  it('fails joinNode under auto-unseal, and the error names the member whose raft address changed', async () => {
    const transit = await startTransitSeal(flavor);
    onTestFinished(() => transit.stop());
    const { type, ...settings } = transit.seal;
    const lines = Object.entries(settings).map(([name, value]) => `${name} = "${value}"`);
    const extra = `seal "${type}" {\n${lines.join('\n')}\n}`;
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, extra, env: transit.env });
    showLogsIfThisTestFails(cluster);
    const [first, second, copy] = cluster.nodes as Four;
    const members = { ...cluster, nodes: [first, second] };
    const { rootToken: token } = await initAndUnseal(members, { autoUnseal: true });
    await restartAs(copy, 'node2');
    const member = new VaultClient({ address: first.address, token });
    const error = await failure(joinNode(named(copy), { member }));
    expect(error.message).toContain('the raft address of the member node2 changed');
  }, 120_000);

  it('fails a bootstrap in which two new nodes have the same ID', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(cluster);
    await restartAs(cluster.node('node3'), 'node2');
    const plan = { init: { secret_shares: 1, secret_threshold: 1 }, onKeys: () => {} };
    const error = await failure(bootstrapCluster(cluster.nodes.map(named), plan));
    expect(error.message).toMatch(/does not list node3|node_id of the member node2|member node2 changed/);
  }, 120_000);
});

describeOnServers('an unsealed node that cannot become active', flavor => {
  it.each([
    ['a changed node_id', 'not part of stable configuration'],
    ['an audit file that it cannot open', 'post-unseal setup failed'],
  ])(
    'logs the line that planRecovery tells the operator to look for, if the cause is %s',
    async (cause, line) => {
      await using cluster = await startCluster({ flavor: flavor.id, allowApiAudit: true });
      showLogsIfThisTestFails(cluster);
      const { first: node } = cluster;
      const { keys, rootToken: token } = await initAndUnseal(cluster);
      const vault = new VaultClient({ address: node.address, token });
      const folder = join(node.folder, 'trail');
      if (cause.includes('audit')) {
        mkdirSync(folder);
        await vault.sys.audit.enable('file', { type: 'file', options: { file_path: join(folder, 'log') } });
        rmSync(folder, { recursive: true });
        writeFileSync(folder, '');
      }
      await restartAs(node, cause.includes('node_id') ? 'renamed' : node.id, { wipe: false });
      await unsealNode(vault, keys);
      await waitUntil(`the log has "${line}"`, async () => node.logTail(500).includes(line));
      const { steps } = planRecovery(await surveyCluster(vault, { timeoutMs: 4000 }));
      expect(steps).toContainEqual(expect.stringContaining(`"${line}"`));
    },
    90_000,
  );
});
