import { writeFileSync } from 'node:fs';
import { VaultClient } from '../../../../src/client.ts';
import type { ClusterNode } from '../../../../src/cluster/cluster-node.ts';
import { nodeTransport } from '../../../../src/node/transport/node-transport.ts';
import {
  type Flavor,
  initAndUnseal,
  type ServerCluster,
  type ServerNode,
  startCluster,
  waitUntil,
} from '../../../servers/index.ts';
import { type NodePlan, renderServerConfig } from '../../../servers/server-config.ts';
import { type KmsStandIn, startKmsStandIn } from '../../../servers/start-kms-stand-in.ts';
import { FaultyNetwork } from '../faulty-network.ts';
import { type Cut, type CutPlan, planCut } from './cut.ts';
import { healthOf, restartAndUnseal, untilCaughtUp } from './plain-node.ts';
import { WriteCounter } from './write-counter.ts';

export interface CuttableOptions {
  /** `auto` is `kms.seal('unseal')`. Default: `shamir`. */
  readonly seal?: 'shamir' | 'auto';
  /** How many nodes form the cluster, with 2 of 3 shares. With 0, none is initialized. Default: 3. */
  readonly members?: number;
  /** How many uninitialized nodes run beside the members. Default: as many as make three nodes. */
  readonly spares?: number;
  /** Use `restore` if the test restores a snapshot. */
  readonly timing?: 'quick' | 'restore';
}

export interface CuttableCluster extends AsyncDisposable {
  readonly servers: ServerCluster;
  readonly network: FaultyNetwork;
  readonly kms: KmsStandIn;
  /** The first key shares and the root token. They are empty if there are no members. */
  readonly shares: readonly string[];
  readonly token: string;
  /** Prepares a cut, for `client` and `clients`. */
  cut(plan: CutPlan): Cut;
  /** Returns a new root client that knows all members. */
  client(cut?: Cut): VaultClient;
  /** Returns a root client for each node, including the spares. */
  clients(cut?: Cut): ClusterNode[];
  /** Waits until a node is active, and returns it. */
  leader(timeoutMs?: number): Promise<ServerNode>;
  /** Replaces the `seal` blocks that the node has at its next start. */
  configure(node: ServerNode, seals: string): void;
  /**
   * Restarts a standby that has caught up, and returns whether these shares unseal it. If not, it stays sealed. A node
   * that is already down or sealed is preferred, so that a second call does not cost the quorum. If that node has missed
   * a rekey, first start it and unseal it with the previous shares.
   */
  unsealsRestartedStandby(shares: readonly string[]): Promise<boolean>;
}

/** Starts real nodes whose cluster ports are behind proxies, so that one request can be cut. */
export async function startCuttableCluster(
  flavor: Flavor,
  { seal = 'shamir', members = 3, spares = 3 - members, timing = 'quick' }: CuttableOptions = {},
): Promise<CuttableCluster> {
  await using cleanup = new AsyncDisposableStack();
  const kms = await startKmsStandIn();
  cleanup.defer(async () => await kms.close());
  let nodes: readonly ServerNode[] = [];
  const network = new FaultyNetwork(() => nodes);
  cleanup.defer(async () => await network.close());
  const writes = new WriteCounter();
  network.tap = from => writes.tap(from);
  const plans = new Map<string, NodePlan>();
  const proxyPorts = new Map<string, number>();
  for (let number = 1; number <= members + spares; number++) {
    const id = `node${number}`;
    proxyPorts.set(id, await network.proxy('nodes', id, () => plans.get(id)?.clusterPort ?? 0));
  }
  // The leader's lease is then one second: a short stall ends it, and a busy machine rarely does.
  const render = (id: string, extra: string): string =>
    renderServerConfig(flavor, plans.get(id) as NodePlan, [], false, { timing, extra }).replace(
      'performance_multiplier = 1',
      'performance_multiplier = 2',
    );
  const servers = await startCluster({
    flavor: flavor.id,
    nodes: members + spares,
    config(plan) {
      plans.set(plan.id, { ...plan, clusterAddress: `https://127.0.0.1:${proxyPorts.get(plan.id)}` });
      return render(plan.id, seal === 'auto' ? kms.seal('unseal') : '');
    },
  });
  cleanup.defer(async () => await servers.stop());
  nodes = servers.nodes;
  const formed = nodes.slice(0, members);
  const { keys: shares, rootToken: token } =
    members === 0
      ? { keys: [], rootToken: '' }
      : await initAndUnseal(
          { ...servers, nodes: formed },
          { shares: 3, threshold: 2, autoUnseal: seal === 'auto' },
        );

  const transport = nodeTransport();
  const connect = ([first = servers.first, ...others]: readonly ServerNode[], cut?: Cut): VaultClient =>
    new VaultClient({
      address: first.address,
      ...(others.length === 0 ? {} : { nodes: others.map(node => node.address) }),
      ...(token === '' ? {} : { token }),
      transport: cut?.transport ?? transport,
    });
  const activeNode = async (): Promise<ServerNode | undefined> =>
    nodes[(await Promise.all(nodes.map(healthOf))).indexOf(200)];
  const leader = (timeoutMs = 60_000): Promise<ServerNode> =>
    waitUntil('a node is active', activeNode, { timeoutMs, everyMs: 200 });
  const running = cleanup.move();
  const stop = () => running.disposeAsync();
  return {
    servers,
    network,
    kms,
    shares,
    token,
    cut: plan =>
      planCut(plan, {
        transport,
        network,
        writes,
        nodes,
        leaderFor: async ({ origin }) =>
          (await activeNode()) ?? nodes.find(node => node.address === origin) ?? servers.first,
      }),
    client: cut => connect(formed, cut),
    clients: cut => nodes.map(node => ({ id: node.id, vault: connect([node], cut) })),
    leader,
    configure: (node, seals) => writeFileSync(node.configPath, render(node.id, seals)),
    async unsealsRestartedStandby(keys) {
      const candidates = members === 0 ? nodes : formed;
      const statuses = await Promise.all(candidates.map(healthOf));
      const idle = candidates[statuses.findIndex(status => status === undefined || status === 503)];
      if (idle !== undefined && !(await restartAndUnseal(idle, keys))) return false;
      const active = await leader();
      const node = idle ?? (candidates.findLast(other => other !== active) as ServerNode);
      // A node checks shares against its own data, which must therefore have the cut's writes.
      await untilCaughtUp(node, active);
      return await restartAndUnseal(node, keys);
    },
    [Symbol.asyncDispose]: stop,
  };
}
