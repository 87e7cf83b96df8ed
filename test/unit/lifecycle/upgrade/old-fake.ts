import { expect } from 'vitest';
import { type Clock, systemClock } from '../../../../src/core/clock.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { appRole, type VaultClient } from '../../../../src/index.ts';
import { upgradeCluster } from '../../../../src/lifecycle/upgrade/upgrade-cluster.ts';
import type {
  UpgradeOptions,
  UpgradePlan,
  UpgradeReport,
} from '../../../../src/lifecycle/upgrade/upgrade-plan.ts';
import type { FakeCluster } from '../../../../src/testing/index.ts';
import { emptyCluster } from '../../../support/fake-cluster.ts';
import { MemoryStore } from '../memory-store.ts';
import { prepareUpgrader } from './upgrader.ts';

const products = {
  openbao: { from: 'openbao-2.6', flavor: 'openbao-2.7', to: '2.7.2' },
  vault: { from: 'vault-1.21', flavor: 'vault-2.0', to: '2.0.1' },
} as const;

export interface Shape {
  readonly product?: keyof typeof products;
  readonly nodes?: number;
  readonly seal?: string;
}

export interface OldFake {
  readonly fake: FakeCluster;
  readonly root: VaultClient;
  readonly rootToken: string;
  readonly keys: readonly string[];
  readonly store: MemoryStore;
  readonly plan: UpgradePlan & { readonly admin: NonNullable<UpgradePlan['admin']> };
  /** The ids that `plan.restart` got. */
  readonly restarted: string[];
  /** Returns a client with the manual's policy for upgrades. */
  connect(transport?: Transport): VaultClient;
  upgrade(
    changes?: Partial<UpgradePlan>,
    options?: UpgradeOptions,
    vault?: VaultClient,
  ): Promise<UpgradeReport>;
  /** Returns the version of each node, or `sealed`, or `down`. */
  states(): Promise<string[]>;
}

/** A cluster of the older version. Its `restart` fails unless all other nodes are unsealed. */
export async function oldFake({
  product = 'openbao',
  nodes = 3,
  seal = 'shamir',
}: Shape = {}): Promise<OldFake> {
  const { from, flavor, to } = products[product];
  const {
    fake,
    clock: moving,
    nodeOf,
  } = emptyCluster({ flavor: from, nodes, seal: { type: seal }, seed: 1 });
  fake.clock.freeze();
  const { keys, rootToken } = fake.initAndUnseal({ shares: 3, threshold: 2 });
  // Polls move the time. The long timers of a session must not.
  const clock: Clock = {
    ...moving,
    schedule: (ms, callback) => (ms <= 5000 ? moving : systemClock).schedule(Math.max(ms, 2000), callback),
  };
  const others = fake.nodes.slice(1).map(({ url }) => url);
  const client = (token: string, transport = fake.transport) =>
    nodeOf('node1', { nodes: others, token, transport, clock, random: () => 0.5 }).vault;
  const root = client(rootToken);
  const { token, admin } = await prepareUpgrader(root);
  const states = () =>
    Promise.all(
      root.nodes.map(url =>
        root
          .withNode(url)
          .request('GET /sys/seal-status', { repeat: 'never' })
          .then(
            ({ sealed, version }) => (sealed ? 'sealed' : version),
            () => 'down',
          ),
      ),
    );
  const store = new MemoryStore();
  const restarted: string[] = [];
  const plan: OldFake['plan'] = {
    to,
    shares: seal === 'shamir' ? keys : undefined,
    backup: store,
    admin: appRole(admin),
    async restart({ id }) {
      expect((await states()).filter((_, at) => fake.nodes[at]?.id !== id).join()).not.toMatch(/sealed|down/);
      restarted.push(id);
      fake.restart(id, { flavor });
    },
  };
  return {
    fake,
    root,
    rootToken,
    keys,
    store,
    plan,
    restarted,
    states,
    connect: transport => client(token, transport),
    upgrade: (changes, options, vault = client(token)) =>
      upgradeCluster(vault, { ...plan, ...changes }, { timeoutMs: 40_000, ...options }),
  };
}

/** Rewrites response bodies, to simulate servers that the fake does not model. */
export function rewriting(transport: Transport, change: (text: string, origin: string) => string): Transport {
  return async request => {
    const response = await transport(request);
    const text = async () => change(await response.text(), request.origin);
    return new Proxy(response, {
      get(target, name) {
        const value = Reflect.get(target, name);
        return name === 'text' ? text : typeof value === 'function' ? value.bind(target) : value;
      },
    });
  };
}
