import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import type { NodeWaits } from '../../cluster/poll-nodes.ts';
import { latestIndex } from '../../cluster/until-applied.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { waitFor } from '../../core/wait.ts';
import type { RaftServer } from '../../raft/routes.ts';
import { describeKeyGeneration, describeSeal, type KeyMark } from '../../seal/key-generation/key-mark.ts';
import { checkLeaderCaCert } from '../members/join-node.ts';
import { findAuditConflicts } from '../restore/check-audit.ts';
import { otherProductWarning } from '../restore/check-version.ts';
import { describeFollowUp } from '../restore/describe-steps.ts';
import { proveShares } from '../restore/restart-checks.ts';
import { findKeyring, readTables, type Tables } from '../restore/stored-tables.ts';
import { untilProbed } from '../restore/until-probed.ts';
import { upload } from '../restore/upload-snapshot.ts';
import { checkServers } from './check-servers.ts';
import { findFollowUps } from './follow-ups.ts';
import { explainFailure, otherData, restartEach, temporaryData, unchanged } from './outcomes.ts';
import { lacksKmsKey } from './probe-kms-key.ts';
import type { Snapshot } from './read-snapshot.ts';
import type { RebuildOptions, RebuildPlan, RebuildProgress, RebuildReport } from './rebuild-plan.ts';
import {
  confirmMembers,
  type Member,
  readMembers,
  restartMember,
  unsealMember,
  untilStored,
} from './restart-nodes.ts';
import { initialize, join, type TemporaryCluster, untilVoters } from './temporary-cluster.ts';

export type RebuildStep = 'initialize' | 'join' | 'restore' | 'restart' | 'unseal';

/** One run of a rebuild, or of the rebuild within a drill. Its errors say what is wrong, and `outcome` what to do. */
export class Rebuild {
  /** The state of the servers and the next step, if the run ends now. */
  outcome: string = unchanged;
  /** Set if a step has failed for one node, and the run has gone on with the others. */
  failedStep: RebuildStep | undefined;
  readonly #members: readonly Member[];
  readonly #snapshot: Snapshot;
  readonly #plan: RebuildPlan;
  readonly #options: RebuildOptions;
  readonly #call: NodeWaits['call'];
  readonly #onStep: (step: RebuildStep) => void;
  #stage: Pick<RebuildProgress, 'phase' | 'node' | 'restarting'> = { phase: 'verify' };

