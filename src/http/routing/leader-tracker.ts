import type { Clock } from '../../core/clock.ts';
import { isGatewayFailure } from '../errors/intermediary.ts';
import { activeOf, type Cluster, chooseLeader, standbyOf } from './choose-route.ts';
import type { Search } from './choose-search.ts';
import type { Consistency } from './consistency.ts';
import { delayMsOf, isMuchSlower, type NodeState, observe } from './node-state.ts';
import { briefWaitMs, longWaitMs, type Probe, type Prober, probeTimeoutMs, untilAny } from './probe.ts';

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

/** After this time without a poll, the backoff starts again. */
const pollResetMs = 30_000;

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
  /** Counts the reports of an active node. */
  #reports = 0;
  #pollsSinceMs = 0;
  #polledAtMs = -Infinity;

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

  /** Probes `first`, and the other nodes if that is not enough. Resolves without the probes that are slow. */
  async search(first: NodeState | undefined, purpose: Search): Promise<void> {
    const needsProof = purpose === 'consistency';
    const limitMs = needsProof ? longWaitMs : briefWaitMs;
    const delayMs = first === undefined ? 0 : delayMsOf(first);
    const reportsBefore = this.#reports;
    const isFound = (): boolean => this.#reports > reportsBefore;
    if (first !== undefined && delayMs < limitMs && !first.isBusy) {
      const probe = this.#probe(first, needsProof);
      await probe.within(briefWaitMs);
      const isRunning = !probe.isPending && first.role !== 'down';
      if (isFound() || (isRunning && purpose === 'node' && !this.isVault)) return this.#searched();
    }
    if (delayMs > 0 || this.nodes.some(({ isBusy }) => isBusy)) this.poll();
    else for (const node of this.nodes) if (node !== first) this.#probe(node, false);

    const probes = this.nodes.flatMap(({ probes: { leader } }) => (leader?.isPending ? [leader] : []));
    await untilAny(probes, probe => probe.within(briefWaitMs), isFound);
    // A standby that responds in time shows which node leads, so a slow leader need not confirm that.
    const standby = standbyOf(this);
    const isNamed = standby && delayMsOf(standby) === 0 && chooseLeader(this, standby) !== undefined;
    if (needsProof && !isNamed) await untilAny(probes, probe => probe.within(longWaitMs), isFound);
    this.#searched();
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
      this.#polledAtMs = nowMs;
      this.#probe(node, false);
    }
  }

  #searched(): void {
    this.searchedAtMs = this.#clock.monotonicMs();
    this.stableSinceMs = Math.min(this.stableSinceMs, this.searchedAtMs);
  }

  /** @param needsNew - If true, a probe in flight is too old, unless the node is slow. */
  #probe(node: NodeState, needsNew: boolean): Probe {
    const last = node.probes.leader;
    if (last?.isPending && !(needsNew && delayMsOf(node) === 0)) return last;
    const before = { reports: this.#reports, writeCount: this.#consistency.writeCount };
    let triedStandby = false;
    const onOverdue = (forMs: number): void => {
      if (node.probes.leader !== probe) return;
      observe(node, { is: 'overdue', forMs });
      if (!triedStandby) triedStandby = this.#tryStandby(node);
    };
    // A timeout replaces all connections to the node, so one that is slow but responds gets more time.
    const timeoutMs = probeTimeoutMs + (last && node.overdueMs < last.waitedMs ? last.waitedMs : 0);
    const request = {
      route: 'GET /sys/leader',
      origin: node.origin,
      timeoutMs,
      expectedMs: delayMsOf(node),
      onOverdue,
    };
    const probe = this.#prober.send<LeaderStatus>(request, ended => this.#record(node, ended, before));
    node.probes.leader = probe;
    this.#turns.delete(node);
    this.#turns.add(node);
    return probe;
  }

  #record(
    node: NodeState,
    probe: Probe<LeaderStatus>,
    before: { reports: number; writeCount: number },
  ): void {
    const { body, error, waitedMs: latencyMs } = probe;
    // A transport that reports no stalls has counted none of this time yet.
    if (error?.code === 'TIMEOUT' && latencyMs === 0) observe(node, { is: 'overdue', forMs: longWaitMs });
    if (error?.code === 'TIMEOUT' || error?.code === 'ABORTED') return;
    const status = { is: 'status', latencyMs, isBusy: false, writeCount: before.writeCount } as const;
    if (body === undefined || (body.ha_enabled ?? body.is_self) === undefined) {
      if (error === undefined || probe.isBlocked) observe(node, { ...status, role: 'unknown' });
      else if (error.code === 'SEALED' || error.code === 'NETWORK' || isGatewayFailure(error))
        observe(node, { ...status, role: 'down' });
      else
        observe(node, {
          ...status,
          role: node.role === 'down' ? 'unknown' : node.role,
          isBusy: true,
          writeCount: 0,
        });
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
    const request = { route: 'GET /sys/internal/ui/mounts', origin: standby.origin, timeoutMs: 1000 };
    this.#prober.send(request, ({ error }) => {
      const hasForwarded = error === undefined || error.code === 'PERMISSION_DENIED';
      if (error?.code === 'ABORTED' || node.overdueMs === 0) return;
      observe(node, { is: 'forwarding', via: hasForwarded ? standby : undefined });
    });
    return true;
  }
}
