import type { VaultClient } from '../../client.ts';
import { appliedIndexOf } from '../../cluster/applied-index.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { queryNode, slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import { isShamir } from '../../cluster/seal-type.ts';
import { durationMs } from '../../core/duration.ts';
import { InvalidInputError, VaultError } from '../../core/errors.ts';
import { isBlocked, undefinedIf } from '../../http/ignore-failure.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import type { RaftServer } from '../../raft/routes.ts';
import type { CallOptions } from '../../routes.ts';
import { sealKeyAdvice } from '../../seal/rejection.ts';
import type { SealStatus } from '../../sys/routes.ts';
import { isRunningElsewhere } from './check-node-id.ts';
import { describeMembers, findMember } from './find-member.ts';
import { unlistedNodeAdvice } from './member-id.ts';

/**
 * A new member unseals in about a second. One poll that does not list it is no proof, since the leader may
 * just have been deposed.
 */
const graceMs = 3000;

/** A node with `retry_join` answers its challenge in the background, so it can have the key before it is listed. */
const backgroundJoinMs = 15_000;

/** By default, autopilot's state is up to this old. */
const autopilotUpdateMs = 2000;

/** A standby that has caught up connects to the leader within a few seconds, and then sends a heartbeat at least every five. */
const firstHeartbeatMs = 20_000;

/** The node has joined, or was a member once, and the cluster does not list it under the id that the caller named. */
class UnlistedNodeError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'UnlistedNodeError';

  constructor(message: string) {
    super('NOT_CONVERGED', `joinNode: ${message}`);
  }
}

/** Returns whether an error says that a node has another `node_id` than the caller named, or that of a running member. */
export function isAboutNodeId(error: unknown): boolean {
  return (
    error instanceof UnlistedNodeError || (error instanceof InvalidInputError && error.where === 'node.id')
  );
}

/**
 * Tracks one node and the raft configuration while the node joins, to determine how far it has got and under
 * which id.
 */
export class JoinTracker {
  readonly #node: ClusterNode;
  /** True once the node has accepted a request to join. */
  joinRequested = false;
  /** The address of the member that the node keeps contacting in the background, if it was told to. */
  backgroundJoinTo: string | undefined;
  /** Set if the node failed the join request of the current attempt. */
  failureAdvice: string | undefined;
  #status: SealStatus | undefined;
  #listed: RaftServer | undefined;
  #before: readonly RaftServer[] | undefined;
  #sealedSinceMs: number | undefined;
  #missingSinceMs: number | undefined;
  #unsealedSinceMs: number | undefined;
  /** When the node was last seen without the entries that the leader had at `#unsealedSinceMs`. */
  #behindAtMs: number | undefined;
  #leaderIndex: bigint | undefined;
  #hasCheckedHost = false;
  /** The ID of a member on the node's host that has proved to be another server. */
  #ruledOutId: string | undefined;

  constructor(node: ClusterNode) {
    this.#node = node;
  }

  /** The node's entry in the configuration that was read last. */
  get listed(): RaftServer | undefined {
    return this.#listed;
  }

