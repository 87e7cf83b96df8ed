import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { VaultClient } from '../../../src/client.ts';
import {
  type Flavor,
  initAndUnseal,
  type ServerCluster,
  startCluster,
  unsealWith,
} from '../../servers/index.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';
import { auditLogName, type NodePlan, renderServerConfig } from '../../servers/server-config.ts';
import { type Fillable, logPipe, smallDisk } from './faulty-files.ts';
import { FaultyNetwork } from './faulty-network.ts';

export interface FaultyNode {
  readonly id: string;
  /** The address of the proxy through which all its traffic passes. */
  readonly address: string;
  readonly clusterAddress: string;
  readonly dataDisk: Fillable;
  readonly auditTarget: Fillable;
}

export interface FaultyCluster {
  readonly servers: ServerCluster;
  readonly nodes: readonly FaultyNode[];
  readonly network: FaultyNetwork;
  /** Knows all nodes, and has the root token. */
  readonly root: VaultClient;
  readonly token: string;
  /** Ends every fault, and starts and unseals the nodes that did not survive it. */
  repair(): Promise<void>;
  stop(): Promise<void>;
}

/** Three real voters whose network, disks and audit device can be made to fail. */
export async function startFaultyCluster(
  flavor: Flavor,
  audit: 'pipe' | 'disk',
  timing: 'quick' | 'restore' = 'quick',
): Promise<FaultyCluster> {
  const folder = createDoomedFolder();
  const plans = new Map<string, NodePlan>();
  let running: ServerCluster['nodes'] = [];
  const network = new FaultyNetwork(() => running);
  const nodes = await Promise.all(
    ['node1', 'node2', 'node3'].map(async (id): Promise<FaultyNode> => {
      const plan = (): NodePlan => plans.get(id) as NodePlan;
      return {
        id,
        address: `http://127.0.0.1:${await network.proxy('clients', id, () => plan().apiPort)}`,
        clusterAddress: `https://127.0.0.1:${await network.proxy('nodes', id, () => plan().clusterPort)}`,
        dataDisk: await smallDisk(join(folder, `${id}-data`)),
        auditTarget: await (audit === 'pipe' ? logPipe : smallDisk)(join(folder, `${id}-audit`)),
      };
    }),
  );
  const servers = await startCluster({
    flavor: flavor.id,
    nodes: nodes.length,
    config(plan, all) {
      plans.set(plan.id, plan);
      const { address, clusterAddress, dataDisk, auditTarget } = nodes[all.indexOf(plan)] as FaultyNode;
      symlinkSync(
        join(auditTarget.path, audit === 'disk' ? auditLogName : ''),
        join(plan.folder, auditLogName),
      );
      const config = renderServerConfig(flavor, { ...plan, address, clusterAddress }, all, false, {
        audit: true,
        timing,
      });
      // With the servers' default timing, a busy machine causes no elections of its own.
      return config.replace('performance_multiplier = 1', '').replace(`${plan.folder}/data`, dataDisk.path);
    },
  });
  running = servers.nodes;
  const { keys, rootToken: token } = await initAndUnseal(servers);
  const [address = '', ...others] = nodes.map(node => node.address);
  const root = new VaultClient({ address, nodes: others, token });
  if (flavor.product === 'vault')
    await root.write('sys/audit/file', { type: 'file', options: { file_path: auditLogName } });
  const places = nodes.flatMap(node => [node.dataDisk, node.auditTarget]);
  return {
    servers,
    nodes,
    network,
    root,
    token,
    async repair() {
      network.heal();
      for (const place of places) place.free();
      for (const node of servers.nodes) {
        await node.start();
        await unsealWith(node, keys);
      }
    },
    async stop() {
      await servers.stop();
      network.close();
      for (const place of places) place.close();
      removeDoomedFolder(folder);
    },
  };
}
