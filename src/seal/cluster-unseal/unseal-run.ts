import type { VaultClient } from '../../client.ts';
import { expectOneCluster } from '../../cluster/expect-one-cluster.ts';
import { sampleAddress } from '../../cluster/load-balancer.ts';
import { isNodeUnavailable, mainFailure } from '../../cluster/node-failure.ts';
import { eachNode } from '../../cluster/query-nodes.ts';
import { isShamir } from '../../cluster/seal-type.ts';
import type { Clock } from '../../core/clock.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { pollAtMost, type RecordFailure } from '../../core/poll.ts';
import { type NodeSeal, type NodeWithSeal, readSeal } from '../node-seal.ts';
import type { ShareSource } from '../shares/share-source.ts';
import { firstFailure, type NodeFailure } from '../unseal-each.ts';
import { defaultUnsealMs } from '../until-unsealed.ts';
import { withoutSession } from '../watch/poll-node.ts';
import { checkStandbys } from './check-standbys.ts';
import { canCheckMembers, findNonMembers } from './find-non-members.ts';
import { failureOf, noLeaderAfterUnseal, type UnsealClusterReport, unsealReport } from './unseal-report.ts';
import { type SealedNode, UnsealTogether, where } from './unseal-together.ts';

export interface UnsealClusterProgress {
  /** After `rejected`, the node gets further shares only if no node has taken these. */
  readonly step:
    | 'checking'
    | 'waiting-for-auto-unseal'
    | 'reading-shares'
    | 'unsealing'
    | 'rejected'
    | 'unsealed'
    | 'waiting-for-leader';
  /** The address of the node, for `unsealing`, `rejected` and `unsealed`. */
  readonly node?: string | undefined;
  /** How many nodes are unsealed. */
  readonly done: number;
  /** How many nodes the client has. */
  readonly total: number;
  /** Why a share was unusable, or what holds up the next step. The other fields are repeated. */
  readonly problem?: string;
}

interface RunOptions {
  readonly signal: AbortSignal | undefined;
  readonly onProgress: ((progress: UnsealClusterProgress) => void) | undefined;
  readonly timeoutMs: number | undefined;
}

type States = readonly NodeWithSeal[];

/**
 * A node with auto-unseal tries its KMS every 5 s after a start, and never after a seal by hand. Its status is the same
 * in both cases, so it is offered the recovery shares only after this time.
 */
const autoUnsealMs = 15_000;

/** Once there is a leader, a node that has not responded for this long counts as down. */
const unreachableMs = 3000;

/** How often a node gets the shares if its connection keeps failing. */
const maxAttempts = 3;

/** One run of `unsealCluster`. A node that comes up during the wait for a leader gets the shares too. */
export class UnsealRun {
  readonly #vault: VaultClient;
  readonly #nodes: readonly VaultClient[];
  readonly #options: RunOptions;
  readonly #clock: Clock;
  readonly #shares: UnsealTogether;
  readonly #attempts = new Map<string, number>();
  readonly #unreachableSinceMs = new Map<string, number>();
  readonly #sealedSinceMs = new Map<string, number>();
  #states: States = [];
  #hadLeader = false;
  #step: UnsealClusterProgress['step'] = 'checking';

  constructor(vault: VaultClient, shares: ShareSource, options: RunOptions) {
    this.#vault = vault;
    this.#nodes = eachNode(vault).map(withoutSession);
    this.#options = options;
    this.#clock = vault.clock;
    this.#shares = new UnsealTogether(shares, { ...options, report: (...event) => this.#report(...event) });
  }

