import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { VaultClient } from '../../../../src/index.ts';
import * as lifecycle from '../../../../src/lifecycle/index.ts';
import { keyFile } from '../../../../src/node/index.ts';
import { type Flavor, type FlavorId, type ServerCluster, startCluster } from '../../../servers/index.ts';
import { type NodePlan, renderServerConfig } from '../../../servers/server-config.ts';
import { startTransitSeal, type TransitSeal } from '../../live/transit-seal.ts';
import { type SlowLink, startSlowLink } from './slow-link.ts';

export const size = { secrets: 2000, secretBytes: 100_000, tokens: 10_000 };

/** The server whose cluster port is behind a link that needs 80 s for the data. */
export const distantId = 'node5';
const linkBytesPerSecond = (size.secrets * size.secretBytes) / 80;

/** Runs `work` for 0 to `count - 1`, `atOnce` at a time. */
async function repeat(
  count: number,
  atOnce: number,
  work: (index: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
}

/** Three real voters with raft's default timing, the spare servers that may join them, and what their operator keeps. */
export class AgedCluster {
  readonly servers: ServerCluster;
  readonly kms: TransitSeal;
  readonly link: SlowLink;
  readonly #configs: ReadonlyMap<string, string>;
  /** The version that a new server gets. */
  installed: FlavorId;
  members: readonly string[] = ['node1', 'node2', 'node3'];
  shares: readonly string[] = [];
  isAutoUnsealed = false;
  /** The operator's token, an orphan with the root policy. */
  token = '';
  /** The parent of the many tokens. */
  initialRootToken = '';
  #keyFiles = 0;

  private constructor(servers: ServerCluster, kms: TransitSeal, link: SlowLink) {
    this.servers = servers;
    this.kms = kms;
    this.link = link;
    this.installed = servers.flavor.id;
    this.#configs = new Map(servers.nodes.map(node => [node.id, readFileSync(node.configPath, 'utf8')]));
  }

  /** Starts and bootstraps a young cluster. */
  static async start(flavor: Flavor): Promise<AgedCluster> {
    const kms = await startTransitSeal(flavor);
    let distant: NodePlan | undefined;
    const link = await startSlowLink(() => distant?.clusterPort ?? 0, linkBytesPerSecond);
    const servers = await startCluster({
      flavor: flavor.id,
      nodes: 7,
      env: kms.env,
      config(plan, all) {
        if (plan.id === distantId) distant = plan;
        const clusterAddress = plan === distant ? `https://127.0.0.1:${link.port}` : plan.clusterAddress;
        // A server checks every two to four minutes whether to compact its log. The thresholds stay at their defaults.
        const extraStorage = 'snapshot_interval = "10s"';
        return renderServerConfig(flavor, { ...plan, clusterAddress }, all, false, {
          timing: 'product',
          extraStorage,
        });
      },
    });
    const cluster = new AgedCluster(servers, kms, link);
    for (const spare of servers.nodes.slice(3)) await spare.kill();
    await cluster.#bootstrap();
    return cluster;
  }

  /** A client for all members, with the operator's token. */
  get vault(): VaultClient {
    const [address = '', ...nodes] = this.members.map(id => this.servers.node(id).address);
    return new VaultClient({ address, nodes, token: this.token });
  }

  get nodes(): lifecycle.ClusterNode[] {
    return this.members.map(id => ({ id, vault: this.vault.withNode(this.servers.node(id).address) }));
  }

  /** The part of a plan that unseals a node. */
  get unseal(): { readonly shares?: readonly string[] } {
    return this.isAutoUnsealed ? {} : { shares: this.shares };
  }

  readonly restart = ({ id }: { readonly id: string }): Promise<void> => this.servers.node(id).restart();

  path(name: string): string {
    return join(this.servers.folder, name);
  }

  /** Writes random secrets, which a snapshot cannot compress. */
  async addSecrets(): Promise<void> {
    const kv = this.vault.kv('secret');
    const value = (): string => randomBytes(size.secretBytes * 0.75).toString('base64');
    await repeat(size.secrets, 8, index => kv.write(`old/${index}`, { value: value() }));
  }

  async addTokens(): Promise<void> {
    const { auth } = this.vault.withToken(this.initialRootToken);
    await repeat(size.tokens, 50, () => auth.token.create({ policies: ['default'], ttl: '24h' }));
  }

  /** Starts a server with an empty data directory, and with the members' version and seal. */
  async startSpare(id: string): Promise<lifecycle.ClusterNode> {
    const server = this.servers.node(id);
    await this.erase(id);
    this.configure(id, this.isAutoUnsealed);
    server.install(this.installed);
    await server.start();
    return { id, vault: new VaultClient({ address: server.address }) };
  }

  async erase(id: string): Promise<void> {
    const server = this.servers.node(id);
    await server.kill();
    rmSync(server.dataDir, { recursive: true });
    mkdirSync(server.dataDir);
    this.members = this.members.filter(member => member !== id);
  }

  configure(id: string, hasSeal: boolean): void {
    const seal = hasSeal ? lifecycle.renderSealConfig(this.kms.seal) : '';
    writeFileSync(this.servers.node(id).configPath, `${this.#configs.get(id)}\n${seal}`);
  }

  /** Replaces a standby with a new server. */
  async replaceStandby(id: string): Promise<void> {
    const { servers } = await this.vault.raft.configuration();
    const oldId = servers.find(({ leader }) => !leader)?.node_id ?? '';
    await lifecycle.replaceNode(this.vault, { oldId, node: await this.startSpare(id), join: this.unseal });
    await this.erase(oldId);
    this.members = [...this.members, id];
  }

  /** Rekeys the cluster, and takes the new shares if they are valid. */
  async rekey(): Promise<'old' | 'new'> {
    const keyStore = await keyFile(this.path(`keys-${++this.#keyFiles}.json`));
    const plan = {
      backup: false as const,
      secret_shares: 5,
      secret_threshold: 3,
      shares: this.shares,
      keyStore,
    };
    const { valid } = await lifecycle.rekeyCluster(this.vault, plan);
    const stored = await keyStore.load();
    if (valid === 'new')
      this.#takeShares(stored?.recovery_keys?.length ? stored.recovery_keys : stored?.keys);
    return valid;
  }

  async stop(): Promise<void> {
    await Promise.all([this.servers.stop(), this.kms.stop()]);
    this.link.close();
  }

  async #bootstrap(): Promise<void> {
    const keyStore = await keyFile(this.path('keys.json'));
    const nodes = this.members.map(id => ({
      id,
      vault: new VaultClient({ address: this.servers.node(id).address }),
    }));
    await lifecycle.bootstrapCluster(nodes, {
      init: { secret_shares: 3, secret_threshold: 2 },
      keyStore,
      mounts: { secret: { type: 'kv-v2' } },
      revokeRootToken: false,
    });
    const stored = await keyStore.load();
    this.#takeShares(stored?.keys);
    this.token = this.initialRootToken = stored?.root_token ?? '';
    this.token = (await this.vault.auth.token.create({ policies: ['root'] }, { orphan: true })).client_token;
    this.servers.hide(this.token, this.initialRootToken);
  }

  #takeShares(shares: readonly string[] = []): void {
    this.shares = shares;
    this.servers.hide(...shares);
  }
}
