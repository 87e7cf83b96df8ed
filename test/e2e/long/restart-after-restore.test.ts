/** The steps of a restore's report, followed to the letter, leave a cluster in which every node can be restarted. */
import { mkdirSync, rmSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import {
  addNode,
  findLeader,
  type RestoreReport,
  removeNode,
  restoreSnapshot,
} from '../../../src/lifecycle/index.ts';
import {
  type Flavor,
  flavors,
  initAndUnseal,
  plainRequest,
  type ServerNode,
  selectedFlavors,
  startCluster,
  unsealWith,
  waitUntil,
} from '../../servers/index.ts';
import { describeOnServer, describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';

const tlsRecord = 'sys/raw/core/raft/tls';
const patient = { timeoutMs: 60_000 };
const polling = { timeout: 30_000 };

async function start(flavor: Flavor, count: number) {
  const extra = 'raw_storage_endpoint = true';
  const cluster = await startCluster({ flavor: flavor.id, nodes: count, timing: 'restore', extra });
  onTestFinished(() => cluster.stop());
  showLogsIfThisTestFails(cluster);
  const { keys: shares, rootToken: token } = await initAndUnseal(cluster);
  const { nodes } = cluster;
  const vault = new VaultClient({
    address: cluster.first.address,
    nodes: nodes.map(({ address }) => address),
    token,
  });
  await vault.sys.mounts.enable('secret', { type: 'kv' });
  const leader = () => findLeader(vault, patient);
  const save = async () =>
    new Uint8Array(await new Response(await (await leader()).raft.snapshot()).arrayBuffer());
  const restart = async (node: ServerNode) => {
    await node.restart();
    await unsealWith(node, shares);
  };
  const indexOf = async (node: ServerNode) =>
    Number((await plainRequest(node, 'GET', 'sys/leader')).body?.['raft_applied_index'] ?? 0);

  const acknowledged: string[] = [];
  let writes = 0;
  /** Writes a new secret through any node that accepts it. */
  const tryWrite = async () => {
    const path = `secret/${++writes}`;
    for (const node of nodes) {
      const request = plainRequest(node, 'POST', path, { token, body: { path }, timeoutMs: 2000 });
      if ((await request.catch(() => undefined))?.status === 204) return acknowledged.push(path) > 0;
    }
    return false;
  };
  /** Returns the ids of the nodes that do not apply a new write within `ms`. */
  const lagging = async (ms: number, among = nodes) => {
    await waitUntil('a write succeeds', tryWrite, patient);
    const goal = Number((await (await leader()).sys.leader()).raft_committed_index);
    for (const endMs = Date.now() + ms; ; await setTimeout(200)) {
      const indexes = await Promise.all(among.map(indexOf));
      const behind = among.filter((_, at) => (indexes[at] as number) < goal).map(({ id }) => id);
      if (behind.length === 0 || Date.now() > endMs) return behind;
    }
  };

  async function follow({ nextSteps, leader }: RestoreReport) {
    const running = nodes.filter(({ pid }) => pid !== undefined);
    for (const step of nextSteps) {
      const named = nodes.filter(({ address }) => step.includes(address));
      if (step.startsWith('restart every node, the standbys first')) {
        const isLeader = (node: ServerNode) => Number(node.address === leader);
        for (const node of running.toSorted((a, b) => isLeader(a) - isLeader(b))) {
          await restart(node);
          await tryWrite();
        }
      } else if (step.startsWith('restart and unseal')) for (const node of named) await restart(node);
      else if (step.startsWith('wait for a leader')) expect(await lagging(30_000, running)).toEqual([]);
      else if (step.includes('Do not unseal it, but replace it')) {
        const [node] = named as [ServerNode];
        await removeNode(vault, node.id);
        rmSync(node.dataDir, { recursive: true });
        mkdirSync(node.dataDir);
        await node.start();
        const empty = { id: node.id, vault: new VaultClient({ address: node.address }) };
        await addNode(vault, empty, { shares });
      }
    }
  }

  async function expectEveryNodeRestarts() {
    for (const node of nodes) {
      expect(await lagging(30_000)).toEqual([]);
      await restart(node);
    }
    expect(await lagging(30_000)).toEqual([]);
    for (const { address } of nodes)
      for (const path of acknowledged)
        expect((await vault.withNode(address).read(path))?.data).toEqual({ path });
  }

  return { nodes, vault, shares, token, save, restart, lagging, follow, expectEveryNodeRestarts };
}

type Started = Awaited<ReturnType<typeof start>>;

/**
 * Servers rotate their raft TLS key once a day, so the snapshot gets another cluster's key instead. Running nodes load a
 * restored key only if its rotation counter differs from theirs, which is 0.
 */
async function saveWithOtherKey(flavor: Flavor, { vault, save }: Started, counter: number) {
  const other = await start(flavor, 1);
  const read = async (from: VaultClient) => String(Object((await from.read(tlsRecord))?.data).value);
  const [current, key] = await Promise.all([read(vault), read(other.vault)]);
  await other.nodes[0]?.kill();
  // A standby loads what the record holds every ten seconds, and loads the current key again just as soon.
  await vault.write(tlsRecord, { value: key.replace('"term":0', `"term":${counter}`) });
  const snapshot = await save();
  await vault.write(tlsRecord, { value: current });
  if (counter !== 0) await setTimeout(11_000);
  return snapshot;
}

const states = ({ nodes }: RestoreReport) => nodes.map(({ state, stale }) => (stale ? 'stale' : state));

describeOnServers('a restore that replaces the raft TLS key', flavor => {
  it('keeps a restarted node from rejoining until all nodes are restarted, as nextSteps advises', async () => {
    const cluster = await start(flavor, 3);
    const report = await restoreSnapshot(cluster.vault, await saveWithOtherKey(flavor, cluster, 0));
    expect(report.state).toBe('restart-needed');
    await cluster.restart(cluster.nodes[2] as ServerNode);
    expect(await cluster.lagging(10_000)).toEqual(['node3']);

    await cluster.follow(report);
    await cluster.expectEveryNodeRestarts();
  });

  it('still advises restarting every node when the same snapshot is restored again', async () => {
    const cluster = await start(flavor, 3);
    const snapshot = await saveWithOtherKey(flavor, cluster, 0);
    // The snapshot of another cluster would be that of another leader too.
    await (await findLeader(cluster.vault)).sys.stepDown();
    await setTimeout(5000);
    await findLeader(cluster.vault, patient);
    await restoreSnapshot(cluster.vault, snapshot);
    expect((await restoreSnapshot(cluster.vault, snapshot)).nextSteps[0]).toMatch(/^restart every node/);
  });

  it.for([0, 2])('advises replacing a node that was down (restored key term: %i)', async counter => {
    const cluster = await start(flavor, 3);
    await cluster.nodes[2]?.kill();
    await cluster.follow(
      await restoreSnapshot(cluster.vault, await saveWithOtherKey(flavor, cluster, counter)),
    );
    await cluster.expectEveryNodeRestarts();
  });
});

/** Describes tests for what only some of the selected servers have. */
function describeIf(has: (flavor: Flavor) => boolean, name: string, body: (flavor: Flavor) => void) {
  for (const id of selectedFlavors()) if (has(flavors[id])) describeOnServer(id, name, body);
}

const reloadsStandbys = ({ product }: Flavor) => product === 'openbao';
const hasNamespaceSeals = ({ id }: Flavor) => id.startsWith('openbao-2.7');

describeIf(reloadsStandbys, 'restoreSnapshot with the option shares', flavor => {
  it('needs no restart if the standbys that it seals and unseals rejoin with the restored raft TLS key', async () => {
    const cluster = await start(flavor, 3);
    const { vault, shares } = cluster;
    const report = await restoreSnapshot(vault, await saveWithOtherKey(flavor, cluster, 2), { shares });
    expect(report).toMatchObject({ state: 'applied', nextSteps: [] });
    await cluster.expectEveryNodeRestarts();
  });

  it.for(['first', 'second'])('reports a standby that cannot rejoin (%s restore)', async run => {
    const cluster = await start(flavor, 3);
    const { vault, shares } = cluster;
    const snapshot = await saveWithOtherKey(flavor, cluster, 0);
    // After a first run, the cluster stores the snapshot's key and still uses its own.
    if (run === 'second') await restoreSnapshot(vault, snapshot);
    const report = await restoreSnapshot(vault, snapshot, { shares });
    expect(states(report)).toEqual(['applied', 'stale', 'stale']);
    expect(await cluster.lagging(3000)).toEqual(['node2']);

    await cluster.follow(report);
    await cluster.expectEveryNodeRestarts();
  });
});

describeIf(hasNamespaceSeals, 'a restore of a namespace with its own seal', flavor => {
  async function startWithNamespace() {
    const cluster = await start(flavor, 1);
    const { vault } = cluster;
    const empty = await cluster.save();
    const seal = 'seal "shamir" {\n shares = 1\n threshold = 1\n}';
    const [key] = Object((await vault.write('sys/namespaces/team', { seal }))?.data).key_shares;
    const unseal = async () => {
      await (await findLeader(vault, patient)).write('sys/namespaces/team/unseal', { key });
      await expect.poll(() => vault.read('team/sys/mounts'), polling).toBeDefined();
    };
    await unseal();
    await vault.write('team/sys/mounts/kv', { type: 'kv' });
    const expectLaterWriteSurvives = async () => {
      await vault.write('team/kv/db', { written: 'later' });
      await cluster.restart(cluster.nodes[0] as ServerNode);
      await unseal();
      expect((await vault.read('team/kv/db'))?.data).toEqual({ written: 'later' });
    };
    return { ...cluster, empty, unseal, expectLaterWriteSurvives, snapshot: await cluster.save() };
  }

  it('needs no restart if the namespace has the same keys as in the snapshot', async () => {
    const { vault, snapshot, expectLaterWriteSurvives } = await startWithNamespace();
    expect((await restoreSnapshot(vault, snapshot)).state).toBe('applied');
    await expectLaterWriteSurvives();
  });

  it('is rejected after a keyring rotation until the namespace is sealed, and then loses no later write', async () => {
    const { vault, snapshot, follow, unseal, expectLaterWriteSurvives } = await startWithNamespace();
    await vault.write('team/sys/rotate/keyring', {});
    const { message } = await failure(restoreSnapshot(vault, snapshot, { force: true }));
    expect(message).toMatch(/namespace team\/ .*seal that namespace, and retry/);

    await vault.write('sys/namespaces/team/seal', {});
    const report = await restoreSnapshot(vault, snapshot);
    expect(report.nextSteps.at(-1)).toContain('unseal every namespace');
    await follow(report);
    await unseal();
    await expectLaterWriteSurvives();
  });

  it('advises sealing the namespace first if an earlier restore removed it but left its keyring loaded', async () => {
    const { vault, empty, snapshot, follow, unseal, expectLaterWriteSurvives } = await startWithNamespace();
    await vault.write('team/sys/rotate/keyring', {});
    await restoreSnapshot(vault, empty);
    const report = await restoreSnapshot(vault, snapshot);
    expect(report.nextSteps[0]).toMatch(/^seal every namespace/);
    await vault.write('sys/namespaces/team/seal', {});
    await follow(report);
    await unseal();
    await expectLaterWriteSurvives();
  });
});
