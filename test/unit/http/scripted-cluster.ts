import { VaultClient, type VaultClientOptions } from '../../../src/client.ts';
import {
  stallMs,
  type Transport,
  type TransportRequest,
  TransportTimeout,
} from '../../../src/http/transport.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { networkError, type ScriptedResponse, scriptedTransport } from './scripted-transport.ts';

export const one = 'http://node1:8200';
export const two = 'http://node2:8200';
export const three = 'http://node3:8200';

/** Returns an `api_addr` that the client does not know. */
export const podIp = (origin: string): string => origin.replace('node', '10.0.0.');

/** A `vanished` node drops packets, so that no connection to it is established. */
type State = 'active' | 'standby' | 'sealed' | 'down' | 'frozen' | 'vanished';

export interface ScriptedCluster {
  readonly clock: VirtualClock;
  readonly states: Record<string, State>;
  /** The node that the standbys believe to be the leader. */
  leader: string;
  /** Returns the `api_addr` of a node. */
  advertised(origin: string): string;
  /** How long the active node takes for a request of the caller. */
  servesAfterMs: number;
  /** Returns how long the network delays a request or a probe. */
  delayMs(request: TransportRequest): number;
  /**
   * Whether a standby holds a request that it forwards to a frozen leader, instead of redirecting it. After an election,
   * a standby of Vault then responds to nothing until that request has ended.
   */
  holdsForwarded: boolean;
  /** Replaces the response of a node. */
  override(request: TransportRequest): ScriptedResponse | Promise<ScriptedResponse> | undefined;
  /** The nodes at which the client has abandoned a request. */
  readonly abandoned: string[];
  readonly sent: TransportRequest[];
  elect(origin: string): void;
  /** Returns the nodes that got the caller's own requests since the last call. */
  requested(): string[];
  client(options?: Partial<VaultClientOptions>): VaultClient;
}

const sealed = { status: 503, body: { errors: ['Vault is sealed'] } };

/** Three nodes on a virtual clock, whose states the test sets. A response names the node that served it. */
export function scriptedCluster(product: 'vault' | 'openbao' = 'vault'): ScriptedCluster {
  const ofProduct = product === 'vault' ? { performance_standby: false } : { cluster_id: 'a' };
  const index = { 'x-vault-index': btoa('{"cluster":"a","value":"7"}') };
  const clock = new VirtualClock();
  const held = new Set<{ origin: string; leader: string }>();
  const cluster: ScriptedCluster = {
    clock,
    states: { [one]: 'active', [two]: 'standby', [three]: 'standby' },
    leader: one,
    advertised: origin => origin,
    servesAfterMs: 0,
    delayMs: () => 0,
    holdsForwarded: false,
    override: () => undefined,
    abandoned: [],
    sent: [],
    elect(origin: string) {
      if (cluster.states[cluster.leader] === 'active') cluster.states[cluster.leader] = 'standby';
      cluster.states[origin] = 'active';
      cluster.leader = origin;
    },
    requested: () =>
      cluster.sent
        .splice(0)
        .filter(({ path }) => !path.startsWith('/v1/sys/'))
        .map(({ origin }) => origin),
    client: (options: Partial<VaultClientOptions> = {}) =>
      new VaultClient({
        address: one,
        nodes: [one, two, three],
        transport,
        clock,
        random: () => 0.5,
        ...options,
      }),
  };

  function wait(request: TransportRequest, forMs: number, isUnsent = false): Promise<void> {
    const { timeoutMs = 0, signal, onStall, firstStallMs = stallMs } = request;
    const cancels: (() => void)[] = [];
    return new Promise<void>((resolve, reject) => {
      const stall = () => {
        cancels.push(clock.schedule(stallMs, stall));
        onStall?.(
          reason => {
            if (!cluster.abandoned.includes(request.origin)) cluster.abandoned.push(request.origin);
            reject(reason);
          },
          () => isUnsent,
        );
      };
      cancels.push(clock.schedule(firstStallMs, stall), clock.schedule(forMs, resolve));
      cancels.push(clock.schedule(timeoutMs, () => reject(new TransportTimeout(timeoutMs, isUnsent))));
      signal?.addEventListener('abort', () => reject(signal.reason));
    }).finally(() => cancels.map(cancel => cancel()));
  }

  async function respond(request: TransportRequest): Promise<ScriptedResponse | Error> {
    const { origin, path, headers } = request;
    const delayMs = cluster.delayMs(request);
    if (delayMs > 0) await wait(request, delayMs);
    const isBlocked = [...held].some(one => one.origin === origin && one.leader !== cluster.leader);
    const state = isBlocked ? 'frozen' : cluster.states[origin];
    const leader_address = cluster.advertised(cluster.leader);
    const replaced = cluster.override(request);
    if (replaced !== undefined) return await replaced;
    if (state === undefined || state === 'down') return networkError('ECONNREFUSED', 'connect');
    if (state === 'frozen' || state === 'vanished')
      await wait(request, Number.POSITIVE_INFINITY, state === 'vanished');
    if (state === 'sealed') return sealed;
    if (path === '/v1/sys/leader')
      return {
        body: { ha_enabled: true, is_self: state === 'active', leader_address, ...ofProduct },
      };
    if (path.startsWith('/v1/sys/health')) return { body: { version: '2.7.2', ...ofProduct } };
    const mayForward = !('X-Vault-No-Request-Forwarding' in headers) && !path.includes('snapshot');
    if (
      state === 'standby' &&
      mayForward &&
      cluster.holdsForwarded &&
      cluster.states[cluster.leader] === 'frozen'
    ) {
      const forwarded = { origin, leader: cluster.leader };
      held.add(forwarded);
      await wait(request, Number.POSITIVE_INFINITY).finally(() => held.delete(forwarded));
    }
    if (state === 'standby' && !(mayForward && cluster.states[cluster.leader] === 'active'))
      return { status: 307, headers: { location: leader_address + path } };
    if (cluster.servesAfterMs > 0) await wait(request, cluster.servesAfterMs);
    const auth = { client_token: 'token', lease_duration: 3600, renewable: true };
    const body = { request_id: 'id', data: { node: origin }, ...(path.endsWith('/login') && { auth }) };
    return { body, headers: product === 'openbao' ? index : {} };
  }

  const transport: Transport = request => {
    cluster.sent.push(request);
    return scriptedTransport(respond)(request);
  };
  return cluster;
}
