/** An operator follows the advice of a restore that no leader can store. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { findLeader, restoreSnapshot } from '../../../src/lifecycle/index.ts';
import { initAndUnseal, type ServerNode, startCluster, unsealWith } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import { untilCaughtUp } from './cut-requests/plain-node.ts';

const polling = { timeout: 60_000, interval: 250 };

describeOnServers('a restore that no leader can store', flavor => {
  it('names the sealed node, keeps the data, and works with a dead voter once there is room', async () => {
    const servers = await startCluster({ flavor: flavor.id, nodes: 3, timing: 'restore' });
    onTestFinished(() => servers.stop());
    showLogsIfThisTestFails(servers);
    const { keys, rootToken: token } = await initAndUnseal(servers);
    const nodes = servers.nodes.map(({ address }) => address);
    const vault = new VaultClient({ address: servers.first.address, nodes, token });
    const leader = () => findLeader(vault, { timeoutMs: polling.timeout });

    async function leaderWith(value: string): Promise<ServerNode> {
      await expect
        .poll(async () => (await (await leader()).read('secret/app')).data, polling)
        .toEqual({ value });
      const active = await leader();
      await active.write('secret/other', { value });
      return servers.nodes.find(({ address }) => address === active.nodes[0])!;
    }

    await vault.sys.mounts.enable('secret', { type: 'kv' });
    await vault.write('secret/app', { value: 'backed up' });
    const snapshot = await buffer(await (await leader()).raft.snapshot());
    await vault.write('secret/app', { value: 'newer' });
    // A file in the place of this folder fails the same step as a full disk, and needs no privileges.
    const folderOf = ({ dataDir }: ServerNode): string => join(dataDir, 'raft', 'snapshots');
    function block(node: ServerNode): void {
      rmSync(folderOf(node), { recursive: true });
      writeFileSync(folderOf(node), '');
    }
    function unblock(node: ServerNode): void {
      rmSync(folderOf(node));
      mkdirSync(folderOf(node));
    }
    servers.nodes.forEach(block);

    for (let run = 0; run < 3; run++) {
      const active = await leaderWith('newer');
      expect(await failure(restoreSnapshot(vault, snapshot))).toMatchObject({
        code: 'RESTORE_NOT_APPLIED',
        message: expect.stringMatching(
          `${active.address} accepted the snapshot and sealed itself.*disk is full`,
        ),
      });
      await unsealWith(active, keys);
    }

    const active = await leaderWith('newer');
    // The leader backs off from a sealed node, so it takes seconds until that node counts towards the quorum again.
    for (const node of servers.nodes) await untilCaughtUp(node, active);
    await servers.nodes.find(node => node !== active)!.kill();
    const last = await leaderWith('newer');
    const [first = ''] = (await restoreSnapshot(vault, snapshot)).nextSteps;
    expect(first).toMatch(`it is unknown whether anything was restored: ${last.address} sealed itself`);
    expect(last.logTail(500)).toContain(/"(.+?)"/.exec(first)![1]);
    await unsealWith(last, keys);
    await leaderWith('newer');

    servers.nodes.forEach(unblock);
    await restoreSnapshot(vault, snapshot);
    await leaderWith('backed up');
  });
});
