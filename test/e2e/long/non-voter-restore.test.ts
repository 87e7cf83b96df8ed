import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { addNode, promoteNode, restoreSnapshot, takeBackup } from '../../../src/lifecycle/index.ts';
import { initAndUnseal, type ServerNode, startCluster } from '../../servers/index.ts';
import { describeOnServer, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';

describeOnServer('openbao-2.7.2', 'a restore of a snapshot with other permanent non-voters', flavor => {
  it('names the member that autopilot promotes or demotes, and the advised call gives it its role back', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, timing: 'restore' });
    showLogsIfThisTestFails(cluster);
    const [first, ...others] = cluster.nodes as readonly [ServerNode, ServerNode, ServerNode];
    const { keys: shares, rootToken: token } = await initAndUnseal({ ...cluster, nodes: [first] });
    const vault = new VaultClient({ address: first.address, nodes: others.map(node => node.address), token });
    const add = ({ id, address }: ServerNode, nonVoter: boolean) =>
      addNode(vault, { id, vault: new VaultClient({ address }) }, { shares, nonVoter });
    const store = new MemoryStore();
    const restore = async ({ snapshot }: { snapshot: string }) =>
      (await restoreSnapshot(vault, () => store.read(snapshot))).nextSteps;
    const nonVoters = async () =>
      (await vault.raft.configuration()).servers.filter(({ voter }) => !voter).map(({ node_id }) => node_id);
    const untilNonVoters = (ids: string[]) => expect.poll(nonVoters, { timeout: 60_000 }).toEqual(ids);

    await add(others[0], false);
    const withoutNonVoter = await takeBackup(vault, store);
    await add(others[1], true);
    const withNonVoter = await takeBackup(vault, store);
    expect((await restore(withNonVoter)).join()).not.toMatch(/promote|demote/);

    expect((await restore(withoutNonVoter))[0]).toContain('call "raft.demote" for node3,');
    await untilNonVoters([]);
    await vault.raft.demote('node3');
    await untilNonVoters(['node3']);

    await promoteNode(vault, 'node3');
    expect((await restore(withNonVoter))[0]).toContain('call "raft.promote" for node3,');
    await untilNonVoters(['node3']);
    await vault.raft.promote('node3');
    await untilNonVoters([]);
  }, 300_000);
});
