import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { planRecovery } from '../../../src/lifecycle/disaster-recovery/plan-recovery.ts';
import type { TroubledNode } from '../../../src/lifecycle/disaster-recovery/recovery-plan.ts';
import { renderRunbook } from '../../../src/lifecycle/disaster-recovery/render-runbook.ts';
import { demoteNode, removeNode } from '../../../src/lifecycle/members/change-member.ts';
import { joinNode } from '../../../src/lifecycle/members/join-node.ts';
import type { RaftServer } from '../../../src/raft/routes.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';
import { initAndUnseal, type ServerNode, startCluster, waitUntil } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';

/** Describes all nodes as an operator would if only one has survived. */
function onlyLeft(
  left: ServerNode,
  state: TroubledNode['state'],
  nodes: readonly ServerNode[],
  servers: readonly RaftServer[],
): TroubledNode[] {
  return nodes.map(node => ({
    id: node.id,
    address: node.address,
    clusterAddress: servers.find(server => server.node_id === node.id)?.address ?? '',
    state: node === left ? state : 'lost',
    storagePath: node.dataDir,
  }));
}

describeOnServers('quorum recovery with planRecovery', flavor => {
  it('keeps the data when peers.json revives the last of three nodes, and a new node can join', {
    timeout: 120_000,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(cluster);
    const { keys, rootToken } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
    const [survivor, ...dead] = cluster.nodes as [(typeof cluster.nodes)[0], ...typeof cluster.nodes];
    const vault = new VaultClient({ address: survivor.address, token: rootToken });
    await vault.sys.mounts.enable('kept', { type: 'kv' });
    await vault.kv1('kept').write('a', { value: 'still here' });
    const { servers } = await vault.raft.configuration();
    for (const node of dead) await node.kill();

    const plan = planRecovery({ nodes: onlyLeft(survivor, 'standby', cluster.nodes, servers) });
    expect(plan).toMatchObject({ action: 'peers-json', on: [survivor.id] });
    expect(renderRunbook(plan)).toContain(join(survivor.dataDir, 'raft', 'peers.json'));

    await survivor.stop();
    writeFileSync(join(survivor.dataDir, 'raft', 'peers.json'), plan.peersJson ?? '');
    await survivor.start();
    await unsealNode(vault, keys);
    await waitUntil('the survivor leads', async () => (await vault.sys.health()).state === 'active');
    expect(await vault.kv1('kept').read('a')).toEqual({ value: 'still here' });
    expect((await vault.raft.configuration()).servers.map(server => server.node_id)).toEqual([survivor.id]);

    // A lost node must rejoin with an empty data directory.
    const [again] = dead as [(typeof dead)[0]];
    rmSync(again.dataDir, { recursive: true });
    mkdirSync(again.dataDir);
    await again.start();
    const fresh = { id: again.id, vault: new VaultClient({ address: again.address }) };
    const listed = await joinNode(fresh, { member: vault, shares: keys });
    expect(listed).toMatchObject({ node_id: again.id, leader: false });
  });

  it('recovers the data from a node that was removed from raft, if all other nodes are lost', {
    timeout: 120_000,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 2 });
    showLogsIfThisTestFails(cluster);
    const { keys, rootToken } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
    const [leader, removed] = cluster.nodes as [(typeof cluster.nodes)[0], (typeof cluster.nodes)[0]];
    const root = new VaultClient({ address: leader.address, token: rootToken });
    await root.sys.mounts.enable('kept', { type: 'kv' });
    await root.kv1('kept').write('a', { value: 'still here' });
    const { servers } = await root.raft.configuration();
    const vault = new VaultClient({ address: removed.address, token: rootToken });
    await waitUntil('the follower has caught up', async () => {
      const [own, its] = await Promise.all([root.sys.leader(), vault.sys.leader()]);
      return Number(its.raft_applied_index) >= Number(own.raft_applied_index);
    });
    await removeNode(root, removed.id);
    if (flavor.product === 'vault')
      await waitUntil(
        'the node reports that it was removed',
        async () => (await vault.sys.health()).state === 'removed',
      );
    await leader.kill();

    const plan = planRecovery({ nodes: onlyLeft(removed, 'removed', cluster.nodes, servers) });
    expect(plan).toMatchObject({ action: 'peers-json', on: [removed.id] });
    const forgotten = join(removed.dataDir, 'raft', 'raft.db');
    expect(plan.steps[3]).toContain(`delete ${forgotten}`);
    await removed.stop();
    rmSync(forgotten);
    writeFileSync(join(removed.dataDir, 'raft', 'peers.json'), plan.peersJson ?? '');
    await removed.start();
    await unsealNode(vault, keys);
    await waitUntil('the node is active', async () => (await vault.sys.health()).state === 'active');
    expect(await vault.kv1('kept').read('a')).toEqual({ value: 'still here' });
    await vault.kv1('kept').write('b', { value: 'new' });
  });

  it.skipIf(flavor.product === 'vault')(
    'recovers the data from a non-voter if all voters are lost',
    {
      timeout: 120_000,
    },
    async () => {
      await using cluster = await startCluster({ flavor: flavor.id, nodes: 2 });
      showLogsIfThisTestFails(cluster);
      const { keys, rootToken } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
      const [voter, voteless] = cluster.nodes as [(typeof cluster.nodes)[0], (typeof cluster.nodes)[0]];
      const root = new VaultClient({ address: voter.address, token: rootToken });
      await root.sys.mounts.enable('kept', { type: 'kv' });
      await root.kv1('kept').write('a', { value: 'still here' });
      await demoteNode(root, voteless.id);
      const { servers } = await root.raft.configuration();
      await voter.kill();

      const plan = planRecovery({
        nodes: cluster.nodes.map(node => {
          const listed = servers.find(server => server.node_id === node.id);
          return {
            id: node.id,
            address: node.address,
            clusterAddress: listed?.address ?? '',
            state: node === voter ? 'lost' : 'standby',
            voter: listed?.voter === true,
          };
        }),
      });
      expect(plan).toMatchObject({ action: 'peers-json', on: [voteless.id] });
      await voteless.stop();
      writeFileSync(join(voteless.dataDir, 'raft', 'peers.json'), plan.peersJson ?? '');
      await voteless.start();
      const vault = new VaultClient({ address: voteless.address, token: rootToken });
      await unsealNode(vault, keys);
      await waitUntil('the node is active', async () => (await vault.sys.health()).state === 'active');
      expect(await vault.kv1('kept').read('a')).toEqual({ value: 'still here' });
      await vault.kv1('kept').write('b', { value: 'new' });
    },
  );
});
