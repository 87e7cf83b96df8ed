import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { serverBinary } from '../../../servers/flavors.ts';
import {
  type CertificateAuthority,
  createCertificateAuthority,
  type FlavorId,
  flavors,
} from '../../../servers/index.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../../servers/reaper.ts';
import { ServerNode } from '../../../servers/server-node.ts';
import type { HttpStandIn } from '../../../support/logins/http-stand-in.ts';
import { type Labels, startApiStandIn } from './api-stand-in.ts';
import { containerScript } from './container.ts';
import { LoopbackNetwork } from './loopback-network.ts';

export const podNames = ['vault-0', 'vault-1', 'vault-2'] as const;

/** The only name in the servers' certificate. */
const servername = 'vault.vault.svc';

interface Pod {
  readonly ip: string;
  readonly labels: Labels;
  readonly server: ServerNode;
}

/** The Helm values that tests change. A change applies to the pods that are created afterwards. */
export interface Values {
  image: FlavorId;
  setNodeId: boolean;
}

/**
 * Three real servers with the configuration, environment and names that the official Helm charts give them with raft and
 * TLS. Each listens on a loopback address instead of all addresses, and gets a new one when its pod is recreated.
 */
export class HelmRelease implements AsyncDisposable {
  readonly values: Values;
  readonly folder: string = createDoomedFolder();
  /** The host table inside the cluster. */
  readonly hosts: string = join(this.folder, 'hosts');
  /** The host table of a laptop, where `localhost` has the forwarded ports 8200 to 8202. */
  readonly laptopHosts: string = join(this.folder, 'laptop-hosts');
  readonly authority: CertificateAuthority = createCertificateAuthority();
  /** The JSON of each Secret that `kubectl` has applied, by name. */
  readonly appliedSecrets: Map<string, string> = new Map();
  readonly #network: LoopbackNetwork;
  readonly #pods = new Map<string, Pod>();
  readonly #services: string[] = [];
  readonly #deletedVolumes = new Set<string>();
  readonly #starting: Promise<void>[] = [];
  #api: HttpStandIn | undefined;

  private constructor(values: Values, network: LoopbackNetwork) {
    this.values = values;
    this.#network = network;
    writeFileSync(this.hosts, '');
  }

