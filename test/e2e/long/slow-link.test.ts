import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { findLeader, restoreSnapshot, saveSnapshot, streamSink } from '../../../src/lifecycle/index.ts';
import { fileSink } from '../../../src/node/index.ts';
import { untilReplicated } from '../../../src/seal/until-replicated.ts';
import { plainRequest, type ServerNode, waitUntil } from '../../servers/index.ts';
import { describeOnServers, showLogsOfFailedTests } from '../../servers/vitest/index.ts';
import { type FaultyCluster, startFaultyCluster } from './faulty-cluster.ts';
import type { DelayMs } from './faulty-network.ts';

const slow = { timeout: 300_000, retry: 0 };
const highLatency: DelayMs = (...ends) => (ends.includes('client') ? 1000 : 0);

describeOnServers('for a client with a round trip of 2 s', flavor => {
  let cluster: FaultyCluster;
  let address: string;
  let leader: ServerNode;
  let file: string;
  showLogsOfFailedTests(() => cluster.servers, 10);
  beforeAll(async () => {
    cluster = await startFaultyCluster(flavor, 'pipe', 'restore');
    file = join(cluster.servers.folder, 'vault.snap');
  });
  beforeEach(async () => {
    cluster.network.heal();
    await waitUntil(
      'all nodes are healthy',
      async () => {
        const { data } = await cluster.root.read<{ failure_tolerance: number }>(
          'sys/storage/raft/autopilot/state',
        );
        return data.failure_tolerance === 1;
      },
      { timeoutMs: 90_000 },
    );
    [address = ''] = (await findLeader(cluster.root, { timeoutMs: 60_000 })).nodes;
    leader = cluster.servers.nodes[cluster.root.nodes.indexOf(address)] as ServerNode;
  });
  afterAll(() => cluster?.stop());

  it('findLeader finds the leader in a single poll', slow, async () => {
    cluster.network.delayMs = highLatency;
    expect((await findLeader(cluster.root)).nodes).toEqual([address]);
  });

  it('untilReplicated waits for a lagging standby', slow, async () => {
    const { root, network, servers } = cluster;
    const standby = servers.nodes.find(node => node !== leader) as ServerNode;
    const applied = async (node: ServerNode): Promise<number> =>
      Number((await plainRequest(node, 'GET', 'sys/leader')).body?.['raft_applied_index']);
    const heldUntilMs = performance.now() + 7000;
    network.delayMs = (from, to) =>
      highLatency(from, to) ||
      (to === standby.id && performance.now() < heldUntilMs ? Number.POSITIVE_INFINITY : 0);
    await root.withNode(address).write('cubbyhole/a', { written: true });
    const written = await applied(leader);
    await untilReplicated(root);
    expect(await applied(standby)).toBeGreaterThanOrEqual(written);
  });

  it.for(['with', 'without'])(
    'restoreSnapshot confirms the restore on every node, using a token %s cubbyhole access',
    slow,
    async kind => {
      const root = cluster.root.withNode(address);
      const policy = 'path "sys/storage/raft/*" { capabilities = ["read", "update", "sudo"] }';
      await root.write('sys/policies/acl/restore', { policy });
      const { auth } = await root.write('auth/token/create', {
        policies: ['restore'],
        no_default_policy: kind === 'without',
      });
      await root.write('cubbyhole/a', { saved: true });
      await saveSnapshot(root, fileSink(file + kind));
      await root.write('cubbyhole/a', { saved: false });

      cluster.network.delayMs = highLatency;
      const report = await restoreSnapshot(
        cluster.root.withToken(auth?.client_token),
        readFileSync(file + kind),
        { timeoutMs: 60_000 },
      );
      const standby = flavor.product === 'openbao' ? 'stale' : 'applied';
      expect(report.nodes.map(({ state, stale }) => (stale ? 'stale' : state)).sort()).toEqual([
        'applied',
        standby,
        standby,
      ]);
      expect((await cluster.root.read('cubbyhole/a')).data).toEqual({ saved: true });
    },
  );

  it('saveSnapshot fails if the leader steps down during the download', slow, async () => {
    const { root, network, token } = cluster;
    const depose = async (): Promise<void> => {
      await plainRequest(leader, 'PUT', 'sys/step-down', { token });
      await waitUntil(
        'it has stepped down',
        async () => (await plainRequest(leader, 'GET', 'sys/health')).status !== 200,
      );
    };
    let deposed: Promise<void> | undefined;
    network.delayMs = highLatency;
    const sink = new WritableStream<Uint8Array>({ write: () => (deposed ??= depose()) });
    await expect(saveSnapshot(root, streamSink(sink), { attempts: 1 })).rejects.toThrow(
      'lost leadership during the download',
    );
  });
});
