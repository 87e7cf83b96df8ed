import { once } from 'node:events';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { VaultClient } from '../../../src/client.ts';
import { systemClock } from '../../../src/core/clock.ts';
import { fillDisk } from '../../servers/full-disk.ts';
import {
  type FlavorId,
  initAndUnseal,
  plainRequest,
  type ServerCluster,
  startCluster,
  unsealWith,
  waitUntil,
} from '../../servers/index.ts';
import { startKmsStandIn } from '../../servers/start-kms-stand-in.ts';
import { type Fillable, logPipe } from '../long/faulty-files.ts';
import type { Shape, Testbed } from './testbed.ts';

export async function serverTestbed(flavor: FlavorId, shape: Shape): Promise<Testbed> {
  const { kmsKey, disableStandbyReads, hasWrongAddress } = shape;
  const kms = await startKmsStandIn();
  const firstSeal = kmsKey === undefined ? '' : kms.seal(kmsKey);
  const extra = `raw_storage_endpoint = true\n${firstSeal}`;
  const cluster = await startCluster({
    flavor,
    nodes: 4,
    timing: 'restore',
    allowApiAudit: true,
    disableStandbyReads,
    extra,
  });
  const { first } = cluster;
  const voters = cluster.nodes.slice(0, 3);
  const scheme = { shares: 3, threshold: 2, autoUnseal: kmsKey !== undefined };
  const { keys, rootToken: token } = await initAndUnseal(
    { ...cluster, nodes: hasWrongAddress ? [first] : voters },
    scheme,
  );
  const connect: Testbed['connect'] = (ids, clock) => {
    const [address = '', ...nodes] = ids.map(id => cluster.node(id).address);
    return new VaultClient({ address, nodes, token, ...(clock && { clock }) });
  };
  const vault = connect(['node1']);
  const recover = async (address: string): Promise<void> => {
    await first.stop();
    const peers = [{ id: first.id, address: new URL(address).host, non_voter: false }];
    writeFileSync(join(first.dataDir, 'raft', 'peers.json'), JSON.stringify(peers));
    await first.start();
    await unsealWith(first, keys.slice(0, 2));
    await waitUntil('node1 is active', async () => (await vault.sys.health()).state === 'active');
  };
  if (hasWrongAddress) {
    // The API port stands for any address at which the cluster port is not.
    await recover(first.address);
    await joinOthers(cluster, vault, keys.slice(0, 2));
  }
  let pipe: Fillable | undefined;
  const editConfig = (id: string, edit: (config: string) => string): void => {
    const { configPath } = cluster.node(id);
    writeFileSync(configPath, edit(readFileSync(configPath, 'utf8')));
  };
  return {
    shares: keys,
    addressOf: id => cluster.node(id).address,
    connect,
    backgroundClock: systemClock,
    passTime: sleep,
    stop: id => cluster.node(id).stop(),
    async restart(id, seals) {
      await cluster.node(id).stop();
      if (seals !== undefined) {
        const blocks = [
          seals.kmsKey && kms.seal(seals.kmsKey),
          seals.previousKmsKey && kms.seal(seals.previousKmsKey, true),
        ];
        editConfig(id, config => config.replace(/^seal "transit" \{.*/ms, '') + blocks.join(''));
      }
      await cluster
        .node(id)
        .start()
        .catch((error: unknown) => {
          if (!kms.isDown) throw error;
        });
    },
    async endKeyUpgrade() {
      // The standbys that run look for the key every ten seconds.
      await sleep(12_000);
      await vault.delete('sys/raw/core/upgrade/1');
    },
    async giveUpOthers() {
      for (const node of voters) await node.kill();
      await recover(first.clusterAddress);
    },
    async breakSetup(id) {
      for (const node of cluster.nodes) mkdirSync(join(node.folder, 'logs'));
      await vault.write('sys/audit/file', { type: 'file', options: { file_path: 'logs/audit.log' } });
      await sleep(2000);
      // The audit device cannot open its file, as when a volume is missing.
      const logs = join(cluster.node(id).folder, 'logs');
      rmSync(logs, { recursive: true });
      writeFileSync(logs, '');
    },
    useHostName: id =>
      editConfig(id, config =>
        config.replace('cluster_addr = "https://127.0.0.1', 'cluster_addr = "https://localhost'),
      ),
    async stall(id) {
      await sleep(3000);
      fillDisk(cluster.node(id));
    },
    loseKms() {
      kms.isDown = true;
    },
    async breakAudit(how, hasSpare) {
      const enable = (path: string, type: string, options: object): Promise<unknown> =>
        vault.write(`sys/audit/${path}`, { type, options });
      if (hasSpare) await enable('spare', 'file', { file_path: 'spare.log' });
      if (how === 'hangs') {
        pipe = logPipe(join(first.folder, 'audit.pipe'));
        await enable('file', 'file', { file_path: pipe.path });
        await sleep(2000);
        return pipe.fill();
      }
      const sockets: Socket[] = [];
      const receiver = createServer(socket => sockets.push(socket.resume().on('error', () => {})));
      await once(receiver.listen(0, '127.0.0.1'), 'listening');
      await enable('socket', 'socket', { address: `127.0.0.1:${(receiver.address() as AddressInfo).port}` });
      await sleep(2000);
      receiver.close();
      for (const socket of sockets) socket.destroy();
      // The first write to a closed connection still succeeds.
      await vault.sys.mounts.list().catch(() => {});
    },
    async wipe(id) {
      const { dataDir } = cluster.node(id);
      rmSync(dataDir, { recursive: true });
      mkdirSync(dataDir);
    },
    async close() {
      await cluster.stop();
      kms.close();
      pipe?.close();
    },
  };
}

async function joinOthers(
  { first, nodes }: ServerCluster,
  vault: VaultClient,
  keys: readonly string[],
): Promise<void> {
  await vault.raft.autopilot.configure({ server_stabilization_time: '1s' });
  for (const node of nodes.slice(1, 3)) {
    await plainRequest(node, 'POST', 'sys/storage/raft/join', { body: { leader_api_addr: first.address } });
    await unsealWith(node, keys);
  }
  const isFormed = async (): Promise<boolean> =>
    (await vault.raft.autopilot.state())?.failure_tolerance === 1;
  await waitUntil('there are three voters', isFormed, { timeoutMs: 90_000 });
}