  static async install(values: Values): Promise<HelmRelease> {
    const release = new HelmRelease(values, await LoopbackNetwork.claim());
    try {
      release.#api = await startApiStandIn(
        release.authority.issue(),
        name => release.#pods.get(name)?.labels,
      );
      await release.#createServices();
      await Promise.all(podNames.map(name => release.#createPod(name)));
      return release;
    } catch (error) {
      await release[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** The variables with which a pod finds the Kubernetes API. */
  get apiEnv(): Record<string, string> {
    const { hostname, port } = new URL(this.#api?.address ?? '');
    return { KUBERNETES_SERVICE_HOST: hostname, KUBERNETES_SERVICE_PORT: port };
  }

  serviceAccount(token = 'unchecked'): Record<string, string> {
    return { token, namespace: 'vault', 'ca.crt': this.authority.caPem };
  }

  server(name: string): ServerNode {
    const pod = this.#pods.get(name);
    if (pod === undefined) throw new Error(`there is no pod ${name}`);
    return pod.server;
  }

  /** Returns the pod that the `-active` service selects. */
  activePod(): string | undefined {
    const label = `${flavors[this.values.image].product}-active`;
    return podNames.find(name => this.#pods.get(name)?.labels[label] === 'true');
  }

  /** Like Kubernetes, this keeps the volume until its pod is deleted. */
  deleteVolume(pod: string): void {
    this.#deletedVolumes.add(pod);
  }

  /** Returns when the pod is deleted. Its successor starts a few seconds later, and its name does not resolve until then. */
  async deletePod(name: string): Promise<void> {
    const server = this.server(name);
    await server.stop();
    this.#pods.delete(name);
    this.#writeHosts();
    if (this.#deletedVolumes.delete(name)) rmSync(server.dataDir, { recursive: true });
    this.#starting.push(sleep(4000).then(() => this.#createPod(name)));
  }

  async untilPodsRun(): Promise<void> {
    await Promise.all(this.#starting);
  }

  logTails(lines?: number): string {
    return [...this.#pods]
      .map(([name, { server }]) => `--- ${name} ---\n${server.logTail(lines)}`)
      .join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#starting);
    await Promise.all([...this.#pods.values()].map(({ server }) => server.kill()));
    for (const { server } of this.#pods.values()) server.keepLog();
    this.#network.close();
    await this.#api?.[Symbol.asyncDispose]();
    removeDoomedFolder(this.folder);
  }

  async #createServices(): Promise<void> {
    const network = this.#network;
    const ipOf = (name = ''): string | undefined => this.#pods.get(name)?.ip;
    const selectors = {
      // The main service can choose any pod, sealed or not. This one never chooses the active pod.
      vault: () => ipOf(podNames.find(name => name !== this.activePod())),
      'vault-active': () => ipOf(this.activePod()),
    };
    for (const [name, select] of Object.entries(selectors)) {
      const ip = network.nextAddress();
      await network.forward(ip, 8200, select);
      this.#services.push(`${ip} ${name} ${name}.vault.svc`);
    }
    // A pod cannot reach the ports that are forwarded to the laptop.
    this.#services.push(`${network.nextAddress()} localhost`);
    const laptop = network.nextAddress();
    writeFileSync(this.laptopHosts, `${laptop} localhost\n`);
    for (const [index, name] of podNames.entries())
      await network.forward(laptop, 8200 + index, () => ipOf(name));
  }

  #writeHosts(): void {
    const pods = [...this.#pods].map(
      ([name, { ip }]) => `${ip} ${name}.vault-internal ${name}.vault-internal.vault.svc`,
    );
    // One write of a constant size never shows a reader an empty file.
    const table = `${[...this.#services, ...pods].join('\n')}\n`.padEnd(1024, '\n');
    writeFileSync(this.hosts, table, { flag: 'r+' });
  }

  async #createPod(name: string): Promise<void> {
    const { image, setNodeId } = this.values;
    const { product } = flavors[image];
    const ip = this.#network.nextAddress();
    const folder = join(this.folder, name);
    mkdirSync(join(folder, 'data'), { recursive: true });
    const { certificatePem, keyPem } = this.authority.issue({ dnsNames: [servername], ipAddresses: [] });
    writeFileSync(join(folder, 'tls.crt'), certificatePem);
    writeFileSync(join(folder, 'tls.key'), keyPem, { mode: 0o600 });
    writeFileSync(
      join(folder, 'config.hcl'),
      `listener "tcp" {
        address = "${ip}:8200"
        cluster_address = "${ip}:8201"
        tls_cert_file = "${folder}/tls.crt"
        tls_key_file = "${folder}/tls.key"
      }
      storage "raft" { path = "${folder}/data" }
      service_registration "kubernetes" {}
      ${product === 'vault' ? 'disable_mlock = true' : ''}`,
    );
    const [address, clusterAddress] = [`https://${ip}:8200`, `https://${name}.vault-internal:8201`];
    const prefix = product === 'vault' ? 'VAULT' : 'BAO';
    const env = {
      ...this.apiEnv,
      [`${prefix}_K8S_POD_NAME`]: name,
      [`${prefix}_K8S_NAMESPACE`]: 'vault',
      [`${prefix}_API_ADDR`]: address,
      [`${prefix}_CLUSTER_ADDR`]: clusterAddress,
      ...(setNodeId && { [`${prefix}_RAFT_NODE_ID`]: name }),
    };
    const container = { folder, hostname: name, hosts: this.hosts, serviceAccount: this.serviceAccount() };
    const binary = containerScript(serverBinary(image), container);
    const server = new ServerNode(
      { id: name, folder, address, clusterAddress, apiPort: 8200, clusterPort: 8201 },
      { binary, caPem: this.authority.caPem, servername, secrets: new Set(), env },
    );
    this.#pods.set(name, { ip, labels: { component: 'server' }, server });
    this.#writeHosts();
    await server.start();
  }
}