  constructor(
    where: string,
    nodes: readonly ClusterNode[],
    snapshot: Snapshot,
    plan: RebuildPlan,
    options: RebuildOptions,
    onStep: (step: RebuildStep) => void = () => {},
  ) {
    this.#members = nodes.map(node => ({
      node: { ...node, vault: node.vault.withToken(undefined).withNamespace('') },
      hasSnapshot: false,
      isRestarted: false,
    }));
    this.#snapshot = snapshot;
    this.#plan = plan;
    this.#options = options;
    this.#onStep = onStep;
    const { signal, timeoutMs = 120_000 } = options;
    this.#call = { where, signal, timeoutMs, onFailure: ({ message }) => this.#report(message) };
  }

  async run(): Promise<RebuildReport> {
    return await this.#run().catch((error: unknown) => {
      if (isVaultError(error, 'ALREADY_INITIALIZED')) this.outcome = otherData;
      throw error;
    });
  }

  async #run(): Promise<RebuildReport> {
    const { contents, good } = this.#snapshot;
    const { where, signal, timeoutMs } = this.#call;
    checkLeaderCaCert(this.#plan.join);
    const mark = contents.mark();
    if (mark === undefined)
      throw new VaultError(
        'RESTORE_NOT_APPLIED',
        `${where}: the snapshot has no seal configuration in a known format, so nothing shows that it can be unsealed`,
      );
    const { isOpenBao, isMigration } = await this.#checkServers(mark);
    const given = { shares: this.#plan.shares, signal };
    const shares = mark.seal === 'shamir' ? await proveShares(contents, mark, given, where) : undefined;
    const tables = await readTables(
      contents.keyRecords,
      await findKeyring(contents.keyRecords, shares, undefined, signal),
    );
    // The holders can take minutes, in which a server may fail or join another cluster.
    if (shares !== undefined && !Array.isArray(given.shares)) await this.#checkServers(mark);

    const cluster = await this.#initialize(mark, isOpenBao ? tables : {});
    const servers = await this.#join(cluster);
    await this.#upload(cluster);
    await this.#restart(mark, shares);
    await this.#confirm(cluster.sentinel, mark);

    const { probe } = this.#options;
    this.outcome = 'Every node has the snapshot and is unsealed. Check the data before clients use it';
    if (probe !== undefined)
      for (const { id, vault } of this.#members.map(({ node }) => node))
        await untilProbed(vault, probe, {
          where,
          timeoutMs,
          signal,
          missing: `the probe did not succeed on ${id}`,
        });
    const { sha256, archiveBytes, meta, sealedSums } = good;
    return {
      snapshot: { sha256, archiveBytes, meta, sealedSums },
      nextSteps: [
        ...(isMigration ? [otherProductWarning] : []),
        ...(
          await findFollowUps({ ...cluster, members: this.#members, servers }, contents, tables, signal)
        ).map(describeFollowUp),
        `the tokens, logins and key shares of the snapshot's time (${describeKeyGeneration(mark)}) are valid again: revoke what you have revoked since, and run rekeyCluster if a holder has left`,
      ],
    };
  }

  #checkServers(mark: KeyMark): ReturnType<typeof checkServers> {
    const nodes = this.#members.map(({ node }) => node);
    return checkServers(nodes, this.#snapshot.contents, mark, { ...this.#options, where: this.#call.where });
  }

  /** Also runs the checks that need an initialized server, while only one has to be emptied after a failure. */
  async #initialize(mark: KeyMark, { devices = [] }: Tables): Promise<TemporaryCluster> {
    const { where, signal } = this.#call;
    const { node } = this.#members[0] as Member;
    this.#begin('initialize', { phase: 'initialize', node: node.id });
    // An init cannot be aborted, so this is the last moment.
    await waitFor(Promise.resolve(), { signal, where });
    this.outcome = temporaryData;
    const cluster = await initialize(node, mark.seal === 'shamir', this.#call);
    const { sealedSums } = this.#snapshot;
    if (mark.seal !== 'shamir' && sealedSums && (await lacksKmsKey(cluster.member, sealedSums, signal)))
      throw new VaultError(
        'RESTORE_NOT_APPLIED',
        `${where}: ${node.id} cannot decrypt the snapshot, which needs ${describeSeal(mark)}. Give every server the KMS key of the lost cluster`,
      );
    const compared = this.#options.allowAuditMismatch ? [] : devices;
    const conflicts = await findAuditConflicts(cluster.member, compared, undefined, signal);
    if (conflicts?.length)
      throw new VaultError(
        'RESTORE_NOT_APPLIED',
        `${where}: no node would become active, because the audit configuration conflicts with the snapshot. ${conflicts.join('. ')}. Give each such "audit" block a new name, on every server`,
      );
    return cluster;
  }

  async #join(cluster: TemporaryCluster): Promise<readonly RaftServer[]> {
    const others = this.#members.slice(1);
    for (const { node } of others) {
      this.#begin('join', { phase: 'join', node: node.id });
      const call = { ...this.#call, timeoutMs: this.#options.timeoutMs };
      await join(node, { ...cluster, tls: this.#plan.join }, call).catch((error: unknown) => {
        if (isVaultError(error, 'CLUSTER_MISMATCH'))
          this.outcome = `Keep the data of ${node.id}, which may be newer than the snapshot. Stop the servers before it in "nodes", which hold nothing that you need, and use planRecovery`;
        throw error;
      });
    }
    if (others.length > 0) {
      this.#stage = { phase: 'join' };
      this.#report();
    }
    const servers = await untilVoters(cluster.member, this.#call);
    // Nothing would restart a member that has joined through its `retry_join` alone.
    if (servers.length <= this.#members.length) return servers;
    throw new VaultError(
      'CLUSTER_MISMATCH',
      `${this.#call.where}: the cluster has the members ${servers.map(({ node_id }) => node_id).join(', ')}, but "nodes" has ${this.#members.length}. List every server`,
    );
  }

  async #upload({ member }: TemporaryCluster): Promise<void> {
    const { open, good } = this.#snapshot;
    const { where, signal, timeoutMs } = this.#call;
    this.#begin('restore', { phase: 'upload' });
    const before = await latestIndex(member, { signal });
    const { onProgress } = this.#options;
    await upload(member, open, good, { force: true, signal, timeoutMs, onProgress }).catch(
      (cause: unknown) => {
        // Only the response was lost, and the sentinel will show the outcome.
        if (isVaultError(cause, 'NOT_CONVERGED')) return;
        if (!isVaultError(cause, 'RESTORE_NOT_APPLIED')) throw cause;
        const message = cause.message.replace('restoreSnapshot', where).replace('; nothing was changed', '');
        throw new VaultError(cause.code, message, { cause });
      },
    );
    this.#stage = { phase: 'apply' };
    this.#report();
    // Raft gives a restored snapshot the index after its own or the leader's, whichever is higher.
    const index = (before > good.meta.index ? before : BigInt(good.meta.index)) + 1n;
    await untilStored(this.#members, index, this.#call);
    const [first] = this.#members as [Member];
    if (first.hasSnapshot) return;
    throw new VaultError(
      'NOT_CONVERGED',
      `${where}: ${first.node.id} has not loaded the snapshot within "timeoutMs". Read its log, and raise that limit if it was still busy`,
    );
  }

  async #restart(mark: KeyMark, shares: readonly string[] | undefined): Promise<void> {
    this.outcome = restartEach(mark);
    // The leader keeps sending the snapshot until its restart, and a node that lacks it gets the most time.
    const [first, ...others] = this.#members as [Member, ...Member[]];
    const order = [...others, first].sort(
      (one, other) => Number(other.hasSnapshot) - Number(one.hasSnapshot),
    );
    for (const [done, member] of order.entries()) {
      this.#begin('restart', {
        phase: 'apply',
        restarting: { id: member.node.id, done, total: order.length },
      });
      await restartMember(member, this.#plan.restart, this.#call);
      if (member.failure !== undefined) {
        this.failedStep = 'restart';
        continue;
      }
      this.#onStep('unseal');
      await unsealMember(member, mark, shares, this.#call);
    }
    this.#stage = { phase: 'apply' };
  }

  /** Throws unless every node has the snapshot, and follows the leader. */
  async #confirm(sentinel: string, mark: KeyMark): Promise<void> {
    const all = this.#members;
    await readMembers(all, this.#call);
    const running = all.filter(({ failure }) => failure === undefined);
    const result =
      running.length * 2 > all.length ? await confirmMembers(running, sentinel, this.#call) : undefined;
    if (result === true && all.every(({ failure }) => failure === undefined)) return this.#report();
    const { error, outcome } = explainFailure(this.#call.where, all, result, mark);
    this.outcome = outcome;
    throw error;
  }

  #begin(step: RebuildStep, stage: Pick<RebuildProgress, 'phase' | 'node' | 'restarting'>): void {
    this.#onStep(step);
    this.#stage = stage;
    this.#report();
  }

  #report(problem?: string): void {
    const total = this.#snapshot.good.archiveBytes;
    const done = this.#stage.phase === 'apply' ? total : 0;
    const appliedNodes = this.#members
      .filter(({ hasSnapshot }) => hasSnapshot)
      .map(({ node }) => addressOf(node));
    const counts = { done, total, transferredBytes: done, totalBytes: total, appliedNodes };
    notify(this.#options.onProgress, { ...counts, ...this.#stage, ...(problem && { problem }) });
  }
}
