import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import {
  addNode,
  demoteNode,
  promoteNode,
  restoreSnapshot,
  takeBackup,
} from '../../../src/lifecycle/index.ts';
import { initAndUnseal, type ServerNode, startCluster } from '../../servers/index.ts';
import { describeOnServer, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';

describeOnServer('openbao-2.7.2', 'non-voters after a restore', flavor => {
  it('members take the roles that they had in the snapshot, and demoteNode and promoteNode change them back', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, timing: 'restore' });
    showLogsIfThisTestFails(cluster);
    const [first, ...others] = cluster.nodes as readonly [ServerNode, ServerNode, ServerNode];
    const { keys: shares, rootToken: token } = await initAndUnseal({ ...cluster, nodes: [first] });
    const vault = new VaultClient({ address: first.address, nodes: others.map(node => node.address), token });
    const add = ({ id, address }: ServerNode, nonVoter: boolean) =>
      addNode(vault, { id, vault: new VaultClient({ address }) }, { shares, nonVoter });
    const store = new MemoryStore();
    const nonVoters = async () =>
      (await vault.raft.configuration()).servers
        .filter(server => !server.voter)
        .map(server => server.node_id);

    await add(others[0], false);
    const withoutNonVoter = await takeBackup(vault, store);
    await add(others[1], true);
    const withNonVoter = await takeBackup(vault, store);
    expect(await nonVoters()).toEqual(['node3']);

    await restoreSnapshot(vault, () => store.read(withoutNonVoter.snapshot));
    await expect.poll(nonVoters, { timeout: 60_000 }).toEqual([]);
    await demoteNode(vault, 'node3', { stepDown: true });
    expect(await nonVoters()).toEqual(['node3']);

    await promoteNode(vault, 'node3');
    await restoreSnapshot(vault, () => store.read(withNonVoter.snapshot));
    await expect.poll(nonVoters, { timeout: 60_000 }).toEqual(['node3']);
    await promoteNode(vault, 'node3');
    expect(await nonVoters()).toEqual([]);
  }, 300_000);
});
