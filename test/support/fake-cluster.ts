import { VaultClient, type VaultClientOptions } from '../../src/client.ts';
import type { Clock } from '../../src/core/clock.ts';
import type { ClusterNode } from '../../src/lifecycle/index.ts';
import type { FakeCluster, FakeClusterOptions } from '../../src/testing/index.ts';
import { clientRandom, createFakeCluster } from './fakes.ts';
import { movingClock } from './moving-clock.ts';

/** A fake cluster and its clients, which use the fake's transport and `clock` unless `options` has others. */
export interface EmptyCluster {
  readonly fake: FakeCluster;
  /** Waiting on this clock advances the fake's time, and takes no real time. */
  readonly clock: Clock;
  /** Returns a node with a client that knows only its address, and has no token. */
  nodeOf(id: string, options?: Partial<VaultClientOptions>): ClusterNode;
  /** Returns `nodeOf` for every node. */
  allNodes(options?: Partial<VaultClientOptions>): ClusterNode[];
}

export interface UnsealedCluster extends EmptyCluster {
  /** The root token. */
  readonly token: string;
  readonly shares: readonly string[];
  /** A client that knows every initial member, and has the root token. */
  readonly vault: VaultClient;
  /** Returns another client like `vault`. */
  connect(options?: Partial<VaultClientOptions>): VaultClient;
}

/** Creates uninitialized nodes, by default three of OpenBao. */
export function emptyCluster(fakeOptions: FakeClusterOptions = {}): EmptyCluster {
  const fake = createFakeCluster(fakeOptions);
  const clock = movingClock(fake);
  const random = clientRandom();
  const nodeOf: EmptyCluster['nodeOf'] = (id, options) => ({
    id,
    vault: new VaultClient({
      address: fake.node(id).url,
      transport: fake.transport,
      clock,
      random,
      ...options,
    }),
  });
  return { fake, clock, nodeOf, allNodes: options => fake.nodes.map(({ id }) => nodeOf(id, options)) };
}

/** Creates a running cluster that node1 leads, by default with a threshold of 3 of 5 shares. */
export function unsealedCluster(
  fakeOptions?: FakeClusterOptions,
  scheme?: { readonly shares?: number; readonly threshold?: number },
): UnsealedCluster {
  const cluster = emptyCluster(fakeOptions);
  const { rootToken: token, keys: shares } = cluster.fake.initAndUnseal(scheme);
  const nodes = cluster.fake.nodes.slice(1).map(({ url }) => url);
  const connect: UnsealedCluster['connect'] = options =>
    cluster.nodeOf('node1', { nodes, token, ...options }).vault;
  return { ...cluster, token, shares, vault: connect(), connect };
}
