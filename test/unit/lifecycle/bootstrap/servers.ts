import type { VaultClient } from '../../../../src/client.ts';
import type { ClusterNode } from '../../../../src/cluster/cluster-node.ts';
import type { Transport, TransportRequest } from '../../../../src/http/transport.ts';
import {
  type BootstrapOptions,
  type BootstrapReport,
  bootstrapCluster,
} from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import type { BootstrapPlan } from '../../../../src/lifecycle/bootstrap/bootstrap-plan.ts';
import type { ClusterKeys, KeyStore } from '../../../../src/seal/stores/key-store.ts';
import type { FakeCluster, FakeClusterOptions } from '../../../../src/testing/index.ts';
import { emptyCluster } from '../../../support/fake-cluster.ts';

export const init = { secret_shares: 3, secret_threshold: 2 } as const;

export interface Servers {
  readonly fake: FakeCluster;
  readonly nodes: readonly ClusterNode[];
  readonly sent: TransportRequest[];
  run(plan?: Partial<BootstrapPlan>, options?: BootstrapOptions): Promise<BootstrapReport>;
  /** Edits every later successful response whose path ends like this, to show a state that the fake does not reach. */
  edit(path: string, change: (body: { data: object }, nodeId: string) => unknown): void;
}

export interface RunningServers extends Servers {
  /** A client of node1, with the initial root token. */
  readonly root: VaultClient;
  readonly token: string;
  readonly shares: readonly string[];
}

/** Creates uninitialized servers, by default one. Their clients do not retry. */
export function emptyServers(options: FakeClusterOptions = {}): Servers {
  // Short intervals save polls.
  const timing = {
    autopilotMs: 500,
    joinUnsealMs: 200,
    firstReportMs: 200,
    electionMs: 200,
    heartbeatMs: 200,
  };
  const { fake, nodeOf } = emptyCluster({ nodes: 1, timing, ...options });
  const sent: TransportRequest[] = [];
  const edits = new Map<string, Parameters<Servers['edit']>[1]>();
  const transportOf =
    (id: string): Transport =>
    async request => {
      sent.push(request);
      const response = await fake.transport(request);
      const [, change] = [...edits].find(([path]) => request.path.endsWith(path)) ?? [];
      if (change === undefined || response.status !== 200) return response;
      const body = JSON.parse(await response.text());
      change(body, id);
      return { ...response, header: name => response.header(name), text: async () => JSON.stringify(body) };
    };
  const nodes = fake.nodes.map(({ id }) =>
    nodeOf(id, { transport: transportOf(id), retry: { attempts: 1 } }),
  );
  return {
    fake,
    nodes,
    sent,
    run: (plan, given) => bootstrapCluster(nodes, { init, onKeys() {}, ...plan }, given),
    edit: (path, change) => void edits.set(path, change),
  };
}

/** Creates an unsealed cluster that node1 leads. `run` passes the initial root token. */
export function runningServers(options: FakeClusterOptions = {}): RunningServers {
  const servers = emptyServers(options);
  const { rootToken: token, keys: shares } = servers.fake.initAndUnseal({ shares: 3, threshold: 2 });
  const root = (servers.nodes[0] as ClusterNode).vault.withToken(token);
  return { ...servers, root, token, shares, run: (plan, given) => servers.run(plan, { token, ...given }) };
}

/** Returns a key store that loads `keys` and saves nothing. */
export function storeOf(keys: ClusterKeys | undefined, more: Partial<KeyStore> = {}): KeyStore {
  return { name: 'the safe', prepare: async () => {}, save: async () => {}, load: async () => keys, ...more };
}
