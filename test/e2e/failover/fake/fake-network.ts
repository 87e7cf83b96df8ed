import type { Clock } from '../../../../src/core/clock.ts';
import type { TransportRequest, TransportResponse } from '../../../../src/http/transport.ts';
import type { FakeCluster, FakeClusterNode } from '../../../../src/testing/index.ts';
import { isForwarded, requestedDelayMs } from '../requests.ts';
import type { ForwardingLinks } from '../testbed.ts';
import { responseOf } from './response-of.ts';

/** How long a request takes to reach the storage, and how long its response takes to return. */
const oneWayMs = 5;

/** When a Vault standby gives up on a connection to a leader that does not respond. */
const keepAliveTimeoutMs = 30_000;

/** When such a standby begins to fail its health check. */
const unhealthyMs = 6000;

const jsonHeaders = { 'cache-control': 'no-store', 'content-type': 'application/json' };

/**
 * Gives requests a duration, so that a failure can hit them after the commit and before the response. The fake
 * itself serves a request in an instant.
 */
export class FakeNetwork implements ForwardingLinks {
  readonly #fake: FakeCluster;
  readonly #clock: Clock;
  readonly #isVault: boolean;
  /** The requests that Vault standbys have forwarded to the frozen leader, and whose callers still wait. */
  readonly #stalled = new Set<{ readonly standby: FakeClusterNode }>();
  #frozen:
    | { readonly node: FakeClusterNode; readonly wasActive: boolean; readonly sinceMs: number }
    | undefined;
  #dropsResponses = false;

  constructor(fake: FakeCluster, clock: Clock) {
    this.#fake = fake;
    this.#clock = clock;
    this.#isVault = fake.flavor.startsWith('vault');
  }

  pause(node: FakeClusterNode): void {
    this.#frozen = { node, wasActive: node.active, sinceMs: this.#clock.monotonicMs() };
    this.#fake.pause(node.id);
  }

  resume(node: FakeClusterNode): void {
    if (this.#frozen?.node === node) this.#frozen = undefined;
    this.#fake.resume(node.id);
  }

  dropResponses(): void {
    this.#dropsResponses = true;
  }

  cut(): void {
    this.#dropsResponses = false;
  }

  async send(node: FakeClusterNode, request: TransportRequest): Promise<TransportResponse> {
    await this.#wait(oneWayMs);
    await this.#waitWhile(() => this.#isBlocked(node, request), request);
    if (this.#isUnhealthy(node, request))
      return responseOf(474, jsonHeaders, '{"sealed":false,"standby":true}\n');
    const leader = this.#fake.leader();
    const forwards =
      leader !== undefined &&
      leader !== node &&
      !node.sealed &&
      isForwarded(this.#isVault ? 'vault' : 'openbao', request);
    const stall = { standby: node };
    const stalls = (): boolean => forwards && this.#isVault && leader === this.#frozen?.node;
    if (stalls()) this.#stalled.add(stall);
    try {
      const kills = this.#killsOf(node);
      const response = await this.#fake.transport({ ...request, origin: node.url });
      await this.#wait(oneWayMs + requestedDelayMs(request));
      if (stalls()) this.#stalled.add(stall);
      await this.#waitWhile(
        () => node === this.#frozen?.node || (stalls() && this.#keepsConnection),
        request,
      );
      if (this.#killsOf(node) > kills)
        throw Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
      if (forwards && response.status !== 307) return (await this.#lostOnLink(leader, request)) ?? response;
      // A sealing OpenBao leader cancels a login while it stores the token.
      if (!this.#isVault && leader === node && node.sealed && request.path.endsWith('/login')) {
        return responseOf(400, jsonHeaders, '{"errors":["failed to persist entry: context canceled"]}\n');
      }
      return response;
    } finally {
      this.#stalled.delete(stall);
    }
  }

  /** A standby responds to a failed forwarding with a 307, although the leader has committed the request. */
  async #lostOnLink(
    leader: FakeClusterNode,
    request: TransportRequest,
  ): Promise<TransportResponse | undefined> {
    const isSilent = (): boolean => this.#dropsResponses || (leader === this.#frozen?.node && leader.active);
    if (!isSilent() && leader.active) return undefined;
    await this.#waitWhile(isSilent, request);
    const location = (this.#fake.leader() ?? leader).url + request.path;
    return responseOf(307, { 'cache-control': 'no-store', location });
  }

  /**
   * A Vault standby cannot take over, or follow another leader, while a request that it forwarded to the frozen leader
   * is running. Until then it responds only to `sys/seal-status`, and to `sys/health` if it has lost the election.
   */
  #isBlocked(node: FakeClusterNode, { path }: TransportRequest): boolean {
    if (this.#stalled.size === 0 || !this.#keepsConnection || path.startsWith('/v1/sys/seal-status'))
      return false;
    const leader = this.#fake.leader();
    if (leader === undefined || leader === this.#frozen?.node) return false;
    const blocked = new Set([...this.#stalled].map(({ standby }) => standby));
    if (path.startsWith('/v1/sys/health')) return node === leader && blocked.has(node);
    return blocked.has(node) || blocked.has(leader);
  }

  #isUnhealthy(node: FakeClusterNode, { path }: TransportRequest): boolean {
    if (this.#frozen === undefined || !this.#keepsConnection || !path.startsWith('/v1/sys/health'))
      return false;
    const isOverdue = this.#clock.monotonicMs() >= this.#frozen.sinceMs + unhealthyMs;
    return isOverdue && [...this.#stalled].some(({ standby }) => standby === node);
  }

  get #keepsConnection(): boolean {
    const frozen = this.#frozen;
    return frozen?.wasActive === true && this.#clock.monotonicMs() < frozen.sinceMs + keepAliveTimeoutMs;
  }

  #killsOf({ id }: FakeClusterNode): number {
    return this.#fake.trace().filter(({ kind, node }) => kind === 'killed' && node === id).length;
  }

  async #waitWhile(holds: () => boolean, { signal }: TransportRequest): Promise<void> {
    while (!signal?.aborted && holds()) await this.#wait(250);
    signal?.throwIfAborted();
  }

  #wait(ms: number): Promise<void> {
    return new Promise(resolve => this.#clock.schedule(ms, resolve));
  }
}
