import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { isLeaderUnavailable } from '../../cluster/find-leader.ts';
import { isOutage, mainFailure } from '../../cluster/node-failure.ts';
import type { NodeWaits } from '../../cluster/poll-nodes.ts';
import { checkSpareIfAllowed, uncheckedStep } from '../../cluster/spare-node.ts';
import { expectStandbySetup } from '../../cluster/standby-setup.ts';
import { transferLeadership } from '../../cluster/transfer-leadership.ts';
import { type ReplicationWait, untilApplied } from '../../cluster/until-applied.ts';
import { VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { notify } from '../../core/notify.ts';
import { abortedError } from '../../core/on-abort.ts';
import { pollUntil } from '../../core/poll.ts';
import { sleep, waitFor } from '../../core/wait.ts';
import { SharesRejectedError } from '../errors.ts';
import { rehearseShares } from '../shares/rehearse-shares.ts';
import { unsealEach } from '../unseal-each.ts';
import { unsealNode } from '../unseal-node.ts';
import { checkMembers, checkSeals } from './check-migration.ts';
import {
  describeNode,
  leaderAmong,
  type MigratingNode,
  type NodeSeal,
  nextToRestart,
  readNodeState,
  sealFromError,
} from './migrating-nodes.ts';
import type {
  MigrateSealOptions,
  SealMigrationPlan,
  SealMigrationProgress,
  SealMigrationReport,
} from './migration-plan.ts';
import { findUnprepared, storedSealOf, storesUnder } from './stored-seal.ts';

type NodeStates = readonly MigratingNode[];
type RunOptions = MigrateSealOptions & { readonly timeoutMs: number };

const where = 'migrateSeal';
const intervalMs = 250;

/**
 * One run of `migrateSeal`. It keeps no state between runs, because the nodes show how far an earlier run
 * got.
 */
export class MigrationRun {
  readonly #nodes: readonly ClusterNode[];
  readonly #plan: SealMigrationPlan;
  readonly #options: RunOptions;
  readonly #call: NodeWaits['call'];
  /** The nodes that this run has restarted, each with its last `keepPreviousSeal`. */
  readonly #restarted = new Map<ClusterNode, boolean>();
  /** The nodes that this run has seen start and unseal with only the new seal configured. */
  readonly #verified = new Set<ClusterNode>();
  #steps = 0;
  #progress: SealMigrationProgress | undefined;
  #hasBegun = false;
  #probeBlockedBy: VaultError | undefined;

  constructor(nodes: readonly ClusterNode[], plan: SealMigrationPlan, options: RunOptions) {
    this.#nodes = nodes;
    this.#plan = plan;
    this.#options = options;
    const { signal, timeoutMs, onProgress } = options;
    const onFailure = (error: VaultError): void => {
      if (this.#progress !== undefined && !isOutage(error))
        notify(onProgress, { ...this.#progress, problem: error.message });
    };
    this.#call = { where, signal, timeoutMs, onFailure };
  }

  /** Says what is left to do, if the migration has begun. */
  get unfinished(): string | undefined {
    if (!this.#hasBegun) return undefined;
    const left = this.#nodes.filter(node => !this.#verified.has(node)).map(({ id }) => id);
    const ids = [...this.#restarted.keys()].map(({ id }) => id).join(', ');
    const restarted = ids && `Restarted nodes: ${ids}. `;
    return `${restarted}The migration is unfinished (not yet verified: ${left.join(', ') || 'none'}): keep both seals and the shares until a run with the same plan succeeds`;
  }

  async run(): Promise<SealMigrationReport> {
    const { to, shares } = this.#plan;
    const { signal, timeoutMs, takeOver } = this.#options;
    await this.#unsealRestarted();
    const active = await this.#until('an active node', leaderAmong);
    const voters = await checkMembers(active.node, this.#nodes, {
      allowDowntime: this.#plan.allowDowntime === true,
      signal,
    });
    // Nobody should type a share for a cluster that cannot spare its first node.
    const first = nextToRestart(await this.#readStates(signal));
    if (first?.seal?.sealed !== true) await this.#untilCaughtUp(first?.node);
    // A successor migrates the keys even if it then fails. The old leader returns, but cannot verify shares any more.
    const isOutdated = active.seal?.storedType !== undefined && voters.length > 1;
    const leader = isOutdated ? await this.#stepDown(active.node, voters) : active.node;
    const { proven: verified, wrong } = await rehearseShares(leader.vault, shares, {
      signal,
      timeoutMs,
      takeOver,
    });
    if (verified.length === 0)
      throw new SharesRejectedError(
        addressOf(leader),
        `${where}: the shares belong to another cluster, or are older than the last rekey; pass the current ones`,
      );
    this.#report('shares-proven', leader);

    await this.#configureNewSeal(voters);
    const migrated = await this.#until('every node to have the migrated keys', states =>
      states.every(({ seal }) => seal?.type === to && !seal.migration) ? leaderAmong(states) : undefined,
    );
    this.#report('migrated', migrated.node);
    await this.#untilCaughtUp();
    await this.#removePreviousSeal(voters);
    await this.#untilCaughtUp();
    return {
      shares: to === 'shamir' ? 'unseal' : 'recovery',
      wrongShares: wrong,
      nextSteps: [
        ...stepsAfter(this.#plan),
        ...(this.#probeBlockedBy ? [uncheckedStep(this.#probeBlockedBy)] : []),
      ],
    };
  }

  /** Unseals the nodes that an earlier run restarted and left waiting for shares. */
  async #unsealRestarted(): Promise<void> {
    const states = await this.#readStates(this.#options.signal);
    checkSeals(states, this.#plan);
    this.#hasBegun = states.some(({ seal }) => seal?.migration);
    if (states.every(({ seal }) => seal?.sealed && seal.type === this.#plan.from))
      throw new VaultError('SEALED', `${where}: all nodes are sealed; unseal them first`);
    await unsealEach(this.#nodes, async node => {
      const seal = sealOf(states, node);
      if (seal?.sealed && seal.type === this.#plan.to)
        await this.#unseal(node, seal, { keepPreviousSeal: true });
    });
  }

  /** The first rolling restart, after which every node has the new seal. */
  async #configureNewSeal(voters: readonly ClusterNode[]): Promise<void> {
    const { from, to } = this.#plan;
    const { signal } = this.#options;
    const restarted: ClusterNode[] = [];
    let stored: string | undefined;
    for (;;) {
      const states = await this.#readStates(signal);
      stored = storedSealOf(states) ?? stored;
      // These come first, because the cluster cannot continue once such a node is elected.
      const unprepared = storedSealOf(states) === from ? await findUnprepared(states, to, signal) : [];
      const due = states.filter(
        ({ node, seal }) => !restarted.includes(node) && (seal?.type !== to || seal.sealed),
      );
      const next = nextToRestart([...unprepared, ...due]);
      if (next === undefined) return;
      const { node, seal } = next;
      // A node that had not caught up before its first restart needs a second one.
      if (restarted.filter(one => one === node).length === 2) {
        throw new VaultError(
          'NOT_CONVERGED',
          `${where}: ${node.id} has no pending migration after its restart; make "restart" obey "keepPreviousSeal", and run this again`,
        );
      }
      await this.#takeOutOfService(next, voters);
      // If the keys are stored under the new seal already, as in a rollback, the previous seal is left out
      // wherever possible: a node does not start with a seal whose KMS rejects it, even a disabled one.
      if (stored !== to || from === 'shamir') await this.#restart(node, true);
      else if (seal !== undefined) await this.#restart(node, storesUnder(from, seal));
      else await this.#restart(node, false, { orKeep: true });
      restarted.push(node);
    }
  }

  /** The second rolling restart, of the nodes that may still have the previous seal in their configuration. */
  async #removePreviousSeal(voters: readonly ClusterNode[]): Promise<void> {
    for (;;) {
      const states = await this.#readStates(this.#options.signal);
      const next = nextToRestart(states.filter(({ node }) => !this.#verified.has(node)));
      if (next === undefined) return;
      await this.#takeOutOfService(next, voters);
      await this.#restart(next.node, false);
    }
  }

  /** Waits until all other nodes are healthy, and one of them is the leader. */
  async #takeOutOfService({ node, seal }: MigratingNode, voters: readonly ClusterNode[]): Promise<void> {
    // A sealed node does not vote, so restarting it cannot affect the quorum.
    if (seal?.sealed === true) return;
    const leader = await this.#untilCaughtUp(node);
    if (leader === node && voters.length > 1) await this.#stepDown(node, voters);
  }

  /** Returns the new leader. */
  async #stepDown(node: ClusterNode, voters: readonly ClusterNode[]): Promise<ClusterNode> {
    const others = this.#nodes.filter(other => other !== node);
    const successors = voters.filter(other => other !== node);
    for (const other of successors)
      await expectStandbySetup(
        { vault: other.vault, call: this.#call },
        { id: other.id, address: addressOf(other) },
      );
    this.#report('stepping-down', node);
    const endLoop = async (): Promise<void> => {
      const earlier = [...this.#restarted].find(([other]) => successors.includes(other));
      if (earlier !== undefined) await this.#restart(...earlier);
    };
    await transferLeadership(node, others, this.#call, { endLoop });
    // The new leader migrates the keys in several writes. A node that stops between them may not start again.
    return await this.#untilCaughtUp(node);
  }

  /**
   * @param orKeep - For a node that is down, and so does not show whether it has missed the migration. If it
   *   has, it does not start without the previous seal, and gets a second restart with it. `restart` may throw
   *   because the node did not start, so its error counts as that too.
   */
  async #restart(node: ClusterNode, keepPreviousSeal: boolean, { orKeep = false } = {}): Promise<void> {
    const { from, to } = this.#plan;
    const { signal } = this.#options;
    this.#report('restarting', node);
    if (signal?.aborted) throw abortedError(signal, where);
    this.#hasBegun = true;
    this.#restarted.set(node, keepPreviousSeal);
    let seal: NodeSeal;
    try {
      const restarted = this.#plan.restart(node, { keepPreviousSeal, signal });
      await waitFor(Promise.resolve(restarted), { signal, where });
      seal = await this.#until(`${node.id} to respond after its restart; check its log`, states =>
        sealOf(states, node),
      );
    } catch (error) {
      if (!orKeep || signal?.aborted) throw error;
      return await this.#restartWithPreviousSeal(node, error);
    }
    if (seal.type !== to) {
      throw new VaultError(
        'NOT_CONVERGED',
        `${where}: ${node.id} has the seal "${seal.type}" after its restart; make "restart" configure "${to}", and run this again`,
      );
    }
    await this.#unseal(node, seal, { keepPreviousSeal });
    // Shamir has no `seal` block to remove later, so the first round already uses the final configuration.
    if (!keepPreviousSeal || (from === 'shamir' && !seal.migration)) this.#verified.add(node);
    else this.#verified.delete(node);
  }

  async #restartWithPreviousSeal(node: ClusterNode, first: unknown): Promise<void> {
    try {
      await this.#restart(node, true);
    } catch (error) {
      if (this.#options.signal?.aborted) throw error;
      const message = `${messageOf(first)}. A second restart, with the previous seal, failed too: ${messageOf(error)}`;
      throw new VaultError('NOT_CONVERGED', message, { cause: error });
    }
  }

  async #unseal(
    node: ClusterNode,
    seal: NodeSeal,
    how: { readonly keepPreviousSeal: boolean },
  ): Promise<void> {
    const { signal, timeoutMs } = this.#options;
    // OpenBao does not unseal itself while a disabled seal is configured, even after the migration.
    const hasDisabledSeal = how.keepPreviousSeal && this.#plan.from !== 'shamir';
    if (seal.migration || !seal.recovery_seal || hasDisabledSeal) {
      await unsealNode(node.vault, this.#plan.shares, { migrate: seal.migration, signal, timeoutMs }).catch(
        error => {
          if (sealFromError(error) === undefined) throw error;
        },
      );
    }
    await this.#until(
      `${node.id} to unseal; check its log`,
      states => sealOf(states, node)?.sealed === false || undefined,
    );
    this.#report('unsealed', node);
  }

  /**
   * Waits until there is a leader and all nodes have applied a new entry. Returns the leader.
   *
   * @param leaving - The node that is restarted next. It may be sealed or down.
   */
  async #untilCaughtUp(leaving?: ClusterNode): Promise<ClusterNode> {
    const what = 'all nodes to be unsealed and up to date';
    const { clock } = (this.#nodes[0] as ClusterNode).vault;
    const isExcused = ({ node, appliedIndex }: MigratingNode): boolean =>
      node === leaving && appliedIndex === undefined;
    const wait: ReplicationWait<MigratingNode> = {
      ...this.#call,
      clock,
      intervalMs,
      readNodes: () => this.#readStates(this.#call.signal),
      isDone: (behind, states) => leaderAmong(states) !== undefined && behind.every(isExcused),
    };
    const deadlineMs = clock.monotonicMs() + wait.timeoutMs;
    for (;;) {
      const { node, appliedIndex = 0n } = await this.#until(what, leaderAmong);
      try {
        const probed = await checkSpareIfAllowed(node.vault, wait);
        this.#probeBlockedBy ??= probed.blockedBy;
        const { done, nodes } = probed.value ?? (await untilApplied(appliedIndex, wait));
        if (done) return (leaderAmong(nodes) as MigratingNode).node;
        throw new VaultError('NOT_CONVERGED', `${where}: timed out ${waitingFor(what, nodes)}`, {
          cause: mainFailure(nodes),
        });
      } catch (error) {
        if (!isLeaderUnavailable(error) || clock.monotonicMs() >= deadlineMs) throw error;
        await sleep(clock, intervalMs, wait);
      }
    }
  }

  /** Polls all nodes until `find` returns a value. */
  async #until<Found>(what: string, find: (states: NodeStates) => Found | undefined): Promise<Found> {
    let states: NodeStates = [];
    const found = await pollUntil(
      async (pollSignal, failed) => {
        states = await this.#readStates(pollSignal);
        failed(mainFailure(states));
        return find(states);
      },
      result => result !== undefined,
      {
        ...this.#call,
        clock: (this.#nodes[0] as ClusterNode).vault.clock,
        intervalMs,
        missing: () => waitingFor(what, states),
      },
    );
    return found as Found;
  }

  #readStates(signal: AbortSignal | undefined): Promise<NodeStates> {
    return Promise.all(this.#nodes.map(node => readNodeState(node, signal)));
  }

  #report(step: SealMigrationProgress['step'], { id }: ClusterNode): void {
    this.#progress = { step, node: id, done: ++this.#steps };
    notify(this.#options.onProgress, this.#progress);
  }
}

const sealOf = (states: NodeStates, node: ClusterNode): NodeSeal | undefined =>
  states.find(one => one.node === node)?.seal;

function waitingFor(what: string, states: NodeStates): string {
  return `waiting for ${what}. ${states.map(describeNode).join('; ')}. Check their disks and logs, and run this again`;
}

function stepsAfter({ from, to }: SealMigrationPlan): string[] {
  const needs = from === 'shamir' ? 'these shares' : 'its KMS key';
  return [
    // Servers keep the unseal key of an earlier Shamir seal in core/shamir-kek, and use it again. Only a rekey replaces it.
    ...(to === 'shamir'
      ? [
          'If the shares were replaced under auto-unseal, run rekeyCluster now, before any backup, join or root key rotation. Until then the servers use the unseal key of an earlier Shamir seal for those.',
        ]
      : []),
    `Take a backup now. Backups that were taken with the seal "${from}" can be decrypted only with ${needs}: keep ${needs} as long as you keep them.`,
    ...(to === 'shamir'
      ? []
      : ['Never delete the KMS key: recovery shares cannot unseal the cluster or decrypt a new backup.']),
    `The migration did not rotate the keyring. Anyone who can decrypt an older backup has the encryption key of newer ones too.`,
  ];
}
