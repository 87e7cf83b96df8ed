import { VaultClient } from '../../../../src/client.ts';
import type { ClusterNode } from '../../../../src/cluster/cluster-node.ts';
import type { Transport, TransportRequest } from '../../../../src/http/transport.ts';
import type { AutopilotState, RaftConfiguration } from '../../../../src/raft/routes.ts';
import type { HaNode, Leader, SealStatus } from '../../../../src/sys/routes.ts';
import {
  createFakeCluster,
  type FakeCluster,
  type FakeClusterOptions,
  type FakeFlavor,
} from '../../../../src/testing/index.ts';
import { movingClock } from '../../../support/moving-clock.ts';

/** The bodies of the responses that a test can edit, by the end of their path. */
interface Bodies {
  'raft/configuration': { data: { config: RaftConfiguration } };
  'autopilot/state': { data: AutopilotState };
  'sys/ha-status': { data: { nodes: HaNode[] } };
  'sys/leader': Leader;
  'sys/seal-status': SealStatus;
  'sys/unseal': SealStatus;
}

type Writable<T> = { -readonly [Key in keyof T]: Writable<T[Key]> };

export interface ClusterWithSpare {
  readonly fake: FakeCluster<FakeFlavor>;
  /** A client of all members, with the root token. */
  readonly vault: VaultClient;
  /** The empty server. */
  readonly node: ClusterNode;
  readonly join: { readonly shares: readonly string[] };
  readonly sent: TransportRequest[];
  nodeOf(id: string): ClusterNode;
  /** Returns the last path segment of each request so far that was not a read. */
  writes(): string[];
  /** Edits every later successful response for a path, to show a state that the fake does not reach. */
  edit<Path extends keyof Bodies>(
    path: Path,
    change: (body: Writable<Bodies[Path]>, request: TransportRequest) => unknown,
  ): void;
}

/** Creates a cluster that node1 leads, by default of three members, and an empty server. Clients do not retry. */
export function clusterWithSpare(options: FakeClusterOptions<FakeFlavor> = {}): ClusterWithSpare {
  // Short intervals save polls.
  const timing = { autopilotMs: 500, joinUnsealMs: 200, firstReportMs: 200, ...options.timing };
  const fake = createFakeCluster({ flavor: 'openbao-2.7', nodes: 3, ...options, timing });
  const { rootToken: token, keys: shares } = fake.initAndUnseal();
  const sent: TransportRequest[] = [];
  const edits = new Map<string, (body: never, request: TransportRequest) => unknown>();
  const transport: Transport = async request => {
    sent.push(request);
    const response = await fake.transport(request);
    const change = edits.get(request.path.split('/').slice(-2).join('/'));
    if (change === undefined || response.status !== 200) return response;
    const body = JSON.parse(await response.text());
    await change(body as never, request);
    return { ...response, header: name => response.header(name), text: async () => JSON.stringify(body) };
  };
  const shared = { transport, clock: movingClock(fake), retry: { attempts: 1 } };
  const [address = '', ...nodes] = fake.nodes.map(({ url }) => url);
  const nodeOf = (id: string): ClusterNode => ({
    id,
    vault: new VaultClient({ ...shared, address: fake.node(id).url }),
  });
  return {
    fake,
    vault: new VaultClient({ ...shared, address, nodes, token }),
    node: nodeOf(fake.add().id),
    join: { shares },
    sent,
    nodeOf,
    writes: () => sent.filter(({ method }) => method !== 'GET').map(({ path }) => path.replace(/.*\//, '')),
    edit: (path, change) => void edits.set(path, change),
  };
}
