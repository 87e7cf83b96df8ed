import type { Probe } from './probe.ts';

/** What the health status of a node reveals about its software. */
export interface NodeInfo {
  readonly edition: 'openbao' | 'community' | 'enterprise';
  readonly cluster: string | undefined;
  /**
   * True for OpenBao 2.7 and later. An older standby passes the leader's index on in responses, but ignores
   * it in requests.
   */
  readonly obeysIndex: boolean;
  /** True for OpenBao 2.5 and 2.6, whose standbys serve requests themselves all the same. */
  readonly ignoresIndex: boolean;
}

/** All that a client knows about one address. Only {@link observe} changes it. ARCHITECTURE.md lists its states. */
export type NodeState = Readonly<State>;

interface State {
  origin: string;
  /** What its last response to a probe showed. A node is `down` if it is sealed or refuses connections. */
  role: 'active' | 'standby' | 'down' | 'unknown';
  /** The `api_addr` of the leader that it last named, or `''` if it knew none. */
  leader?: string;
  /** True if it has rejected the last probe for a reason that says nothing about its role, such as a rate limit. */
  isBusy: boolean;
  /** True if its gateway had no route for the last probe. It may still route other paths. */
  isUnrouted?: boolean;
  /** True if an attempt that began there has failed since its last probe. */
  hasFailed?: boolean;
  /** Its role was observed after this many writes of the client. If it was active, it keeps those writes. */
  writeCount: number;
  /** The number of its responses, to requests and probes alike. */
  responses: number;
  respondedAtMs: number;
  /** How long it took for the last probe of its role. 0 if that was timely. */
  latencyMs: number;
  /** True once it has responded to a probe so quickly that a new connection to it costs little. */
  isNear?: true;
  /** How long a response has been overdue, while it has sent no other. */
  overdueMs: number;
  /** A standby that has reached the leader while this node was overdue. */
  via?: NodeState | undefined;
  info?: NodeInfo;
  /** The latest probe of each kind. */
  probes: Partial<Record<'leader' | 'health' | 'storage', Probe | undefined>>;
}

export type Observation =
  | { readonly is: 'response'; readonly atMs: number }
  | { readonly is: 'failure' }
  | { readonly is: 'overdue'; readonly forMs: number }
  | ({ readonly is: 'status' } & Pick<
      State,
      'role' | 'leader' | 'isBusy' | 'isUnrouted' | 'latencyMs' | 'writeCount' | 'isNear'
    >)
  | { readonly is: 'info'; readonly info: NodeInfo }
  | { readonly is: 'forwarding'; readonly via: NodeState }
  /** It was the leader after this many writes of the client. */
  | { readonly is: 'writes'; readonly count: number }
  /** It has failed or redirected a request, or another node has taken over. */
  | { readonly is: 'role-outdated' }
  /** It was slow or rate limited too long ago to expect the same now. */
  | { readonly is: 'load-outdated' }
  /** It may come back with another version. */
  | { readonly is: 'info-outdated' };

export function unknownNode(origin: string): NodeState {
  const counts = { writeCount: 0, responses: 0, latencyMs: 0, overdueMs: 0 };
  return { origin, role: 'unknown', isBusy: false, respondedAtMs: -Infinity, probes: {}, ...counts };
}

/** Updates the record in place, because this runs for every response. */
export function observe(node: State, observation: Observation): void {
  switch (observation.is) {
    case 'response':
      node.responses++;
      node.respondedAtMs = observation.atMs;
      node.overdueMs = 0;
      return;
    case 'failure':
      node.hasFailed = true;
      return;
    case 'overdue':
      node.overdueMs += observation.forMs;
      return;
    case 'status': {
      const { is: _, writeCount, ...status } = observation;
      Object.assign(node, { isUnrouted: false, hasFailed: false }, status, {
        overdueMs: 0,
        writeCount: Math.max(node.writeCount, writeCount),
      });
      if (status.latencyMs === 0) node.via = undefined;
      return;
    }
    case 'info':
      node.info = observation.info;
      return;
    case 'forwarding':
      node.via = observation.via;
      return;
    case 'writes':
      node.writeCount = Math.max(node.writeCount, observation.count);
      return;
    case 'role-outdated':
      node.role = 'unknown';
      node.writeCount = 0;
      return;
    case 'load-outdated':
      Object.assign(node, { latencyMs: 0, isBusy: false });
      return;
    case 'info-outdated':
      // A probe without a result stays, because it shows how slow the next one will be.
      if (node.probes.health?.hasResult) node.probes.health = undefined;
      if (node.probes.storage?.hasResult) node.probes.storage = undefined;
  }
}

/** Returns whether any node that has reported its role is a better choice than this one. */
export function seemsDown({ role, isUnrouted }: NodeState): boolean {
  return role === 'down' || isUnrouted === true;
}

/** Returns how long a node is expected to take for a probe, or 0 if it responds in time. */
export function delayMsOf({ latencyMs, overdueMs }: NodeState): number {
  return Math.max(latencyMs, overdueMs);
}

/** The factor leaves room for jitter, so that no node stands out on a link that is slow for all. */
export function isMuchSlower(node: NodeState, than: NodeState): boolean {
  return delayMsOf(node) > 4 * delayMsOf(than);
}
