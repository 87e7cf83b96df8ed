import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { VaultClient } from '../../../src/client.ts';
import type { ClusterNode } from '../../../src/cluster/cluster-node.ts';
import { bootstrapCluster } from '../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import type { BootstrapPlan } from '../../../src/lifecycle/bootstrap/bootstrap-plan.ts';
import { renderServerConfig, type ServerConfig } from '../../../src/lifecycle/config/index.ts';
import type { InitResult } from '../../../src/sys/routes.ts';
import {
  createCertificateAuthority,
  type Flavor,
  type ServerCluster,
  type StartOptions,
  startCluster,
} from '../../servers/index.ts';

export interface HardenedOptions extends Pick<StartOptions, 'nodes' | 'env'> {
  /** Overrides settings of every node. */
  readonly config?: Partial<ServerConfig>;
}

/** Real servers that run with the unmodified output of `renderServerConfig`. */
export interface HardenedCluster extends ServerCluster {
  /** Knows all nodes and trusts their CA. It has no token. */
  readonly vault: VaultClient;
  readonly members: readonly ClusterNode[];
  /** Runs `bootstrapCluster` with 3 of 5 shares and two audit devices, unless the plan says otherwise. */
  bootstrap(plan?: Partial<BootstrapPlan>): Promise<InitResult>;
  /** Rewrites a node's configuration with these changes, and restarts the node. */
  restartWith(id: string, changes: Partial<ServerConfig>): Promise<void>;
}

/** Relative: each server runs in a folder of its own. */
const auditFiles = ['audit.log', 'audit-2.log'];

/** Starts three uninitialized nodes on loopback, with certificates for 90 days. */
export async function startHardenedCluster(
  flavor: Flavor,
  options: HardenedOptions = {},
): Promise<HardenedCluster> {
  const { caPem, issue } = createCertificateAuthority();
  const facts = new Map<string, ServerConfig>();
  const cluster = await startCluster({
    flavor: flavor.id,
    nodes: options.nodes ?? 3,
    env: options.env,
    tls: { caPem, issue: request => issue({ notAfter: new Date(Date.now() + 90 * 86_400_000), ...request }) },
    config(node, all) {
      const file = (name: string): string => join(node.folder, name);
      writeFileSync(file('ca.pem'), caPem);
      const config: ServerConfig = {
        product: flavor.product,
        nodeId: node.id,
        nodes: all.map(({ id, address, clusterAddress }) => ({ id, apiAddress: address, clusterAddress })),
        listen: { api: `127.0.0.1:${node.apiPort}`, cluster: `127.0.0.1:${node.clusterPort}` },
        dataDir: file('data'),
        tls: { certFile: file('tls-cert.pem'), keyFile: file('tls-key.pem'), caFile: file('ca.pem') },
        ...(flavor.product === 'openbao' && { auditFiles }),
        ...options.config,
      };
      facts.set(node.id, config);
      return renderServerConfig(config);
    },
  });
  const vault = new VaultClient({
    address: cluster.first.address,
    nodes: cluster.nodes.slice(1).map(node => node.address),
    tls: { ca: caPem },
  });
  const members = cluster.nodes.map(({ id, address }) => ({ id, vault: vault.withNode(address) }));
  return {
    ...cluster,
    vault,
    members,
    async bootstrap(plan) {
      let initResult: InitResult | undefined;
      await bootstrapCluster(members, {
        init: { secret_shares: 5, secret_threshold: 3 },
        join: { leader_ca_cert: caPem },
        autopilot: { server_stabilization_time: '1s' },
        audit: Object.fromEntries(
          auditFiles.map((file_path, index) => [
            `file-${index + 1}`,
            { type: 'file', options: { file_path } },
          ]),
        ),
        ...plan,
        onKeys(keys) {
          initResult = keys;
          cluster.hide(...keys.keys, ...(keys.recovery_keys ?? []), keys.root_token);
        },
      });
      if (initResult === undefined) throw new Error('the cluster was initialized already');
      return initResult;
    },
    async restartWith(id, changes) {
      const node = cluster.node(id);
      writeFileSync(node.configPath, renderServerConfig({ ...(facts.get(id) as ServerConfig), ...changes }));
      await node.restart();
    },
  };
}
