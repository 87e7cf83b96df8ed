import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { addNode, restoreSnapshot, takeBackup } from '../../../src/lifecycle/index.ts';
import { initAndUnseal, type ServerNode, startCluster } from '../../servers/index.ts';
import { describeOnServer, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';

describeOnServer('openbao-2.7.2', 'a node that joins after a restore', flavor => {
  it('is named in the next steps of addNode while it still serves the mounts from before the restore', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 2, timing: 'restore' });
    showLogsIfThisTestFails(cluster);
    const [first, second] = cluster.nodes as readonly [ServerNode, ServerNode];
    const { keys: shares, rootToken: token } = await initAndUnseal({ ...cluster, nodes: [first] });
    const vault = new VaultClient({ address: first.address, token });
    const node = { id: second.id, vault: new VaultClient({ address: second.address }) };
    const store = new MemoryStore();
    const { snapshot } = await takeBackup(vault, store);
    const add = async (): Promise<{ stale: boolean; nextSteps: readonly string[] }> => {
      // As a non-voter, the node can restart while the leader keeps its quorum.
      const { nextSteps } = await addNode(vault, node, { shares, nonVoter: true });
      const mounts = await node.vault.withToken(token).withReads('any').sys.mounts.list();
      return { stale: 'later/' in mounts, nextSteps };
    };
    const stale = { stale: true, nextSteps: [expect.stringContaining('restart and unseal node2')] };
    const current = { stale: false, nextSteps: [] };

    await vault.sys.mounts.enable('later', { type: 'kv' });
    const value = 'x'.repeat(16_000);
    for (let round = 0; round < 100; round++)
      await Promise.all(Array.from({ length: 30 }, (_, key) => vault.write(`later/${key}`, { value })));
    await restoreSnapshot(vault, () => store.read(snapshot));
    // The node keeps the old mounts only if it loads them before it has replayed the log, which is a race.
    const joined = await add();
    expect(joined).toEqual(joined.stale ? stale : current);

    // A node that is a standby during the restore always keeps them.
    if (!joined.stale) {
      // A restore of the first snapshot would make the node a voter.
      const withNonVoter = await takeBackup(vault, store);
      await vault.sys.mounts.enable('later', { type: 'kv' });
      await expect.poll(async () => (await add()).stale, { timeout: 30_000 }).toBe(true);
      await restoreSnapshot(vault, () => store.read(withNonVoter.snapshot));
      expect(await add()).toEqual(stale);
    }

    await second.restart();
    expect(await add()).toEqual(current);
  });
});
