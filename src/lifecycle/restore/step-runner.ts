import { withUnfinished } from '../../cluster/interrupted.ts';
import type { MemberState } from '../../cluster/match-members.ts';
import { mainFailure } from '../../cluster/node-failure.ts';
import { describeNode, readNode } from '../../cluster/node-state.ts';
import { graceMs, isUnsealed, type NodeWaits, pollNodes } from '../../cluster/poll-nodes.ts';
import { expectStandbySetup } from '../../cluster/standby-setup.ts';
import { amendError, withFailure } from '../../core/amend-error.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { type Restart, restartNode, unsealRestarted } from '../../seal/restart-node.ts';
import { rollingRestart } from '../../seal/rolling-restart.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import { type Poll, pollNode, withoutSession } from '../../seal/watch/poll-node.ts';
import type { ApplyWatcher } from './apply-watcher.ts';
import { describeSteps } from './describe-steps.ts';
import { beforeNextRestore, storageCause } from './failed-leader.ts';
import { onLeader, quorumRisk, readNodes, replicate, workingNodes } from './restart-checks.ts';
import type { Members } from './restore-members.ts';
import type { RestoreProgress } from './restore-options.ts';
import { addressesOf, type RestartStep, type RestoreResult, type RestoreStep } from './restore-steps.ts';

export interface StepContext extends NodeWaits {
  readonly result: RestoreResult;
  readonly members: Members;
  readonly watcher: ApplyWatcher;
  readonly restart: Restart;
  /** With a Shamir seal, the shares that are proven to unseal the snapshot. */
  readonly shares: ShareSource | undefined;
  readonly allowDowntime: boolean;
  /** Whether the caller's probe checks the data afterwards. */
  readonly hasProbe: boolean;
  readonly onRestart: (restarting: NonNullable<RestoreProgress['restarting']>) => void;
}

/** How long a restarted node gets to rejoin, before it counts as locked out by the nodes with the old raft TLS key. */
const rejoinMs = 5000;

/** Executes the steps after a restore. A step stays in the list until it is known to be done. */
export class StepRunner {
  readonly #context: StepContext;
  #remaining: readonly RestoreStep[];
  readonly #restarted: string[] = [];
  #hasStaleNode = false;
  #blockedBy: VaultError | undefined;
  /** Why the last check of the nodes failed. */
  #failure: VaultError | undefined;

  constructor(steps: readonly RestoreStep[], context: StepContext) {
    this.#remaining = steps;
    this.#context = context;
  }