  async run(): Promise<UnsealClusterReport> {
    this.#report('checking');
    try {
      // A join needs a leader.
      do await this.#unsealDue();
      while (leaderOf(this.#states) !== undefined && (await this.#shares.finishJoins()));
    } finally {
      await this.#shares.close();
    }
    await this.#expectNoBalancer();
    const failures = this.#uselessShares(this.#states);
    if (failures.length > 0) throw firstFailure(failures);
    const leader = leaderOf(this.#states);
    if (leader === undefined) throw noLeaderAfterUnseal(this.#states, this.#shares);
    return await this.#review(leader);
  }

  /** An unsealed node need not be a working member. */
  async #review(leader: string): Promise<UnsealClusterReport> {
    const { signal, timeoutMs = defaultUnsealMs } = this.#options;
    const states = this.#states;
    const index = states.find(({ active }) => active)?.appliedIndex;
    const areLevel = states.every(({ appliedIndex }) => appliedIndex === index);
    // A token may have limited uses. After an election, an unsealed node shows its trouble without one.
    const isInDoubt =
      !states.every(isUnsealed) || (this.#hadLeader && (!areLevel || this.#shares.unsealed.size > 0));
    const mayUseToken = isInDoubt && canCheckMembers(this.#vault, states);
    const nonMembers = mayUseToken ? await this.#findNonMembers() : [];
    const standbys = states.filter(
      state =>
        isUnsealed(state) && !state.active && !state.seal?.migration && !nonMembers.includes(state.address),
    );
    const waits = { vault: this.#vault, call: { where, signal, timeoutMs } };
    const problems = await checkStandbys(waits, leader, standbys, mayUseToken);
    // A removed node of Vault seals itself a few seconds after its unseal.
    const latest = await Promise.all(
      states.map((state, at) =>
        problems.get(state.address)?.error.code === 'SEALED'
          ? readSeal(this.#nodes[at] as VaultClient, signal)
          : state,
      ),
    );
    return unsealReport(leader, latest, this.#shares, { nonMembers, problems });
  }

  async #findNonMembers(): Promise<readonly string[]> {
    const leader = leaderOf(this.#states);
    if (leader === undefined) return [];
    return await findNonMembers(this.#vault.withNode(leader), this.#states, this.#options.signal);
  }

  async #unsealDue(): Promise<void> {
    for (let due = await this.#untilDue(); due.length > 0; due = await this.#untilDue()) {
      for (const { address } of due) this.#attempts.set(address, (this.#attempts.get(address) ?? 0) + 1);
      await this.#shares.unseal(due, await this.#findNonMembers());
    }
  }

  /** Waits until nodes need the shares, and returns them. Returns none when there is nothing more to wait for. */
  async #untilDue(): Promise<readonly SealedNode[]> {
    const { signal, timeoutMs = defaultUnsealMs } = this.#options;
    const poll = async (failed: RecordFailure): Promise<boolean> => {
      const states = await this.#read();
      failed(mainFailure(states));
      const waiting = states.filter(state => this.#isWaiting(state));
      if (waiting.some(state => !this.#mayUnsealItself(state))) return true;
      const hasLeader = leaderOf(states) !== undefined;
      const mayChange = hasLeader
        ? states.some(state => this.#mayRespondSoon(state))
        : states.some(state => isUnsealed(state) || isUnreachable(state));
      const haveFailed = this.#uselessShares(states).some(({ error }) => !isConnectionFailure(error));
      if (waiting.length === 0 && (haveFailed || !mayChange)) return true;
      const step =
        waiting.length > 0 ? 'waiting-for-auto-unseal' : hasLeader ? 'checking' : 'waiting-for-leader';
      if (step !== this.#step) this.#report(step);
      return false;
    };
    const onFailure = ({ message }: VaultError): void => this.#report(this.#step, undefined, message);
    const schedule = { clock: this.#clock, where, signal, timeoutMs, intervalMs: 200, maxIntervalMs: 1000 };
    const isInTime = await pollAtMost(poll, Boolean, { ...schedule, onFailure });
    return this.#states.flatMap((state, at) => {
      if (!this.#isWaiting(state) || (isInTime && this.#mayUnsealItself(state))) return [];
      const seal = state.seal as NodeSeal;
      const mayBeJoining = isShamir(seal) && (seal.storage_type ?? 'raft') === 'raft';
      return {
        vault: this.#nodes[at] as VaultClient,
        address: state.address,
        threshold: seal.t ?? 1,
        mayBeJoining,
      };
    });
  }

  /** A sealed node does not name its cluster, so a mismatch can first show after the unseal. */
  async #read(): Promise<States> {
    const { signal } = this.#options;
    const states = await Promise.all(this.#nodes.map(node => readSeal(node, signal)));
    if (new Set(states.flatMap(({ seal }) => seal?.cluster_id || [])).size > 1)
      await expectOneCluster(this.#nodes, where, { signal }, 'give it the nodes of one cluster');
    for (const { address, seal } of states)
      if (seal?.sealed && !this.#sealedSinceMs.has(address))
        this.#sealedSinceMs.set(address, this.#clock.monotonicMs());
    for (const state of states)
      if (!isUnreachable(state)) this.#unreachableSinceMs.delete(state.address);
      else if (!this.#unreachableSinceMs.has(state.address))
        this.#unreachableSinceMs.set(state.address, this.#clock.monotonicMs());
    if (this.#states.length === 0) this.#hadLeader = leaderOf(states) !== undefined;
    this.#states = states;
    return states;
  }

  #isWaiting({ address, seal }: NodeWithSeal): boolean {
    if (seal === undefined || !takesShares(seal)) return false;
    const attempts = this.#attempts.get(address) ?? 0;
    return (
      attempts === 0 || (attempts < maxAttempts && isConnectionFailure(this.#shares.failures.get(address)))
    );
  }

  #mayRespondSoon({ address }: NodeWithSeal): boolean {
    const sinceMs = this.#unreachableSinceMs.get(address);
    return sinceMs !== undefined && this.#clock.monotonicMs() - sinceMs < unreachableMs;
  }

  #mayUnsealItself({ address, seal }: NodeWithSeal): boolean {
    const sealedForMs = this.#clock.monotonicMs() - (this.#sealedSinceMs.get(address) as number);
    return !isShamir(seal as NodeSeal) && sealedForMs < autoUnsealMs;
  }

  /** If the shares have unsealed no node, returns the failures of those that are not unsealed by now. */
  #uselessShares(states: States): NodeFailure[] {
    if (this.#shares.unsealed.size > 0) return [];
    return states.flatMap(state => {
      const error = isUnsealed(state) ? undefined : failureOf(state, this.#shares);
      return error === undefined ? [] : { address: state.address, error };
    });
  }

  /** An unsealed address may hide sealed nodes. */
  async #expectNoBalancer(): Promise<void> {
    const { signal } = this.#options;
    const check = async (state: NodeWithSeal, at: number): Promise<void> => {
      if (!isUnsealed(state) && !this.#shares.unsealed.has(state.address)) return;
      const node = this.#nodes[at] as VaultClient;
      const { roles, isBalanced } = await sampleAddress(node, { signal, reuseConnection: true });
      if (!isBalanced || !roles.has('sealed')) return;
      throw new VaultError(
        'NOT_CONVERGED',
        `${where}: ${state.address} reaches both sealed and unsealed nodes, as a load balancer does. Each node has its own seal, so give the client the address of each`,
      );
    };
    await Promise.all(this.#states.map(check));
  }

  #report(step: UnsealClusterProgress['step'], node?: string, problem?: string): void {
    const unsealed = this.#states.filter(
      state => isUnsealed(state) || this.#shares.unsealed.has(state.address),
    );
    const counts = { done: unsealed.length, total: this.#nodes.length };
    this.#step = step;
    this.#options.onProgress?.({ step, ...(node && { node }), ...counts, ...(problem && { problem }) });
  }
}

function isUnsealed({ seal }: NodeWithSeal): boolean {
  return seal?.sealed === false;
}

/** A failure that lasts, such as an untrusted certificate, does not count. */
function isUnreachable({ seal, error }: NodeWithSeal): boolean {
  return seal === undefined && error !== undefined && isNodeUnavailable(error);
}

function isConnectionFailure(error: unknown): boolean {
  return (isVaultError(error, 'NETWORK') || isVaultError(error, 'TIMEOUT')) && isNodeUnavailable(error);
}

/** Shares would confirm a pending migration, which is for `migrateSeal` to do. */
function takesShares({ sealed, initialized, migration, removed_from_cluster }: NodeSeal): boolean {
  return sealed && initialized && !migration && removed_from_cluster !== true;
}

/** A deposed leader can still claim to be active, so two such nodes count as none. */
function leaderOf(states: States): string | undefined {
  const [first, second] = states.filter(({ active }) => active);
  return second === undefined ? first?.address : undefined;
}
