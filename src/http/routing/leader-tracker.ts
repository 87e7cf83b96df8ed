import type { Clock } from '../../core/clock.ts';
import { isGatewayFailure, isUnrouted } from '../errors/intermediary.ts';
import { addedCheck } from '../request/added-check.ts';
import { activeOf, type Cluster, chooseLeader, standbyOf } from './choose-route.ts';
import type { Search } from './choose-search.ts';
import type { Consistency } from './consistency.ts';
import { delayMsOf, isMuchSlower, type NodeState, observe, seemsDown } from './node-state.ts';
import {
  briefWaitMs,
  longWaitMs,
  type Probe,
  type Prober,
  probeTimeoutMs,
  untilAny,
  type WaitMs,
} from './probe.ts';

/** The fields of `GET /sys/leader` that are used here. */
interface LeaderStatus {
  readonly ha_enabled?: boolean;
  readonly is_self?: boolean;
  readonly leader_address?: string;
  /** Only Vault sends it. */
  readonly performance_standby?: boolean;
}

/** The bounds of the time for each probe of {@link LeaderTracker.poll}, which grows with the time since the first. */
const [minGapMs, maxGapMs] = [150, 1250];

/** On a longer round trip, a standby's detour hardly counts, and a handshake could cost a read its deadline. */
const nearMs = 100;

/** After this time without a poll, the backoff starts again. */
const pollResetMs = 30_000;

/** With this many requests in flight, a client probes at this interval, which keeps a connection open. */
const [burstRequests, burstGapMs] = [32, 15_000];

/** The bounds of the time for which a blocked probe is not repeated for the sake of consistency. */
const [minBlockedMs, maxBlockedMs] = [250, 30_000];

/** Probes the nodes of a client for their roles, and backs off while the leader stays the same. */
export class LeaderTracker implements Cluster {
  readonly nodes: readonly NodeState[];
  isVault = false;
  hasPerformanceStandby = false;
  searchedAtMs: number = -Infinity;
  stableSinceMs: number = Infinity;
  /** These are called when a node has become active. */
  readonly listeners: Set<() => void> = new Set();
  readonly #clock: Clock;
  readonly #prober: Prober;
  readonly #consistency: Consistency;
  /** The nodes in the order in which they were last probed. */
  readonly #turns: Set<NodeState>;
  /** Since when the probes of a node have been blocked. */
  readonly #blockedSinceMs = new Map<NodeState, number>();
  /** Counts the reports of an active node. */
  #reports = 0;
  #pollsSinceMs = 0;
  #polledAtMs = -Infinity;
  #burstAtMs = -Infinity;

  constructor(nodes: readonly NodeState[], clock: Clock, prober: Prober, consistency: Consistency) {
    this.nodes = nodes;
    this.#clock = clock;
    this.#prober = prober;
    this.#consistency = consistency;
    this.#turns = new Set(nodes);
  }

  resetBackoff(): void {
    this.stableSinceMs = Infinity;
    this.searchedAtMs = -Infinity;
    this.#polledAtMs = -Infinity;
  }

  /** Ends the backoff of blocked probes. */
  retryBlocked(): void {
    this.#blockedSinceMs.clear();
  }

