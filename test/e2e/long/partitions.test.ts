import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { waitUntil } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { startFaultyCluster } from './faulty-cluster.ts';
import { observe } from './observers.ts';

const slow = { timeout: 600_000, retry: 0 };
const lostIf = (lost: boolean): number => (lost ? Number.POSITIVE_INFINITY : 0);

describeOnServers('surveys, watches, sessions and backups report the true cluster state', flavor => {
  it('when the leader is partitioned from the other nodes, but clients still reach it', slow, async () => {
    const cluster = await startFaultyCluster(flavor, 'pipe');
    const { leader, writer, ...seen } = await observe(cluster);
    cluster.network.delayMs = (...ends) => lostIf(ends.includes(leader.id) && !ends.includes('client'));

    await seen.untilProblems(`voter-lost ${leader.id}`, 'quorum-at-risk');
    expect((await seen.untilFindings('RFT-3')).leader).not.toBe(leader.address);
    await writer.untilAcknowledged();
    expect(await seen.backUp()).toBe('taken');
    await seen.expectRecovery();
  });

  it('when the leader can receive but not send', slow, async () => {
    const cluster = await startFaultyCluster(flavor, 'pipe');
    const { leader, writer, ...seen } = await observe(cluster);
    cluster.network.delayMs = from => lostIf(from === leader.id);

    await seen.untilProblems(
      `node-down ${leader.address} unreachable`,
      `voter-lost ${leader.id}`,
      'quorum-at-risk',
    );
    await seen.untilFindings('NODE-1', 'RFT-3');
    await writer.untilAcknowledged();
    expect(await seen.backUp()).toBe('taken');
    await seen.expectRecovery();
  });

  it('when all nodes are partitioned from each other', slow, async () => {
    const cluster = await startFaultyCluster(flavor, 'pipe');
    const { session, ...seen } = await observe(cluster);
    cluster.network.delayMs = (...ends) => lostIf(!ends.includes('client'));

    await seen.untilProblems('no-leader');
    await seen.untilFindings('NODE-2');
    expect(await seen.backUp()).not.toBe('taken');
    await waitUntil('the session is no longer ready', () => !session.health().ready);
    await seen.expectRecovery();
  });

  it('when clients and one standby have a round trip of 2 s', slow, async () => {
    const cluster = await startFaultyCluster(flavor, 'pipe');
    const { standby, writer, events, ...seen } = await observe(cluster);
    cluster.network.delayMs = (...ends) => (ends.includes('client') || ends.includes(standby.id) ? 1000 : 0);

    for (let count = 0; count < 3; count++) await writer.untilAcknowledged();
    // A slow Vault standby reports that its connection to the leader is unhealthy.
    const cutOff = flavor.product === 'vault' ? [standby.address] : [];
    const { nodes } = await seen.untilFindings(...cutOff.map(() => 'NODE-1'));
    expect(nodes.map(node => node.state).sort()).toEqual(['active', 'standby', 'standby']);
    expect(nodes.filter(node => node.cutOff).map(node => node.address)).toEqual(cutOff);
    expect(await seen.backUp()).toBe('taken');
    await seen.untilProblems();
    expect(events.filter(({ type }) => type === 'clock-skew')).toEqual([]);
    await seen.expectRecovery();
  });

  it("when the leader's data disk is full", slow, async () => {
    const cluster = await startFaultyCluster(flavor, 'pipe');
    const { leader, writer, events, ...seen } = await observe(cluster);
    leader.dataDisk.fill();

    // The database has free pages at first. Then the node falls behind or exits, depending on which of its two files is
    // hit.
    const isLost = (): boolean => events.some(({ key }) => key === `voter-lost ${leader.id}`);
    const kv = cluster.root.kv('secret');
    await kv.write('large', { bytes: randomBytes(200_000).toString('hex') }).catch(() => {});
    await waitUntil('the voter is reported as lost', isLost, { timeoutMs: 90_000 });
    const ended = cluster.servers.node(leader.id).pid === undefined;
    await seen.untilFindings(...(ended ? ['NODE-1'] : []), 'RFT-3');
    await writer.untilAcknowledged();
    expect(await seen.backUp()).toBe('taken');
    await seen.expectRecovery();
  });

  it.for([
    ['hangs', 'pipe', 'audit-stalled'],
    ['has a full disk', 'disk', 'leader-failing'],
  ] as const)('when the audit device %s', slow, async ([, target, problem]) => {
    const cluster = await startFaultyCluster(flavor, target);
    const { leader, session, ...seen } = await observe(cluster);
    for (const node of cluster.nodes) node.auditTarget.fill();

    await seen.untilProblems(`${problem} ${leader.address}`);
    await seen.untilFindings('AUD-8');
    expect(await seen.backUp()).not.toBe('taken');
    await waitUntil('the session is no longer ready', () => !session.health().ready);
    await seen.expectRecovery();
  });
});
