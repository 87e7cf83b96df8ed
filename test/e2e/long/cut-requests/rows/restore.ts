import { buffer } from 'node:stream/consumers';
import { expect } from 'vitest';
import { restoreSnapshot } from '../../../../../src/lifecycle/index.ts';
import { plainRequest, type ServerNode, waitUntil } from '../../../../servers/index.ts';
import { bringBack, expectHealthy } from '../expect-healthy.ts';
import { hasLogged } from '../plain-node.ts';
import { replaceInPlace } from '../replace-in-place.ts';
import { type Row, settle, timeoutMs } from '../row.ts';

export const restore: Row = {
  request: "a restore's upload",
  cluster: { timing: 'restore' },
  async run(cell) {
    const { cluster, aim, note } = cell;
    const { shares, servers, token } = cluster;
    const vault = cluster.client();
    await vault.raft.autopilot.configure({ server_stabilization_time: '1s' });
    await vault.write('sys/mounts/secret', { type: 'kv' });
    await vault.write('secret/before-backup', { isKept: true });
    const snapshot = await buffer(await vault.raft.snapshot());
    await vault.write('secret/after-backup', { isKept: false });
    const dataOf = (node: ServerNode): Promise<'restored' | 'previous'> =>
      waitUntil(`${node.id} serves reads`, async () => {
        const read = async (path: string) => (await plainRequest(node, 'GET', path, { token })).status;
        if ((await read('secret/before-backup')) !== 200) return undefined;
        return ({ 404: 'restored', 200: 'previous' } as const)[await read('secret/after-backup')];
      });
    const receiver = await cluster.leader();
    const hasInstalled = (): boolean => hasLogged(receiver, 'restored user snapshot');
    // The leader's first write is the snapshot itself, which is no raft entry.
    const cut = cluster.cut({
      ...aim,
      request: /^POST .*\/raft\/snapshot$/,
      when: aim.fault === 'kill' ? hasInstalled : undefined,
    });
    const { value, error } = await settle(
      cell,
      restoreSnapshot(cluster.client(cut), snapshot, { timeoutMs }),
      ({ state }) => state,
    );
    await cut.over();
    // A server responds before it restores, so after a lost response the outcome is still open.
    await waitUntil('the leader has installed the snapshot', hasInstalled);
    const data = await dataOf(await cluster.leader());
    const isAlone = data === 'previous';
    note(
      `between two writes: ${isAlone ? 'yes' : 'no'}, the leader logged the snapshot, and the cluster has the ${data} data`,
    );

    if (value !== undefined) expect([data, value.shares?.valid]).toEqual(['restored', 'same']);
    else if (error.code === 'RESTORE_NOT_APPLIED') expect(data).toBe('previous');
    else expect(error.message).toMatch(/it is unknown whether|may still apply it/);
    if (isAlone && error?.message.includes('replace it')) await replaceInPlace(cluster, receiver);
    for (const node of servers.nodes) expect(await bringBack(node, shares)).toBe(true);
    await expectHealthy(cluster, shares);
    for (const node of servers.nodes) expect(await dataOf(node), node.id).toBe(data);
  },
};
