import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CertificateAuthority } from './certificate-authority.ts';
import { createCertificateAuthority } from './certificate-authority.ts';
import type { Flavor, FlavorId } from './flavors.ts';
import { flavors, serverAvailable } from './flavors.ts';
import { freePort, returnPort } from './free-port.ts';
import { createDoomedFolder, removeDoomedFolder } from './reaper.ts';
import type { ConfigOptions, NodePlan } from './server-config.ts';
import { renderServerConfig } from './server-config.ts';
import { ServerNode } from './server-node.ts';

export interface StartOptions extends ConfigOptions {
  /** Default: the newest OpenBao. */
  readonly flavor?: FlavorId | undefined;
  /** The number of nodes. Default: 1. They are not joined, because tests cover that step. */
  readonly nodes?: number | undefined;
  /** `true` creates a certificate authority for this cluster; pass one to share it. */
  readonly tls?: boolean | CertificateAuthority | undefined;
  /** Returns the whole configuration of a node, in place of the one that the other options describe. */
  readonly config?: ((node: NodePlan, all: readonly NodePlan[]) => string) | undefined;
  /** Environment variables of every server. */
  readonly env?: Readonly<Record<string, string>> | undefined;
  /** Where port numbers come from, for tests of this harness. */
  readonly nextPort?: (() => Promise<number>) | undefined;
}

/** Server processes on 127.0.0.1, uninitialized, each listening. `nodes[0]` is `node1`. */
export interface ServerCluster {
  readonly flavor: Flavor;
  readonly version: string;
  readonly folder: string;
  readonly nodes: readonly ServerNode[];
  readonly first: ServerNode;
  /** What a client must trust when the cluster speaks TLS. */
  readonly caPem: string | undefined;
  readonly certificateAuthority: CertificateAuthority | undefined;
  node(id: string): ServerNode;
  /** Registers secrets, so that they are redacted from the logs that this cluster returns. */
  hide(...secrets: readonly string[]): void;
  /** The last lines of every node's log, with secrets redacted. */
  logTails(lines?: number): string;
  /** Kills every node and removes the folder. */
  stop(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

const attempts = 5;

/**
 * Starts servers with free ports and a temporary folder, and waits until each responds.
 *
 * No server outlives this process, however it exits. If another process takes a port first, the start is retried.
 *
 * @throws if the server is not installed or exits during startup. The message contains the tail of its log.
 */
export async function startCluster(options: StartOptions = {}): Promise<ServerCluster> {
  const flavor = flavors[options.flavor ?? 'openbao-2.7.2'];
  const available = serverAvailable(flavor.id);
  if (!available.ok) throw new Error(`${flavor.id} cannot be started: ${available.reason}`);
  for (let attempt = 1; ; attempt++) {
    const cluster = await prepare(flavor, available.path, options);
    try {
      await Promise.all(cluster.nodes.map(node => node.start()));
      return cluster;
    } catch (error) {
      await cluster.stop();
      const portTaken = error instanceof Error && error.message.includes('address already in use');
      if (!portTaken || attempt === attempts) throw error;
    }
  }
}

async function prepare(flavor: Flavor, binary: string, options: StartOptions): Promise<ServerCluster> {
  const { nodes: count = 1, storage = 'raft', tls = false, nextPort = freePort } = options;
  if (!flavor.storages.includes(storage)) throw new Error(`${flavor.id} has no storage '${storage}'`);
  if (storage !== 'raft' && storage !== 'consul' && count !== 1)
    throw new Error(`storage '${storage}' holds one node, not ${count}`);
  const authority = tls === true ? createCertificateAuthority() : tls === false ? undefined : tls;
  const folder = createDoomedFolder();
  const secrets = new Set<string>();
  const plans: NodePlan[] = [];
  for (let number = 1; number <= count; number++)
    plans.push(await planNode(folder, number, authority, nextPort));
  const nodes = plans.map(plan => {
    mkdirSync(join(plan.folder, 'data'), { recursive: true });
    if (authority !== undefined) {
      const { certificatePem, keyPem } = authority.issue();
      writeFileSync(join(plan.folder, 'tls-cert.pem'), certificatePem);
      writeFileSync(join(plan.folder, 'tls-key.pem'), keyPem, { mode: 0o600 });
    }
    const config =
      options.config?.(plan, plans) ??
      renderServerConfig(flavor, plan, plans, authority !== undefined, options);
    writeFileSync(join(plan.folder, 'config.hcl'), config);
    return new ServerNode(plan, { binary, caPem: authority?.caPem, secrets, env: options.env });
  });
  const [first] = nodes;
  if (first === undefined) throw new Error(`a cluster needs at least one node, not ${count}`);
  const stop = async (): Promise<void> => {
    await Promise.all(nodes.map(node => node.kill()));
    for (const node of nodes) node.keepLog();
    removeDoomedFolder(folder);
    // A second call must not return the ports again, because another cluster may have them by then.
    for (const { apiPort, clusterPort } of plans.splice(0)) {
      returnPort(apiPort);
      returnPort(clusterPort);
    }
  };
  return {
    flavor,
    version: flavor.version,
    folder,
    nodes,
    first,
    caPem: authority?.caPem,
    certificateAuthority: authority,
    node(id) {
      const found = nodes.find(node => node.id === id);
      if (found === undefined) throw new Error(`no node '${id}'; there are ${nodes.map(node => node.id)}`);
      return found;
    },
    hide(...values) {
      for (const value of values) secrets.add(value);
    },
    logTails: lines =>
      nodes.map(node => `--- ${flavor.id} ${node.id} ---\n${node.logTail(lines)}`).join('\n'),
    stop,
    [Symbol.asyncDispose]: stop,
  };
}

async function planNode(
  folder: string,
  number: number,
  authority: CertificateAuthority | undefined,
  nextPort: () => Promise<number>,
): Promise<NodePlan> {
  const apiPort = await nextPort();
  const clusterPort = await nextPort();
  const id = `node${number}`;
  return {
    id,
    folder: join(folder, id),
    address: `${authority === undefined ? 'http' : 'https'}://127.0.0.1:${apiPort}`,
    clusterAddress: `https://127.0.0.1:${clusterPort}`,
    apiPort,
    clusterPort,
  };
}