  /** Probes `first`, and the other nodes if that is not enough. Resolves without the probes that are slow. */
  async search(first: NodeState | undefined, purpose: Search): Promise<void> {
    await (purpose === 'consistency' ? this.#confirm(first) : this.#find(first, purpose));
    this.searchedAtMs = this.#clock.monotonicMs();
    this.stableSinceMs = Math.min(this.stableSinceMs, this.searchedAtMs);
  }

  /**
   * Call this while a response is overdue. It probes every node at first, and later one at a time, which is enough
   * because each standby reports a new leader.
   */
  poll(): void {
    const nowMs = this.#clock.monotonicMs();
    const passedMs = nowMs - this.#polledAtMs;
    if (passedMs > pollResetMs) this.#pollsSinceMs = nowMs;
    const count = Math.floor(
      passedMs / Math.min(Math.max((nowMs - this.#pollsSinceMs) / 6, minGapMs), maxGapMs),
    );
    if (count === 0) return;
    for (const node of [...this.#turns].filter(({ probes }) => !probes.leader?.isPending).slice(0, count)) {
      // A probe that replaces one after its full timeout is rare, and must not take the turn of a node that responds.
      if ((node.probes.leader?.waitedMs ?? 0) < 0.9 * probeTimeoutMs) this.#polledAtMs = nowMs;
      this.#probe(node);
    }
  }

  /**
   * Opens the connection for probes and renewals ahead of a burst. A later handshake would wait behind hundreds of
   * others, and the node would look unreachable.
   */
  precedeBurst(node: NodeState, nowMs: number): void {
    if (this.#prober.requests < burstRequests || nowMs - this.#burstAtMs < burstGapMs) return;
    this.#burstAtMs = nowMs;
    this.#probe(node);
  }

  async #find(first: NodeState | undefined, purpose: Search): Promise<void> {
    const reportsBefore = this.#reports;
    const isFound = (): boolean => this.#reports > reportsBefore;
    const isTimely = first !== undefined && delayMsOf(first) === 0 && !first.isBusy;
    if (isTimely) {
      const probe = this.#probe(first);
      await this.#wait(first, briefWaitMs);
      const isKnown = !probe.isPending || this.#blockedSinceMs.has(first);
      if (isFound() || (purpose === 'node' && !this.isVault && isKnown && !seemsDown(first))) return;
    }
    if (!isTimely || this.nodes.some(({ isBusy }) => isBusy)) this.poll();
    else for (const node of this.nodes) if (node !== first) this.#probe(node);
    const timely = this.nodes.filter(node => delayMsOf(node) < briefWaitMs);
    await this.#waitForProbes(timely, briefWaitMs, isFound);
  }

  /** Gets a new report of the leader. The backoff applies only to nodes whose report would be of no use. */
  async #confirm(first: NodeState | undefined): Promise<void> {
    const [reportsBefore, { writeCount }] = [this.#reports, this.#consistency];
    const isFound = (): boolean =>
      this.#reports > reportsBefore && (activeOf(this)?.writeCount ?? 0) >= writeCount;
    for (const node of this.nodes) {
      const { sentAtMs = 0, waitedMs = 0 } = node.probes.leader ?? {};
      if (this.#clock.monotonicMs() > sentAtMs + waitedMs + probeTimeoutMs)
        observe(node, { is: 'load-outdated' });
    }
    // Unless probes are known to be slow, nodes that are overdue may be back from an outage.
    const areSlow = this.nodes.some(({ latencyMs }) => latencyMs >= longWaitMs);
    const allowed = this.nodes.filter(node => !this.#staysBlocked(node));
    const useful = allowed.filter(node => !node.isBusy && !(areSlow && delayMsOf(node) >= longWaitMs));
    if (first !== undefined && useful.includes(first)) {
      this.#probe(first);
      await this.#wait(first, briefWaitMs);
    }
    if (isFound()) return;
    if (useful.length < allowed.length) this.poll();
    for (const node of useful) if (node !== first) this.#probe(node);
    await this.#waitForProbes(useful, briefWaitMs, isFound);
    if (isFound()) return;
    // A standby that has just responded shows which node leads, so a slow leader need not confirm that.
    const standby = useful.find(
      ({ role, probes }) => role === 'standby' && probes.leader?.body !== undefined,
    );
    const named = standby && chooseLeader(this, standby);
    if (named?.role === 'unknown' || (named?.role === 'active' && named.leader === standby?.leader))
      observe(named, { is: 'writes', count: writeCount });
    else await this.#waitForProbes(useful, longWaitMs, isFound);
  }

  /** A probe that was blocked is repeated only for the sake of later requests, so none waits for it. */
  #wait(node: NodeState, limitMs: WaitMs): Promise<void> | undefined {
    return this.#blockedSinceMs.has(node) ? undefined : node.probes.leader?.within(limitMs);
  }

  #waitForProbes(nodes: readonly NodeState[], limitMs: WaitMs, isEnough: () => boolean): Promise<void> {
    const waits = nodes.map(node => this.#wait(node, limitMs));
    return untilAny(waits, isEnough);
  }

  /** The time for which a blocked probe is expected to stay blocked doubles with each one. */
  #staysBlocked(node: NodeState): boolean {
    const sinceMs = this.#blockedSinceMs.get(node);
    const last = node.probes.leader;
    if (sinceMs === undefined || last === undefined || last.isPending) return false;
    const forMs = Math.min(Math.max(last.sentAtMs - sinceMs, minBlockedMs), maxBlockedMs);
    return this.#clock.monotonicMs() < last.sentAtMs + forMs;
  }

  #probe(node: NodeState): Probe {
    const { origin, latencyMs: expectedMs, probes } = node;
    if (probes.leader?.isPending) return probes.leader;
    const before = { reports: this.#reports, writeCount: this.#consistency.writeCount };
    let triedStandby = node.via?.role === 'standby';
    const onOverdue = (forMs: number): void => {
      observe(node, { is: 'overdue', forMs });
      if (!triedStandby) triedStandby = this.#tryStandby(node);
    };
    // A timeout replaces all connections to the node, so one that is slow but responds gets more time.
    const timeoutMs = probeTimeoutMs + expectedMs;
    const request = { route: 'GET /sys/leader', origin, timeoutMs, expectedMs, onOverdue };
    const probe = this.#prober.send<LeaderStatus>(request, ended => this.#record(node, ended, before));
    probes.leader = probe;
    this.#turns.delete(node);
    this.#turns.add(node);
    return probe;
  }

  #record(
    node: NodeState,
    probe: Probe<LeaderStatus>,
    before: { reports: number; writeCount: number },
  ): void {
    const { body, waitedMs: latencyMs } = probe;
    const isNear = latencyMs === 0 && this.#clock.monotonicMs() - probe.sentAtMs < nearMs;
    const { writeCount } = before;
    const status = { is: 'status', latencyMs, isBusy: false, writeCount, ...(isNear && { isNear }) } as const;
    const blockedSinceMs = this.#blockedSinceMs.get(node) ?? probe.sentAtMs;
    // Silence does not show that the path is allowed now.
    if (probe.error?.code !== 'TIMEOUT' && probe.error?.code !== 'ABORTED') this.#blockedSinceMs.delete(node);
    if (body === undefined || (body.ha_enabled ?? body.is_self) === undefined) {
      if (probe.isBlocked || body !== undefined) this.#blockedSinceMs.set(node, blockedSinceMs);
      observeFailedProbe(node, probe);
      return;
    }
    this.isVault = 'performance_standby' in body;
    this.hasPerformanceStandby ||= body.performance_standby === true;
    const leader = body.leader_address ?? '';
    const hasChanged = leader !== (node.leader ?? leader);
    const former = activeOf(this);
    // A server without high availability is always active.
    if (body.is_self !== true && body.ha_enabled !== false)
      observe(node, { ...status, role: 'standby', leader });
    // A leader that resumes after a freeze responds to old probes before it notices its successor.
    else if (node !== (former ?? node) && this.#reports > before.reports)
      observe(node, { ...status, role: 'unknown', leader });
    else {
      this.#reports++;
      if (former !== undefined && former !== node) observe(former, { is: 'role-outdated' });
      observe(node, { ...status, role: 'active', leader });
      if (node !== former) for (const listener of this.listeners) listener();
    }
    if (!hasChanged || (node.role !== 'active' && leader === activeOf(this)?.leader)) return;
    for (const other of this.nodes)
      if (leader !== '' && other.leader !== leader && other.role !== 'down')
        observe(other, { is: 'role-outdated' });
    this.resetBackoff();
    if (node.role !== 'active' && this.listeners.size > 0) this.poll();
  }

  /**
   * Finds out whether only this client cannot reach Vault's leader, by a request that a standby has to forward.
   * Its timeout is short, because it delays an election while it runs. Returns false if there is no reason to.
   */
  #tryStandby(node: NodeState): boolean {
    const standby = standbyOf(this);
    const isUnusual = node.overdueMs > 2 * node.latencyMs;
    const mayLead = node === (activeOf(this) ?? node);
    if (!this.isVault || !isUnusual || !mayLead || !standby || !isMuchSlower(node, standby)) return false;
    const timeoutMs = 1000 + 2 * node.latencyMs;
    const request = { route: 'GET /sys/internal/ui/mounts', origin: standby.origin, timeoutMs };
    this.#prober.send(addedCheck(request), ({ error }) => {
      // If a gateway rejects the probe, only the requests themselves can find out.
      const hasForwarded = !error?.retryable || error.code === 'RATE_LIMITED';
      if (hasForwarded && error?.code !== 'ABORTED' && node.overdueMs > 0)
        observe(node, { is: 'forwarding', via: standby });
    });
    return true;
  }
}

function observeFailedProbe(node: NodeState, { error, isBlocked, waitedMs, sentAtMs }: Probe): void {
  const status = {
    is: 'status',
    role: node.role,
    latencyMs: waitedMs,
    isBusy: false,
    writeCount: 0,
  } as const;
  if (error === undefined || isBlocked)
    observe(node, { ...status, role: 'unknown', isUnrouted: isUnrouted(error) });
  else if (error.code === 'SEALED' || error.code === 'NETWORK' || isGatewayFailure(error))
    observe(node, { ...status, role: 'down' });
  else if (error.code !== 'TIMEOUT' && error.code !== 'ABORTED')
    observe(node, { ...status, role: node.role === 'down' ? 'unknown' : node.role, isBusy: true });
  // The time counts as latency only if the node kept responding. An outage says nothing about the next probe.
  else if (node.respondedAtMs > sentAtMs + waitedMs / 2 && waitedMs > node.latencyMs) observe(node, status);
  // A transport that reports no stalls has counted none of this time.
  else if (error.code === 'TIMEOUT' && waitedMs === 0) observe(node, { is: 'overdue', forMs: longWaitMs });
}
