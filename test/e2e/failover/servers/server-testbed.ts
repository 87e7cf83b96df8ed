import { systemClock } from '../../../../src/core/clock.ts';
import { startHaproxy } from '../../../interop/libraries/start-proxies.ts';
import { freePort } from '../../../servers/free-port.ts';
import {
  type Flavor,
  initAndUnseal,
  plainRequest,
  type ServerCluster,
  type StartOptions,
  startCluster,
} from '../../../servers/index.ts';
import { renderServerConfig } from '../../../servers/server-config.ts';
import { startInfluxStandIn } from '../../../servers/start-influx-stand-in.ts';
import type { RequestHead } from '../requests.ts';
import type { Testbed, TestbedNode } from '../testbed.ts';
import { countingTransport } from './counting-transport.ts';
import { startDelayingProxy } from './delaying-proxy.ts';
import { dropPackets } from './drop-packets.ts';
import { startClusterPortProxies } from './forwarding-links.ts';

export interface ServerTestbed extends Testbed {
  readonly cluster: ServerCluster;
}

export interface ServerTestbedOptions extends Pick<StartOptions, 'timing' | 'disableStandbyReads'> {
  /** Sends the traffic between the nodes through this process. That slows raft down, so it is off by default. */
  readonly withLinks?: boolean;
  /** Puts proxies that delay responses at both addresses of each node. They outlive a node, so they do not suit failures. */
  readonly delayMsOf?: (request: RequestHead, nodeIndex: number) => number;
}

/** Starts three real servers, and two HAProxies with the manual's configuration. */
export async function startServerTestbed(
  flavor: Flavor,
  { withLinks = false, delayMsOf, ...settings }: ServerTestbedOptions = {},
): Promise<ServerTestbed> {
  const started: (() => unknown)[] = [];
  const dispose = async (): Promise<void> => {
    for (const stop of started.toReversed()) await stop();
  };
  const own = <Resource extends AsyncDisposable>(resource: Resource): Resource => {
    started.push(() => resource[Symbol.asyncDispose]());
    return resource;
  };
  try {
    const links = withLinks ? await startClusterPortProxies(3) : undefined;
    started.push(() => links?.close());
    const otherPorts = await Promise.all([freePort(), freePort(), freePort()]);
    // Without an address of its own, a listener takes the next port for the traffic between the nodes.
    const otherClusterPorts = await Promise.all([freePort(), freePort(), freePort()]);
    const apiPorts: number[] = [];
    const startProxies = async (): Promise<string[]> => {
      if (delayMsOf === undefined) return [];
      const ports = await Promise.all([freePort(), freePort(), freePort()]);
      for (const [index, port] of ports.entries())
        own(
          await startDelayingProxy(
            port,
            () => apiPorts[index] as number,
            request => delayMsOf(request, index),
          ),
        );
      return ports.map(port => `http://127.0.0.1:${port}`);
    };
    const [proxies, otherProxies] = [await startProxies(), await startProxies()];
    const config: StartOptions['config'] = (node, all) => {
      const index = all.indexOf(node);
      apiPorts[index] = node.apiPort;
      const address = proxies[index] ?? node.address;
      const clusterAddress = links?.route(index, node.clusterPort) ?? node.clusterAddress;
      const extra = `listener "tcp" {
        address = "127.0.0.1:${otherPorts[index]}"
        cluster_address = "127.0.0.1:${otherClusterPorts[index]}"
        tls_disable = true
      }`;
      return renderServerConfig(flavor, { ...node, address, clusterAddress }, all, false, {
        ...settings,
        extra,
      });
    };
    const cluster = own(await startCluster({ flavor: flavor.id, nodes: 3, config }));
    const { rootToken, keys } = await initAndUnseal(cluster);
    const viaProxies = (text: string): string =>
      proxies.reduce(
        (result, proxy, index) => result.replace(`127.0.0.1:${apiPorts[index]}`, new URL(proxy).host),
        text,
      );
    const allNodes = own(await startHaproxy(cluster, 'http', viaProxies));
    const activeNode = own(await startHaproxy(cluster, 'http', text => withoutStandbys(viaProxies(text))));
    const stopDropping: (() => Promise<unknown>)[] = [];
    started.push(() => Promise.all(stopDropping.map(stop => stop())));
    const database = own(await startInfluxStandIn());
    const nodes = cluster.nodes.map(
      (node, index): TestbedNode => ({
        id: node.id,
        address: proxies[index] ?? node.address,
        otherName: otherProxies[index] ?? `http://127.0.0.1:${otherPorts[index]}`,
        request: (method, path, body, timeoutMs = 60_000) =>
          plainRequest(node, method, path, { token: rootToken, body, timeoutMs }),
        stop: () => node.stop(),
        kill: () => node.kill(),
        async dropPackets() {
          await node.kill();
          stopDropping[index] = await dropPackets([apiPorts[index], otherPorts[index]] as number[]);
        },
        async start() {
          await stopDropping[index]?.();
          await node.start();
        },
        pause: () => node.pause(),
        resume: () => node.resume(),
      }),
    );
    return {
      cluster,
      product: flavor.product,
      clock: systemClock,
      hasExactTime: false,
      nodes,
      balancers: { allNodes: allNodes.address, activeNode: activeNode.address },
      unsealKey: keys[0] as string,
      rootToken,
      databasePort: database.port,
      links,
      clientOptions: {},
      createTransport: countingTransport,
      blockEventLoop: ms => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms),
      run: work => work(),
      [Symbol.asyncDispose]: dispose,
    };
  } catch (error) {
    await dispose();
    throw error;
  }
}

/** Without `standbyok`, only the active node passes the health check. */
function withoutStandbys(config: string): string {
  const changed = config.replace(/(?<=\/v1\/sys\/health)\?\S+/, '');
  if (changed === config) throw new Error('the health check in docs/failover.md has no query to remove');
  return changed;
}