  /** Returns the seal status of the node. */
  async sealStatus(call: CallOptions): Promise<SealStatus> {
    const status = await this.#node.vault.sys.sealStatus(call);
    // Only a restart makes a node forget its challenge, and a restart also ends its background join.
    if (this.#status?.initialized === true && !status.initialized) this.backgroundJoinTo = undefined;
    this.#status = status;
    return status;
  }

  /** Returns what to check if the cluster lists the node and it is still sealed, or else an empty string. */
  adviceIfSealed(): string {
    if (this.#listed === undefined || this.#status?.sealed !== true) return '';
    const advice =
      `the cluster lists ${this.#node.id}, but it is still sealed. A new node unseals when it has the cluster's data, which can take longer than "timeoutMs". ` +
      `If its log shows no transfer, check that the leader can connect to its cluster_addr, ${this.#listed.address}`;
    return isShamir(this.#status) ? advice : `${advice}. ${sealKeyAdvice}`;
  }

  /** Returns the members. Later configurations are compared with the first one. */
  async read(leader: VaultClient, signal: AbortSignal | undefined): Promise<readonly RaftServer[]> {
    const { servers } = await leader.raft.configuration({ signal });
    this.#before ??= servers;
    const member = findMember(this.#node, servers);
    // A node with a copy of a member's generated id moves that member to its own host.
    const hasMoved = this.#before.some(
      ({ node_id, address }) => node_id === member?.node_id && address !== member.address,
    );
    const isAnother = hasMoved || member?.node_id === this.#ruledOutId;
    this.#listed = isAnother && member?.node_id !== this.#node.id ? undefined : member;
    return servers;
  }

  /** Stops matching a sealed node to the member on its host if that member is running. */
  async ruleOutRunningMember(leader: VaultClient, signal: AbortSignal | undefined): Promise<void> {
    const member = this.#listed;
    if (member === undefined || member.node_id === this.#node.id || this.#hasCheckedHost) return;
    const isRunning = await isRunningElsewhere(this.#node, member, leader, signal);
    this.#hasCheckedHost = true;
    // The running member may be this very node, if it has been unsealed meanwhile.
    if (!isRunning || !(await this.sealStatus({ signal })).sealed) return;
    this.#ruledOutId = member.node_id;
    this.#listed = undefined;
  }

  /** Returns the entry of an unsealed node, or `undefined` while it may still appear. */
  async find(leader: VaultClient, signal: AbortSignal | undefined): Promise<RaftServer | undefined> {
    const servers = await this.read(leader, signal);
    const before = this.#before ?? servers;
    if (this.#missingForMs() >= graceMs)
      throw findMovedMember(this.#node, before, servers) ?? notListedError(this.#node, before, servers);
    const member = this.#listed;
    if (member === undefined || member.node_id === this.#node.id || member.leader) return member;
    const isNew = before.every(({ node_id }) => node_id !== member.node_id);
    return isNew || (await this.#sendsHeartbeats(member, leader, signal)) ? member : undefined;
  }

  /**
   * Returns whether the member on the node's host has sent a heartbeat since the node was seen unsealed. OpenBao
   * replicates to a node that has restarted under another ID, but its heartbeats do not count for the member.
   */
  async #sendsHeartbeats(
    { node_id: id, address }: RaftServer,
    leader: VaultClient,
    signal: AbortSignal | undefined,
  ): Promise<boolean> {
    const nowMs = this.#node.vault.clock.monotonicMs();
    this.#unsealedSinceMs ??= nowMs;
    const waitedMs = nowMs - this.#unsealedSinceMs;
    const state = await leader.raft.autopilot.state({ signal }).catch(undefinedIf(isBlocked));
    if (state === undefined) return true;
    const server = state.servers[id];
    // A new leader counts from its election until a member has reported its term.
    const hasReported = server !== undefined && server.last_term !== 0;
    if (hasReported && durationMs(server.last_contact, 'last_contact') + autopilotUpdateMs < waitedMs)
      return true;
    this.#leaderIndex ??= BigInt(state.servers[state.leader]?.last_index ?? 0);
    if (await this.#isBehind(this.#leaderIndex, signal)) this.#behindAtMs = nowMs;
    if (nowMs - (this.#behindAtMs ?? this.#unsealedSinceMs) < firstHeartbeatMs) return false;
    throw new UnlistedNodeError(
      `${this.#node.id} (${addressOf(this.#node)}) is unsealed, but the leader gets no heartbeat from ${id}, the member at ${address}. ` +
        `The node runs under another node_id, or cannot connect to the leader's cluster_addr. ${unlistedNodeAdvice}`,
    );
  }

  /** A standby finds the leader's address in its own data, so it may send no heartbeat until it has caught up. */
  async #isBehind(index: bigint, signal: AbortSignal | undefined): Promise<boolean> {
    const { response, error } = await queryNode(
      this.#node.vault,
      (node, call) => node.sys.leader(addedCheck(call)),
      { signal, nodeTimeoutMs: slowNodeTimeoutMs },
    );
    if (error) return error.code === 'TIMEOUT';
    return response.raft_applied_index !== undefined && appliedIndexOf(response) < index;
  }

  /** Checks on a node that is sealed and needs no more key shares. One that has the id of a member stays sealed. */
  async checkSealed(
    leader: VaultClient,
    initialized: boolean,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const nowMs = this.#node.vault.clock.monotonicMs();
    this.#sealedSinceMs ??= nowMs;
    if (nowMs - this.#sealedSinceMs < graceMs) return;
    const servers = await this.read(leader, signal);
    const before = this.#before ?? servers;
    const missingMs = this.#missingForMs();
    const moved = findMovedMember(this.#node, before, servers);
    if (moved !== undefined && missingMs >= graceMs) throw moved;
    if (initialized && missingMs >= backgroundJoinMs) throw notListedError(this.#node, before, servers);
  }

  #missingForMs(): number {
    const nowMs = this.#node.vault.clock.monotonicMs();
    this.#missingSinceMs = this.#listed !== undefined ? undefined : (this.#missingSinceMs ?? nowMs);
    return nowMs - (this.#missingSinceMs ?? nowMs);
  }
}

/** Returns the error for a node that has taken the address of another member, if the two configurations show that. */
function findMovedMember(
  node: ClusterNode,
  before: readonly RaftServer[],
  now: readonly RaftServer[],
): UnlistedNodeError | undefined {
  for (const { node_id: id, address } of before) {
    const moved = now.find(server => server.node_id === id && server.address !== address);
    if (moved === undefined || id === node.id) continue;
    return new UnlistedNodeError(
      `while ${addressOf(node)} joined, the raft address of the member ${id} changed from ${address} to ${moved.address}, and ${node.id} did not become a member: ` +
        `the new server seems to have the node_id ${id}. The next leader will not reach ${id}, so repair this now. ` +
        `Stop the new server, remove ${id} ("removeNode"), and add it again with an empty data directory ("addNode"). ` +
        'Then correct the node_id of the new server, and start it with an empty data directory',
    );
  }
  return undefined;
}

/** Returns the error for a node that has the cluster's key and is not listed. */
function notListedError(
  node: ClusterNode,
  before: readonly RaftServer[],
  now: readonly RaftServer[],
): UnlistedNodeError {
  const added = now.filter(server => before.every(({ node_id }) => node_id !== server.node_id));
  const members = added.length > 0 ? `gained ${describeMembers(added)}` : describeMembers(now);
  return new UnlistedNodeError(
    `the cluster's configuration does not list ${node.id} (${addressOf(node)}); it has ${members}. ${unlistedNodeAdvice}`,
  );
}
