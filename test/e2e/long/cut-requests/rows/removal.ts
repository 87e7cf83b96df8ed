import { expect } from 'vitest';
import { removeNode } from '../../../../../src/lifecycle/index.ts';
import { bringBack, expectHealthy } from '../expect-healthy.ts';
import { type Row, settle, timeoutMs } from '../row.ts';
import { startWriter } from '../start-writer.ts';

export const removal: Row = {
  request: 'a removal',
  cluster: {},
  async run(cell) {
    const { cluster, aim, note } = cell;
    const { shares, servers } = cluster;
    await using writer = await startWriter(cluster);
    const leader = await cluster.leader();
    const [leaving = leader] = servers.nodes.filter(node => node !== leader);
    const staying = servers.nodes.filter(node => node !== leaving);
    const isListed = async (): Promise<boolean> => {
      const vault = cluster.client().withNode((await cluster.leader()).address);
      return (await vault.raft.configuration()).servers.some(server => server.node_id === leaving.id);
    };
    const cut = cluster.cut({ ...aim, request: /\/remove-peer$/ });
    const remove = (stepDown = false) =>
      settle(cell, removeNode(cluster.client(cut), leaving.id, { timeoutMs, stepDown }));
    const { error } = await remove();
    await cut.over();

    if (cut.killed !== undefined) expect(await bringBack(cut.killed, shares)).toBe(true);
    const isStillListed = await isListed();
    note(
      `between two writes: no, it is one raft entry; the request got ${cut.outcome}, and the node is ${isStillListed ? 'still' : 'not'} listed`,
    );
    if (error === undefined) expect(isStillListed).toBe(false);
    // The node may have won the election that the cut has caused.
    else if (isStillListed) expect((await remove(true)).error).toBeUndefined();
    else
      expect(error.message).toMatch(
        new RegExp(`check the raft configuration.* stop the server ${leaving.id}`),
      );
    await leaving.kill();
    await expectHealthy(cluster, shares, { nodes: staying });
    await writer.expectNothingLost();
  },
};