  /** Returns the steps that need an operator. An error names all that remain. */
  async run(): Promise<{
    readonly remaining: readonly RestoreStep[];
    readonly restarted: readonly string[];
    /** Whether a member may still run with its state from before the restore. */
    readonly hasStaleNode: boolean;
    /** The error that kept it from verifying the replication. */
    readonly blockedBy: VaultError | undefined;
  }> {
    try {
      for (const step of this.#remaining) await this.#execute(step);
      return {
        remaining: this.#remaining,
        restarted: this.#restarted,
        hasStaleNode: this.#hasStaleNode,
        blockedBy: this.#blockedBy,
      };
    } catch (error) {
      if (isVaultError(error, 'RESTORE_NOT_APPLIED')) throw error;
      // If the restarted nodes cannot lead, further restarts stop the cluster, and a replacement does not help.
      if (isVaultError(error, 'NOT_CONVERGED') && this.#restarted.length > 0)
        this.#remaining = [{ do: 'check-logs', nodes: this.#restarted }, ...this.#remaining];
      const steps = describeSteps(this.#remaining, this.#context.result).join('; ');
      throw withUnfinished(error, `The snapshot was uploaded, and these steps remain: ${steps}`);
    }
  }

  async #execute(step: RestoreStep): Promise<void> {
    switch (step.do) {
      case 'set-role':
        return await this.#setRoles(step);
      case 'bring-back':
        if (step.node.state !== 'sealed') return;
        // It may receive the snapshot only now, so it is restarted again with the others.
        await this.#restartOne(step.node.address);
        await this.#following([step.node.address], rejoinMs);
        return this.#replace(step);
      case 'restart':
        await this.#restartAll(step);
        return await this.#restartLateNodes(step);
      case 'verify':
        return await this.#verify();
      case 'check-data':
        await this.#expectRestoredData();
        this.#remaining = this.#remaining.filter(one => one.do !== 'check-outcome');
        return this.#replace(step);
    }
  }

  #replace(step: RestoreStep, ...rest: RestoreStep[]): void {
    this.#remaining = this.#remaining.flatMap(one => (one === step ? rest : [one]));
  }

  /** `promoteNode` and `demoteNode` would do nothing until autopilot has acted on the restored list of non-voters. */
  async #setRoles(step: Extract<RestoreStep, { do: 'set-role' }>): Promise<void> {
    const { call } = this.#context;
    const { ids, voter } = step;
    const { signal } = call;
    try {
      for (const id of ids)
        await onLeader(this.#context, ({ raft }) => raft[voter ? 'promote' : 'demote'](id, { signal })).catch(
          (error: unknown) => {
            if (!isVaultError(error) || !/is (not|already) a non-voter/.test(error.message)) throw error;
          },
        );
      const readPending = async (): Promise<readonly object[]> => {
        const { servers } = await onLeader(this.#context, ({ raft }) => raft.configuration({ signal }));
        return servers.filter(server => ids.includes(server.node_id) && server.voter !== voter);
      };
      const pending = await pollNodes(this.#context, readPending, ({ length }) => length === 0);
      if (pending.length === 0) this.#replace(step);
    } catch (error) {
      // The token may not be in the snapshot, and the restarts need none.
      if (!isVaultError(error) || error.code === 'ABORTED') throw error;
      call.onFailure?.(error);
    }
  }

  async #restartAll(step: RestartStep): Promise<void> {
    const { vault, call, members, result, onRestart } = this.#context;
    const nodes = [...this.#restarted, ...step.nodes];
    let current = step;
    let isProven = false;
    await rollingRestart<string>({
      call,
      members: addressesOf(members.identified),
      nodeOf: address => ({ id: this.#memberAt(address).id, vault: vault.withNode(address) }),
      candidates: async () => {
        const [next] = current.nodes;
        if (next === undefined) return [];
        onRestart({ id: this.#memberAt(next).id, done: this.#restarted.length, total: nodes.length });
        return [next];
      },
      expectSpare: async (address, { hasSteppedDown }) => {
        // A sealed cluster has no quorum to lose.
        if (!result.isSealed || step.hasBegun || hasSteppedDown) await this.#expectSpare(address, nodes);
        if (!hasSteppedDown) await this.#expectSetup(this.#restarted.slice(-1));
        // This read also fails for a session that cannot log in, and so cannot step down.
        return (await readNode(vault.withNode(address), call.signal)).active;
      },
      successorsOf: address => this.#successorsOf(address),
      // The token may not be in the snapshot. The last step verifies that a restarted node leads.
      onStepDownBlocked(_, error) {
        if (error.code !== 'PERMISSION_DENIED') call.onFailure?.(error);
      },
      restart: async (address, beforeUnseal) => {
        isProven = await this.#restartOne(address, beforeUnseal);
      },
      finish: address => {
        this.#restarted.push(address);
        this.#hasStaleNode ||= !isProven;
        const rest = { ...step, nodes: current.nodes.slice(1), hasBegun: true };
        const unproven: RestoreStep[] = isProven ? [] : [{ do: 'confirm-restart', nodes: [address] }];
        this.#replace(current, ...unproven, ...(rest.nodes.length > 0 ? [rest] : []));
        current = rest;
      },
    });
  }

  /** A node that an interrupted restore has left locked out receives the snapshot once the others have been restarted. */
  async #restartLateNodes(restart: RestartStep): Promise<void> {
    const missed = addressesOf(this.#context.members.identified).filter(
      node => !this.#restarted.includes(node),
    );
    const unsealed = addressesOf((await readNodes(this.#context, missed)).filter(isUnsealed));
    const nodes = unsealed.length > 0 ? await this.#following(unsealed, graceMs) : [];
    this.#hasStaleNode ||= nodes.length < unsealed.length;
    if (nodes.length === 0) return;
    const late = {
      ...restart,
      nodes,
      lockedOut: restart.lockedOut.filter(node => !nodes.includes(node)),
      hasBegun: true,
    };
    this.#remaining = this.#remaining
      .filter(step => !('node' in step && nodes.includes(step.node.address)))
      .flatMap(step => (step.do === 'verify' ? [late, step] : [step]));
    await this.#restartAll(late);
  }

  async #restartOne(address: string, beforeUnseal?: () => Promise<unknown>): Promise<boolean> {
    const { vault, call, restart, shares } = this.#context;
    const waits = { vault: withoutSession(vault), call };
    const isKnown = ({ status, outcome }: Poll): boolean => status !== undefined || outcome === 'down';
    const read = (): Promise<Poll> => pollNode(waits.vault.withNode(address), { signal: call.signal });
    const before = await pollNodes(waits, read, isKnown, rejoinMs);
    const member = { ...this.#memberAt(address), status: before.status };
    const isProven = await restartNode(waits, member, {
      restart: (node, options) => restart({ ...node, vault: vault.withNode(address) }, options),
    });
    await beforeUnseal?.();
    const started = await unsealRestarted(waits, member, { shares });
    // A restart can go unseen behind a proxy, but an unseal loads the restored keys and policies too.
    return started.sealed || (isProven && isKnown(before));
  }

  /** Restarted voters can take over only if a quorum of them follows the leader. */
  async #successorsOf(leader: string): Promise<readonly string[]> {
    const following = await this.#following(this.#restarted, rejoinMs);
    if (quorumRisk(this.#context.members, following, leader, '') !== undefined) return [];
    return following.filter(node => this.#memberAt(node).voter);
  }

  /** Throws if one of these voters shows that it cannot become active. */
  async #expectSetup(nodes: readonly string[]): Promise<void> {
    for (const member of nodes.map(node => this.#memberAt(node)))
      if (member.voter) await expectStandbySetup(this.#context, member);
  }

  #memberAt(address: string): MemberState {
    return this.#context.members.identified.find(member => member.address === address) as MemberState;
  }

  async #expectSpare(address: string, nodes: readonly string[]): Promise<void> {
    const { members, result, allowDowntime, call } = this.#context;
    const others = nodes.filter(node => node !== address);
    const demoted = this.#remaining.flatMap(step => (step.do === 'set-role' && step.voter ? step.ids : []));
    const servers = members.servers?.filter(({ node_id }) => !demoted.includes(node_id));
    const riskAfter = async (limitMs: number): Promise<VaultError | undefined> => {
      const following = await this.#following(others, limitMs);
      // Restarted nodes that are locked out form the next quorum, and only further restarts get them there. Halfway
      // through an even number of voters, neither side has a leader.
      const expectedSilent = following.length === 0 && this.#restarted.length > 0 ? others : this.#restarted;
      const lockedOut = result.replaced.raftTls ? await readNodes(this.#context, expectedSilent) : [];
      const working = [address, ...following, ...addressesOf(lockedOut.filter(isUnsealed))];
      return quorumRisk({ ...members, servers }, working, address, 'It was not restarted');
    };
    if ((await riskAfter(rejoinMs)) === undefined || allowDowntime) return;
    const risk = await riskAfter(call.timeoutMs);
    if (risk !== undefined) throw amendError(risk, { message: withFailure(risk.message, this.#failure) });
  }

  /** Returns the nodes that apply a new entry in time. While some are locked out, there may be no leader to write one. */
  async #following(nodes: readonly string[], limitMs: number): Promise<readonly string[]> {
    this.#failure = undefined;
    try {
      return await workingNodes(this.#context, nodes, limitMs);
    } catch (error) {
      if (!isVaultError(error) || error.code === 'ABORTED') throw error;
      this.#failure = error;
      this.#context.call.onFailure?.(error);
      return [];
    }
  }

  async #verify(): Promise<void> {
    const { done, index, behind, blockedBy } = await replicate(this.#context, this.#restarted);
    this.#blockedBy = blockedBy;
    if (!done)
      throw new VaultError(
        'NOT_CONVERGED',
        `${this.#context.call.where}: every restarted node must reach raft index ${index}, but ${behind.map(describeNode).join(', ')}`,
        { cause: mainFailure(behind) },
      );
    await this.#expectSetup(this.#restarted);
    // These steps only lead up to a cluster whose nodes have been restarted and follow one leader.
    this.#remaining = this.#remaining.filter(step =>
      step.do === 'bring-back'
        ? !this.#restarted.includes(step.node.address)
        : !['seal-namespaces', 'log-in', 'rejoin-removed', 'verify'].includes(step.do),
    );
  }

  async #expectRestoredData(): Promise<void> {
    const { watcher, call, hasProbe, result } = this.#context;
    const data = await watcher.recheck();
    if (data === 'unknown' && !hasProbe)
      throw new VaultError(
        'NOT_CONVERGED',
        `${call.where}: the nodes were restarted, but it is unknown which data they have`,
      );
    if (data !== 'old') return;
    throw new VaultError(
      'RESTORE_NOT_APPLIED',
      `${call.where}: nothing was restored: the nodes sealed themselves and were restarted, but have the data from before. ${storageCause}. ${beforeNextRestore(result.leader)}`,
    );
  }
}
