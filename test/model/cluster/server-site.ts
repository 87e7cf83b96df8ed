import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { VaultClient } from '../../../src/client.ts';
import { systemClock } from '../../../src/core/clock.ts';
import { renderSealConfig } from '../../../src/lifecycle/config/index.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import type { TransitSeal } from '../../e2e/live/transit-seal.ts';
import { type Flavor, flavors, startCluster } from '../../servers/index.ts';
import type { ServerNode } from '../../servers/server-node.ts';
import { machineOf, machines, type Site } from './site.ts';

/** Real servers on loopback. */
export async function serverSite(flavor: Flavor, kms: TransitSeal): Promise<Site> {
  const cluster = await startCluster({
    flavor: flavor.id,
    nodes: machines.length,
    env: kms.env,
    timing: 'restore',
    extra: 'raw_storage_endpoint = true',
  });
  const machine = (id: string): ServerNode => cluster.node(machineOf(id));
  const configs = new Map(cluster.nodes.map(node => [node.id, readFileSync(node.configPath, 'utf8')]));
  const releases = {
    first: flavor,
    newest: flavors[flavor.product === 'vault' ? 'vault-2.0.1' : 'openbao-2.7.2'],
    previous: flavors[flavor.product === 'vault' ? 'vault-1.21.4' : 'openbao-2.6.2'],
  };
  const site: Site = {
    versions: { first: flavor.version, newest: releases.newest.version, previous: releases.previous.version },
    install(release, ids = machines) {
      for (const id of ids) machine(id).install(releases[release].id);
    },
    isOpenBao: flavor.product === 'openbao',
    clock: systemClock,
    transport: nodeTransport(),
    keyService: {
      type: 'transit',
      mount_path: 'transit',
      key_name: 'unseal',
      vault: new VaultClient({
        address: kms.first.address,
        token: kms.env['VAULT_TOKEN'],
        tls: { ca: kms.caPem },
      }),
    },
    address: id => machine(id).address,
    async start(id, seal, previousSeal) {
      const node = machine(id);
      const block = renderSealConfig(kms.seal, { disabled: previousSeal === 'transit' });
      writeFileSync(
        node.configPath,
        configs.get(node.id)?.replace(`node_id = "${node.id}"`, `node_id = "${id}"`) +
          ([seal, previousSeal].includes('transit') ? block : ''),
      );
      await node.kill();
      await node.start();
    },
    stop: id => machine(id).kill(),
    terminate: id => machine(id).stop(),
    pause: id => machine(id).pause(),
    resume: id => machine(id).resume(),
    async wipe(id) {
      const { dataDir } = machine(id);
      await site.stop(id);
      rmSync(dataDir, { recursive: true });
      mkdirSync(dataDir);
    },
    pass: ms => setTimeout(Math.min(ms, 10_000)),
    logs: (lines = 40) => cluster.logTails(lines),
    close: cluster.stop,
  };
  await Promise.all(machines.map(site.wipe));
  return site;
}
