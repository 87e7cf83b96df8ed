import { expect } from 'vitest';
import type { ClusterNode } from '../../../../../src/cluster/cluster-node.ts';
import { addNode } from '../../../../../src/lifecycle/index.ts';
import { bringBack, expectHealthy } from '../expect-healthy.ts';
import { type Row, settle, timeoutMs } from '../row.ts';
import { startWriter } from '../start-writer.ts';

export const join: Row = {
  request: 'the share that completes a join',
  cluster: { spares: 1 },
  async run(cell) {
    const { cluster, aim, note } = cell;
    const { shares } = cluster;
    await cluster.client().raft.autopilot.configure({ server_stabilization_time: '1s' });
    await using writer = await startWriter(cluster);
    const cut = cluster.cut({ ...aim, request: /^(PUT|POST) \/v1\/sys\/unseal$/, nth: 2 });
    const node = cluster.clients(cut).at(-1) as ClusterNode;
    const add = () => settle(cell, addNode(cluster.client(cut), node, { shares }, { timeoutMs }));
    const { error } = await add();
    await cut.over();
    note(`between two writes: unknown, the share got ${cut.outcome}`);

    if (error === undefined)
      expect((await cluster.client().raft.configuration()).servers).toContainEqual(
        expect.objectContaining({ node_id: node.id, voter: true }),
      );
    if (cut.killed !== undefined) expect(await bringBack(cut.killed, shares)).toBe(true);
    if (error !== undefined) expect((await add()).error).toBeUndefined();
    await expectHealthy(cluster, shares);
    await writer.expectNothingLost();
  },
};
