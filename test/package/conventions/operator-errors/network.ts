import { VaultClient } from '../../../../src/client.ts';
import type { Clock } from '../../../../src/core/clock.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import * as lifecycle from '../../../../src/lifecycle/index.ts';
import { keyDecryptor, type SealedBlob } from '../../../../src/lifecycle/snapshot-reader/seals.ts';
import { readFolder } from '../../../../src/secrets/index.ts';
import { kmsKey } from '../../../../src/testing/cluster/kms.ts';
import { createFakeCluster, type FakeCluster } from '../../../../src/testing/index.ts';
import { movingClock } from '../../../support/moving-clock.ts';
import { MemoryStore } from '../../../unit/lifecycle/memory-store.ts';
import { memoryStore } from '../../../unit/seal/memory-store.ts';

export const ids = ['node1', 'node2', 'node3'] as const;

/** With auto-unseal, all clusters use one KMS key, as a staging copy requires. The shares are then recovery shares. */
export type Seal = 'shamir' | 'awskms';

type Fake = FakeCluster;

/** Three voters that node1 leads and an empty node4, with what their operator keeps. */
export interface Site {
  readonly fake: Fake;
  readonly addresses: readonly [string, string, string];
  readonly token: string;
  readonly shares: readonly string[];
  readonly keyStore: lifecycle.KeyStore;
  readonly emptyStore: lifecycle.KeyStore;
  readonly spare: { readonly id: string; readonly address: string };
  readonly clusterId: string | undefined;
  readonly backups: MemoryStore;
  readonly snapshot: Uint8Array;
}

/** Fake clusters that one client can reach, on one clock. */
export class Network {
  readonly #machines = new Map<string, { readonly fake: Fake; readonly id: string }>();
  readonly #fakes: Fake[] = [];
  /** A bootstrap records in the key store which cluster it is for, but takes longer than the fake's own setup. */
  readonly usesBootstrap: boolean;
  readonly seal: Seal;
  /** The restarts of members. */
  restarts = 0;

  constructor(usesBootstrap: boolean, seal: Seal) {
    this.usesBootstrap = usesBootstrap;
    this.seal = seal;
  }

  get init():
    | { secret_shares: number; secret_threshold: number }
    | { recovery_shares: number; recovery_threshold: number } {
    return this.seal === 'shamir'
      ? { secret_shares: 3, secret_threshold: 2 }
      : { recovery_shares: 3, recovery_threshold: 2 };
  }

  /** Returns a function that decrypts as the clusters' KMS does. */
  async kms(): Promise<(blob: SealedBlob) => Promise<Uint8Array>> {
    const decrypt = await keyDecryptor(kmsKey({ type: this.seal })!);
    return async blob => (await decrypt(blob))!;
  }

  /** Sites with the same arguments have the same keys and data. */
  async addSite(name: string, basePort: number): Promise<Site> {
    const timing = { restoreMs: 0, leaseMs: 0, joinUnsealMs: 0, autopilotMs: 500, firstReportMs: 200 };
    const seal = { type: this.seal };
    const fake = createFakeCluster({ flavor: 'openbao-2.7', seed: basePort, basePort, timing, seal });
    fake.clock.freeze();
    this.#fakes.push(fake);
    for (const { id, url } of fake.nodes) this.route(url, fake, id);
    const nodes = ids.map(id => ({ id, vault: this.client([fake.node(id).url]) }));
    const keyStore = markedStore();
    if (this.usesBootstrap)
      await lifecycle.bootstrapCluster(nodes, { init: this.init, keyStore, revokeRootToken: false });
    else {
      const { keys, rootToken } = fake.initAndUnseal({ shares: 3, threshold: 2 });
      await keyStore.save({ keys: [...keys], root_token: rootToken });
    }
    const spare = { id: 'node4', address: this.route(fake.add().url, fake, 'node4') };
    fake.seed({
      mounts: { secret: { type: 'kv', options: { version: '2' } } },
      kv: { 'secret/app/db': { owner: name } },
      approle: { app: { role_id: name, secret_id: name } },
    });
    const stored = (await keyStore.load())!;
    const token = stored.root_token!;
    const shares = stored.recovery_keys?.length ? stored.recovery_keys : stored.keys!;
    const addresses = ids.map(id => fake.node(id).url) as [string, string, string];
    const backups = new MemoryStore();
    const { snapshot, clusterId } = await lifecycle.takeBackup(this.client(addresses, token), backups);
    return {
      fake,
      clusterId,
      spare,
      emptyStore: memoryStore(),
      addresses,
      token,
      shares,
      keyStore,
      backups,
      snapshot: backups.files.get(snapshot) as Uint8Array,
    };
  }

  /** Makes a node reachable at `address`, and returns that address. */
  route(address: string, fake: Fake, id: string): string {
    this.#machines.set(address, { fake, id });
    return address;
  }

  restart(address: string, changes?: Parameters<Fake['restart']>[1]): void {
    const { fake, id } = this.#machines.get(address)!;
    fake.restart(id, changes);
    if (id !== 'node4') this.restarts++;
  }

  /** Stops a drill's server, unless a mistake has put a member in its place. */
  stopSpare(address: string): void {
    const { fake, id } = this.#machines.get(address)!;
    if (id === 'node4') fake.kill(id);
  }

  client([address = '', ...nodes]: readonly string[], token?: string): VaultClient {
    const first = movingClock(this.#fakes[0] as Fake);
    const clock: Clock = {
      ...first,
      schedule: (delayMs, callback) =>
        first.schedule(delayMs, () => {
          for (const fake of this.#fakes.slice(1)) fake.clock.advance(delayMs);
          callback();
        }),
    };
    const transport: Transport = request => {
      const { fake, id } = this.#machines.get(request.origin)!;
      return fake.transport({ ...request, origin: fake.node(id).url });
    };
    return new VaultClient({ address, nodes, token, transport, clock, random: () => 0.5 });
  }

  /** Returns what a procedure can change in a cluster, without random IDs. */
  async stateOf({ fake, token }: Site): Promise<object> {
    const vault = this.client([fake.leader()?.url ?? fake.node('node1').url], token);
    const { type, n, t } = await vault.sys.sealStatus();
    const mounts = Object.keys(await vault.sys.mounts.list()).sort();
    const mount = mounts.includes('secret/') ? 'secret' : 'moved';
    const secrets = [];
    for await (const { path, data } of readFolder(vault, mount, '')) secrets.push({ path, data });
    return {
      seal: { type, n, t, term: (await vault.sys.keyStatus()).term },
      unsealed: fake.nodes.filter(node => node.alive && !node.sealed).map(({ id }) => id),
      members: (await vault.raft.configuration()).servers
        .map(({ node_id, voter }) => `${node_id} ${voter}`)
        .sort(),
      policies: await vault.sys.policies.list(),
      rootTokens: (await lifecycle.findRootTokens(vault)).length,
      secretIds: (await vault.list('auth/approle/role/app/secret-id')).data.keys.length,
      mounts,
      secrets,
    };
  }
}

/** Like the stores in files, it records which cluster its keys are for. */
function markedStore(): lifecycle.KeyStore {
  let mark: Parameters<NonNullable<lifecycle.KeyStore['saveMark']>>[0] | undefined;
  return {
    ...memoryStore(),
    loadMark: async () => mark,
    async saveMark(saved) {
      mark = saved;
    },
  };
}
