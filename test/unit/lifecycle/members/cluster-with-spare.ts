import type { VaultClient } from '../../../../src/client.ts';
import type { ClusterNode } from '../../../../src/cluster/cluster-node.ts';
import type { Transport, TransportRequest } from '../../../../src/http/transport.ts';
import type { AutopilotState, RaftConfiguration } from '../../../../src/raft/routes.ts';
import type { HaNode, Leader, SealStatus } from '../../../../src/sys/routes.ts';
import type { FakeCluster, FakeClusterOptions } from '../../../../src/testing/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';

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
  readonly fake: FakeCluster;
  /** A client of all members, with the root token. */
  readonly vault: VaultClient;
  readonly token: string;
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
export function clusterWithSpare(options: FakeClusterOptions = {}): ClusterWithSpare {
  // Short intervals save polls.
  const timing = { autopilotMs: 500, joinUnsealMs: 200, firstReportMs: 200, ...options.timing };
  const { fake, token, shares, connect, nodeOf } = unsealedCluster({ ...options, timing });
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
  const shared = { transport, retry: { attempts: 1 } };
  return {
    fake,
    vault: connect(shared),
    token,
    node: nodeOf(fake.add().id, shared),
    join: { shares },
    sent,
    nodeOf: id => nodeOf(id, shared),
    writes: () => sent.filter(({ method }) => method !== 'GET').map(({ path }) => path.replace(/.*\//, '')),
    edit: (path, change) => void edits.set(path, change),
  };
}
