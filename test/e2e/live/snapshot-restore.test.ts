import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { connect as connectTcp, createServer as createTcpServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { findLeader } from '../../../src/cluster/find-leader.ts';
import { restoreSnapshot } from '../../../src/lifecycle/restore/restore-snapshot.ts';
import { saveSnapshot } from '../../../src/lifecycle/snapshots/save-snapshot.ts';
import { fileSink, fileSource } from '../../../src/node/files/snapshot-file.ts';
import { spool } from '../../../src/node/files/spool.ts';
import { initAndUnseal, type ServerCluster, startCluster, unsealWith } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { combineAll } from '../../support/combine-all.ts';

const timeout = 120_000;

function clientOf(addresses: readonly string[], token: string): VaultClient {
  return new VaultClient({ address: addresses[0] as string, nodes: addresses, token });
}

/** Returns addresses that the nodes do not advertise: a unix socket for the first, and host names for the others. */
async function unusualAddresses(cluster: ServerCluster, folder: string): Promise<readonly string[]> {
  const socket = join(folder, 'node.sock');
  const [first, ...others] = cluster.nodes.map(node => new URL(node.address));
  const forwarder: Server = createTcpServer(incoming => {
    const outgoing = connectTcp(Number(first?.port), '127.0.0.1');
    incoming.pipe(outgoing).pipe(incoming);
    incoming.on('error', () => outgoing.destroy());
    outgoing.on('error', () => incoming.destroy());
  });
  await new Promise<void>(resolve => forwarder.listen(socket, resolve));
  onTestFinished(() => void forwarder.close());
  return [`unix://${socket}`, ...others.map(url => `http://localhost:${url.port}`)];
}

async function eventually(what: string, check: () => Promise<boolean>): Promise<void> {
  for (let turn = 0; turn < 300; turn++) {
    if (await check().catch(() => false)) return;
    await new Promise(resolve => setTimeout(resolve, 100));
  }
  throw new Error(`timed out after 30 s waiting until ${what}`);
}

describeOnServers('restoreSnapshot', flavor => {
  it('restores through addresses other than api_addr, from a read-once stream, and with a follower down', {
    timeout,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, timing: 'restore' });
    showLogsIfThisTestFails(cluster);
    const { keysBase64, rootToken } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
    const shares = keysBase64.slice(0, 2);
    const unsealKey = combineAll(shares.map(share => new Uint8Array(Buffer.from(share, 'base64'))));
    const folder = mkdtempSync(join(tmpdir(), 'snapshot-restore-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const addresses = await unusualAddresses(cluster, folder);
    const vault = clientOf(addresses, rootToken);

    const leader = await findLeader(vault);
    await leader.sys.mounts.enable('kv', { type: 'kv' });
    await leader.kv1('kv').write('canary', { value: 'kept' });
    const path = join(folder, 'raft.snap');
    const saved = await saveSnapshot(vault, fileSink(path), { unsealKey });
    expect(saved.leader).toBe(leader.nodes[0]);
    await leader.kv1('kv').write('canary', { value: 'later' });
    const probe = async (node: VaultClient) => (await node.kv1('kv').read('canary'))['value'] === 'kept';

    // Restore from a stream while all three nodes are up.
    const once = new ReadableStream<Uint8Array>({
      async start(controller) {
        for await (const piece of fileSource(path)()) controller.enqueue(piece);
        controller.close();
      },
    });
    await using spooled = await spool(once, { folder });
    const all = await restoreSnapshot(vault, spooled.open, { probe, unsealKey });
    const standby = flavor.product === 'openbao' ? 'stale' : 'applied';
    expect(all.snapshot.sealedSums).toBe('opened');
    expect(all.nodes.map(({ state, stale }) => (stale ? 'stale' : state)).sort()).toEqual([
      'applied',
      standby,
      standby,
    ]);
    expect(readdirSync(folder).sort()).toEqual(['node.sock', 'raft.snap']);

    // Restore while one node is down. It catches up after its restart.
    await (await findLeader(vault, { timeoutMs: 30_000 }))
      .kv1('kv')
      .write('canary', { value: 'later still' });
    const now = await findLeader(vault, { timeoutMs: 30_000 });
    const downIndex = addresses.findIndex(address => address !== now.nodes[0] && address !== addresses[0]);
    const node = cluster.nodes[downIndex];
    if (node === undefined) throw new Error('no follower to take down');
    await node.kill();
    const two = await restoreSnapshot(vault, fileSource(path), { probe });
    expect(two.nodes[downIndex]).toEqual({ address: addresses[downIndex], state: 'away' });
    expect(two.nextSteps.join()).toContain(`${addresses[downIndex]} was sealed or unreachable`);
    await node.start();
    await unsealWith(node, shares);
    await eventually('the follower has caught up', () =>
      probe(vault.withNode(addresses[downIndex] as string)),
    );
    // That read may have been forwarded. The follower's own index shows that raft has replicated everything.
    const leaderIndex = (await now.sys.leader()).raft_applied_index as number;
    await eventually('its own index has caught up', async () => {
      const own = await vault.withNode(addresses[downIndex] as string).sys.leader();
      return Number(own.raft_applied_index) >= Number(leaderIndex);
    });
  });

  it('succeeds if the leader is killed meanwhile, and that node catches up once it is unsealed', {
    timeout,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, timing: 'restore' });
    showLogsIfThisTestFails(cluster);
    const { keysBase64, rootToken } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
    const vault = clientOf(
      cluster.nodes.map(node => node.address),
      rootToken,
    );
    const leader = await findLeader(vault);
    const address = leader.nodes[0] as string;
    await leader.sys.mounts.enable('kv', { type: 'kv' });
    await leader.kv1('kv').write('canary', { value: 'kept' });
    const folder = mkdtempSync(join(tmpdir(), 'snapshot-restore-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const path = join(folder, 'raft.snap');
    await saveSnapshot(vault, fileSink(path));
    await leader.kv1('kv').write('canary', { value: 'later' });

    const dying = cluster.nodes.find(node => node.address === address);
    if (dying === undefined) throw new Error('the leader is none of the nodes');
    let death: Promise<void> | undefined;
    const report = await restoreSnapshot(vault, fileSource(path), {
      onProgress({ phase }) {
        if (phase === 'apply') death ??= dying.kill();
      },
    });
    expect(death).toBeDefined();
    const standby = flavor.product === 'openbao' ? 'stale' : 'applied';
    expect(report.nodes.map(({ state, stale }) => (stale ? 'stale' : state)).sort()).toEqual(
      ['applied', 'away', standby].sort(),
    );
    expect(report.nextSteps[0]).toContain(address);
    await dying.start();
    await unsealWith(dying, keysBase64.slice(0, 2));
    for (const node of cluster.nodes) {
      await eventually(`${node.id} has the restored value`, async () => {
        return (await vault.withNode(node.address).kv1('kv').read('canary'))['value'] === 'kept';
      });
    }
  });

  it('can be aborted during the upload, and changes nothing', { timeout }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 1, timing: 'restore' });
    showLogsIfThisTestFails(cluster);
    const { rootToken } = await initAndUnseal(cluster);
    const vault = clientOf([cluster.first.address], rootToken);
    await vault.sys.mounts.enable('kv', { type: 'kv' });
    const value = 'x'.repeat(700_000);
    for (let at = 0; at < 12; at++) await vault.kv1('kv').write(`bulk-${at}`, { value: `${at}${value}` });
    await vault.kv1('kv').write('canary', { value: 'kept' });
    const folder = mkdtempSync(join(tmpdir(), 'snapshot-restore-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const path = join(folder, 'raft.snap');
    await saveSnapshot(vault, fileSink(path));
    await vault.kv1('kv').write('canary', { value: 'later' });

    const control = new AbortController();
    let opened = 0;
    const slow = async function* () {
      opened++;
      for await (const piece of fileSource(path)()) {
        if (opened === 2) control.abort();
        yield piece.subarray(0, piece.length >> 1);
        yield piece.subarray(piece.length >> 1);
      }
    };
    const error = await restoreSnapshot(vault, slow, { signal: control.signal }).catch(
      (thrown: unknown) => thrown,
    );
    expect(error).toMatchObject({ code: 'ABORTED' });
    await new Promise(resolve => setTimeout(resolve, 2000));
    expect(await vault.kv1('kv').read('canary')).toEqual({ value: 'later' });
  });

  it('names http_read_timeout when the upload takes longer, and changes nothing', { timeout }, async () => {
    await using cluster = await startCluster({
      flavor: flavor.id,
      extraListener: 'http_read_timeout = "2s"',
    });
    const { rootToken } = await initAndUnseal(cluster);
    const vault = clientOf([cluster.first.address], rootToken);
    const bytes = new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer());
    let opened = 0;
    async function* slowly(): AsyncGenerator<Uint8Array> {
      opened++;
      yield bytes.subarray(0, 1000);
      yield bytes.subarray(1000, 2000);
      if (opened === 2) await new Promise(resolve => setTimeout(resolve, 3000));
      yield bytes.subarray(2000);
    }
    await expect(restoreSnapshot(vault, slowly)).rejects.toMatchObject({
      code: 'RESTORE_NOT_APPLIED',
      message: expect.stringMatching(/nothing was changed.*raise http_read_timeout/),
    });
  });

  it('restores with a batch token', { timeout }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 1, timing: 'restore' });
    showLogsIfThisTestFails(cluster);
    const { rootToken } = await initAndUnseal(cluster);
    const vault = clientOf([cluster.first.address], rootToken);
    await vault.sys.mounts.enable('kv', { type: 'kv' });
    const rules = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';
    await vault.sys.policies.write('restorer', rules);
    const { client_token } = await vault.auth.token.create({
      type: 'batch',
      policies: ['restorer'],
      ttl: '10m',
    });
    cluster.hide(client_token);
    const batch = vault.withToken(client_token);
    await vault.kv1('kv').write('canary', { value: 'kept' });
    const folder = mkdtempSync(join(tmpdir(), 'snapshot-restore-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const path = join(folder, 'raft.snap');
    await saveSnapshot(batch, fileSink(path));
    await vault.kv1('kv').write('canary', { value: 'later' });
    const probe = async (node: VaultClient) => (await node.kv1('kv').read('canary'))['value'] === 'kept';
    expect((await restoreSnapshot(batch, fileSource(path), { probe })).state).toBe('applied');
  });
});
