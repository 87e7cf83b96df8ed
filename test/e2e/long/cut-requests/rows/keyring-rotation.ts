import { expect } from 'vitest';
import { rotateKeyring } from '../../../../../src/lifecycle/index.ts';
import { plainRequest, type ServerNode, waitUntil } from '../../../../servers/index.ts';
import { describeWrites, readRecords, writtenSince } from '../evidence.ts';
import { bringBack, expectHealthy } from '../expect-healthy.ts';
import { appliedIndexOf, healthOf, untilCaughtUp } from '../plain-node.ts';
import { type Row, settle, timeoutMs } from '../row.ts';
import { startWriter } from '../start-writer.ts';

const writes = {
  keyring: /^core\/keyring$/,
  'root key copy': /^core\/(root-key|master)$/,
  'upgrade key': /^core\/upgrade\//,
};

export const keyringRotation: Row = {
  request: 'a keyring rotation',
  cluster: {},
  async run(cell) {
    const { cluster, aim, note } = cell;
    const { shares, servers } = cluster;
    await using writer = await startWriter(cluster);
    const before = await readRecords(cluster);
    const cut = cluster.cut({ ...aim, request: /^(PUT|POST) \/v1\/sys\/rotate(\/keyring)?$/ });
    const { value, error } = await settle(cell, rotateKeyring(cluster.client(cut), { timeoutMs }));
    await cut.over();
    // A node that is elected without the new key seals itself, so one pass may not be enough.
    const leader = await waitUntil('a node is active', async () => {
      for (const node of servers.nodes) {
        if (node.pid !== undefined && (await healthOf(node)) === 503) note(`${node.id} has sealed itself`);
        expect(await bringBack(node, shares)).toBe(true);
      }
      return await cluster.leader(5000);
    });
    note(describeWrites(writtenSince(before, await readRecords(cluster)), writes));

    if (value !== undefined) expect((await cluster.client().sys.keyStatus()).term).toBe(value.term);
    if (error?.message.includes('restart each standby'))
      for (const node of servers.nodes.filter(other => other !== leader)) {
        expect(await bringBack(node, shares)).toBe(true);
        await untilHasKeyring(node, leader);
        await node.restart();
        expect(await bringBack(node, shares)).toBe(true);
        await untilCaughtUp(node, await cluster.leader());
      }
    await expectHealthy(cluster, shares);
    await writer.expectNothingLost();
  },
};

/** A node that has caught up without loading the new key cannot report its index, and says so. */
async function untilHasKeyring(node: ServerNode, leader: ServerNode): Promise<void> {
  const index = await appliedIndexOf(leader);
  await waitUntil(`${node.id} has stored the keyring`, async () => {
    const { body, text } = await plainRequest(node, 'GET', 'sys/leader');
    return text.includes('no decryption key') || Number(body?.['raft_applied_index']) >= index;
  });
}
