import type { VaultClient } from '../../client.ts';
import { checkDurations } from '../../cluster/check-durations.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { expectRaft, expectRaftStorage, storesInRaft } from '../../cluster/expect-raft.ts';
import { leaderAmong } from '../../cluster/find-leader.ts';
import { InitHalfDoneError } from '../../cluster/init-half-done-error.ts';
import { withUnfinished } from '../../cluster/interrupted.ts';
import { isSameSeal, isShamir } from '../../cluster/seal-type.ts';
import { amendError } from '../../core/amend-error.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { type OnFailure, pollCall, pollUntil } from '../../core/poll.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import type { RaftJoinRequest, RaftServer } from '../../raft/routes.ts';
import { withReusableShares } from '../../seal/shares/reusable-shares.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import { type UnsealProgress, unsealOnce } from '../../seal/unseal-node.ts';
import type { SealStatus } from '../../sys/routes.ts';
import { expectMemberDown, expectOwnChallenge } from './check-node-id.ts';
import { checkVersion } from './check-version.ts';
import { joinAdvice, maxSealMismatches } from './join-failure.ts';
import { isAboutNodeId, JoinTracker } from './join-tracker.ts';
import { nonVoterSteps } from './non-voter-steps.ts';
import { requestChallenge } from './request-challenge.ts';

export interface JoinPlan {
  /**
   * A client of the cluster, with a token that may read the raft configuration. If it has several nodes,
   * requests go to the leader and fail over to the next leader.
   */
  readonly member: VaultClient;
  /**
   * The base URL of an unsealed member, as the joining node reaches it. The default is the address of the
   * node that `member` sends its requests to.
   */
  readonly leaderApiAddress?: string | undefined;
  /** The key shares of the cluster. They are not needed with auto-unseal. */
  readonly shares?: ShareSource | undefined;
  /**
   * The TLS settings with which the joining node connects to the member. See {@link RaftJoinRequest}. A voter
   * does not need them if the `retry_join` block of its configuration has them.
   */
  readonly tls?:
    | Pick<
        RaftJoinRequest,
        'leader_ca_cert' | 'leader_client_cert' | 'leader_client_key' | 'leader_tls_servername'
      >
    | undefined;
  /**
   * Joins as a permanent non-voter. Requires OpenBao 2.2 or later. The node joins in the background, and keeps
   * trying after the call has failed. If it has not become a member, restart it before you call again, because
   * OpenBao crashes if two background joins succeed at once.
   *
   * A node that has joined already keeps its role, so one with `retry_join` also needs
   * `retry_join_as_non_voter = true` in its storage block. If it votes or is to be promoted, a warning or
   * `nextSteps` says so. It also says if that could not be checked, as when the token may not read the autopilot
   * state.
   */
  readonly nonVoter?: boolean | undefined;
}

export interface JoinOptions {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: UnsealProgress) => void) | undefined;
  /** How long to wait until the node is a member. Default 120 000. */
  readonly timeoutMs?: number | undefined;
}

/**
 * Joins a node to a cluster, and returns only when the cluster's raft configuration lists it. The node's own
 * `joined: true` is not trusted, because a node of any other cluster responds the same way. A node that is
 * already a member is only unsealed, if necessary.
 *
 * The node is not a voter yet when this returns. Autopilot promotes it after it has been stable for a while.
 *
 * It prints a console warning if the node is older than the leader. It rejects a new voter that is known to be
 * unable to lead, which is OpenBao before 2.7 under a leader of 2.7 or later.
 *
 * To detect a duplicate `node_id` before the join, it sends the leader an invalid answer to each member's
 * join challenge, so 400 responses on that path are expected. On OpenBao, with auto-unseal, or if a gateway
 * blocks the path, a duplicate may be found only after the join.
 *
 * Wire: `POST /sys/storage/raft/join`, `PUT /sys/unseal`, `GET /sys/storage/raft/configuration`. To check the
 * `node_id`, unless they are blocked: `POST /sys/storage/raft/bootstrap/answer`, `GET /sys/ha-status`, and
 * for a generated ID or `nonVoter` `GET /sys/storage/raft/autopilot/state`. For an older node, unless they are
 * blocked: `GET /sys/health`, `GET /sys/ha-status`. Token: read on the configuration, for `member`. Retried: until
 * `timeoutMs`, but only for about 8 s if the node fails every join request and has another seal than the
 * cluster. `onProgress` reports a failure at once, as `problem`.
 *
 * @throws {@link InvalidInputError} if the node is found to have the `node_id` of another member before it
 *   joins, or if its version cannot lead.
 * @throws {@link VaultError} `CLUSTER_MISMATCH` if the node belongs to another cluster, `SEALED` if the
 *   cluster is sealed, `NOT_CONVERGED` with what is missing or with the member whose address it took, and
 *   what `unsealNode` throws.
 * @throws {@link InitHalfDoneError} if the node was stopped during an earlier join. Its data directory must
 *   be deleted then.
 *
 * @example
 * ```ts
 * const node = { id: 'node4', vault: new VaultClient({ address: 'https://node4:8200' }) };
 * await joinNode(node, { member: vault, shares });
 * ```
 */
export async function joinNode(
  node: ClusterNode,
  plan: Omit<JoinPlan, 'member'> & { readonly member: ClientOrSession<VaultClient> },
  options: JoinOptions = {},
): Promise<RaftServer> {
  const { server, nextSteps } = await joinMember(node, plan, options, ({ message: problem }) =>
    notify(options.onProgress, { node: addressOf(node), progress: 0, threshold: 0, sealed: true, problem }),
  );
  for (const step of nextSteps) console.warn(`joinNode: ${step}`);
  return server;
}

interface Joined {
  readonly server: RaftServer;
  readonly nextSteps: readonly string[];
}

/** Does the work of {@link joinNode}, and returns the next steps instead of printing them. */
export async function joinMember(
  node: ClusterNode,
  plan: Omit<JoinPlan, 'member'> & { readonly member: ClientOrSession<VaultClient> },
  options: JoinOptions,
  onFailure: OnFailure,
): Promise<Joined> {
  const member = clientOf(plan.member, 'member');
  for (const given of [plan, options]) checkOptions(given, { rejects: ['planOnly'] });
  checkNonVoter(plan, options);
  checkDurations(options, 'timeoutMs');
  checkLeaderCaCert(plan.tls);
  return await withReusableShares(plan.shares, shares =>
    untilListed(node, { ...plan, member, shares }, options, onFailure),
  );
}

async function untilListed(
  node: ClusterNode,
  plan: JoinPlan,
  options: JoinOptions,
  onFailure: OnFailure,
): Promise<Joined> {
  const { signal, timeoutMs = 120_000 } = options;
  const address = addressOf(node);
  const first = await leaderAmong(plan.member, { signal, timeoutMs, onFailure });
  const target = await first.sys.sealStatus({ signal });
  if (!storesInRaft(target)) await expectRaft(first, 'joinNode', { signal });
  const tracker = new JoinTracker(node);
  let problem = '';
  let sealMismatches = 0;

  const listed = await pollUntil(
    // Every request uses the poll's signal, so that no share is submitted after the caller has received an
    // error.
    async (pollSignal, failed) => {
      const status = await tracker.sealStatus(pollCall(pollSignal, failed));
      if (storesInRaft(target))
        expectRaftStorage([{ address, status }], 'joinNode', 'Give it a storage "raft" block');
      tracker.failureAdvice = undefined;
      try {
        // The leader is looked up on each attempt, because it may die while the node is joining.
        const member = await leaderAmong(plan.member, { signal: pollSignal });
        const call = { ...options, signal: pollSignal };
        const versions = { node: status.version, member: target.version };
        const { refusal, nextSteps } = await checkVersion(node, member, versions, pollSignal);
        if (!(await attemptJoin(node, { ...plan, member }, { status, target, refusal }, tracker, call)))
          return undefined;
        problem = `the cluster's configuration does not list ${node.id}`;
        const server = await tracker.find(member, pollSignal);
        return server && { leader: member, server, nextSteps };
      } catch (error) {
        if (isHalfJoined(error)) throw new InitHalfDoneError(address, { during: 'join', cause: error });
        if (isVaultError(error, 'SEALED')) throw clusterSealed(address, error);
        if (!isRetryable(error)) throw error;
        const advice = tracker.failureAdvice;
        problem = `${address} did not join (${error.message})`;
        if (isVaultError(error, 'SERVER_ERROR')) problem += '; its log says why';
        if (advice !== undefined) problem += `. ${advice}`;
        sealMismatches = advice === undefined || isSameSeal(status, target) ? 0 : sealMismatches + 1;
        if (sealMismatches >= maxSealMismatches)
          throw new VaultError('NOT_CONVERGED', `joinNode: ${problem}`, { cause: error });
        failed(amendError(error, { message: problem }));
        return undefined;
      }
    },
    joined => joined !== undefined,
    {
      clock: node.vault.clock,
      where: 'joinNode',
      timeoutMs,
      intervalMs: 500,
      signal,
      onFailure,
      missing: () =>
        [problem, tracker.adviceIfSealed()].filter(Boolean).join('; ') ||
        `${address} did not join; its log says why`,
    },
  ).catch((error: unknown) => {
    // These errors say themselves what has become of the node.
    const isExplained = isAboutNodeId(error) || error instanceof InitHalfDoneError;
    if (!tracker.joinRequested || isExplained) throw error;
    throw withUnfinished(error, `The join of ${node.id} is unfinished`);
  });
  const { leader, server, nextSteps } = listed as NonNullable<typeof listed>;
  const roleSteps = plan.nonVoter === true ? await nonVoterSteps(leader, server, signal) : [];
  return { server, nextSteps: [...nextSteps, ...roleSteps] };
}

/**
 * Rejects `nonVoter` in the options, where it would be ignored and the node would count towards the quorum.
 */
export function checkNonVoter(plan: Pick<JoinPlan, 'nonVoter'>, options: object): void {
  if ('nonVoter' in options && options.nonVoter && plan.nonVoter !== true)
    throw new InvalidInputError('options.nonVoter', 'has no effect here; pass it beside "shares"');
}

/**
 * Rejects a CA that is not PEM. A server silently ignores a CA that it cannot parse, and then fails to join.
 */
export function checkLeaderCaCert(tls: JoinPlan['tls']): void {
  const { leader_ca_cert } = tls ?? {};
  if (leader_ca_cert === undefined || leader_ca_cert.includes('-----BEGIN')) return;
  throw new InvalidInputError('leader_ca_cert', 'must be a PEM string, not a path');
}

/** What is known when an attempt begins. */
interface Observed {
  /** The seal status of the joining node. */
  readonly status: SealStatus;
  /** The seal status of a member. */
  readonly target: SealStatus;
  /** Why the node's version must not become a voter. */
  readonly refusal: string | undefined;
}

/**
 * Makes one attempt to join and unseal the node, as far as needed. Returns true if it is unsealed and belongs
 * to the right cluster.
 */
async function attemptJoin(
  node: ClusterNode,
  plan: JoinPlan,
  { status, target, refusal }: Observed,
  tracker: JoinTracker,
  options: JoinOptions,
): Promise<boolean> {
  const { signal, onProgress } = options;
  if (status.removed_from_cluster === true) {
    throw new VaultError(
      'NOT_CONVERGED',
      `joinNode: ${addressOf(node)} was removed from its cluster; wipe its data directory and restart it before it joins again`,
    );
  }
  let current = status;
  if (status.sealed) {
    // Reading the configuration first detects a token that may not read it, before anything is changed.
    const members = await tracker.read(plan.member, signal);
    const listed = members.find(server => server.node_id === node.id);
    const isNew = listed === undefined || !status.initialized;
    if (isNew && refusal !== undefined && plan.nonVoter !== true)
      throw new InvalidInputError('node', refusal);
    if (listed !== undefined && !status.initialized)
      await expectMemberDown(node, listed, plan.member, signal);
    if (!tracker.joinRequested) await tracker.ruleOutRunningMember(plan.member, signal);
    const others = members.filter(server => server.node_id !== tracker.listed?.node_id);
    // With auto-unseal, a node that has joined under a member's id stays uninitialized, and fails each further request.
    if (tracker.joinRequested && !isShamir(status))
      await tracker.checkSealed(plan.member, status.initialized, signal);
    // The request is a no-op on a member. A node that holds the challenge of a dead leader gets a new one.
    const request: RaftJoinRequest = {
      ...plan.tls,
      leader_api_addr: plan.leaderApiAddress ?? (plan.member.nodes[0] as string),
      // OpenBao keeps `non_voter` only if `retry` is set too.
      ...(plan.nonVoter === true && { non_voter: true, retry: true }),
    };
    const onFailure = (error: unknown): void => {
      if (isVaultError(error, 'SERVER_ERROR')) tracker.failureAdvice = joinAdvice(request, status, target);
    };
    const requestJoin = (): Promise<void> => requestChallenge(node, request, onFailure, signal);
    // Each request with `retry` starts another background join, and OpenBao crashes if two succeed at once.
    if (tracker.backgroundJoinTo !== request.leader_api_addr) await requestJoin();
    if (request.retry === true) tracker.backgroundJoinTo = request.leader_api_addr;
    tracker.joinRequested = true;
    current = await tracker.sealStatus({ signal });
    if (!current.initialized) return false;
    // With auto-unseal the node has answered its challenge already.
    if (current.sealed && isShamir(current) && isNew)
      await expectOwnChallenge(node, others, plan.member, requestJoin, signal);
  }
  if (current.sealed) {
    // A node with auto-unseal needs no shares, so the next attempt checks it again.
    if (!isShamir(current)) return false;
    if (plan.shares === undefined) {
      throw new VaultError(
        'NOT_CONVERGED',
        `joinNode: ${addressOf(node)} waits for key shares of the cluster; give them as "shares"`,
      );
    }
    const whileSealed = (pollSignal: AbortSignal): Promise<void> =>
      tracker.checkSealed(plan.member, true, pollSignal).catch(error => {
        // The node may still unseal if this leader has died or is sealed.
        if (!isRetryable(error) && !isVaultError(error, 'SEALED')) throw error;
      });
    current = await unsealOnce(node.vault, plan.shares, { signal, onProgress, whileSealed });
  }
  if (
    current.cluster_id !== undefined &&
    target.cluster_id !== undefined &&
    current.cluster_id !== target.cluster_id
  ) {
    throw new VaultError(
      'CLUSTER_MISMATCH',
      `joinNode: ${addressOf(node)} belongs to another cluster (cluster_id ${current.cluster_id}); nothing was changed on it. ` +
        'Check its address. To move it, first remove it from that cluster ("removeNode")',
    );
  }
  return true;
}

function clusterSealed(address: string, cause: VaultError): VaultError {
  return new VaultError(
    'SEALED',
    `joinNode: ${address} cannot join, since the cluster is sealed. Unseal the cluster with "unsealNode" and run this again (${cause.message})`,
    { cause },
  );
}

/**
 * Recognizes a server's response to the last share after it was stopped during a join. Only wiping its data
 * directory helps then.
 */
function isHalfJoined(error: unknown): boolean {
  return isVaultError(error) && /cluster already has state/.test(error.message);
}

/** Returns whether a retry can help, as after an election, or when a challenge was lost with its leader. */
function isRetryable(error: unknown): error is VaultError {
  return (
    isVaultError(error, 'NO_ACTIVE_NODE') ||
    isVaultError(error, 'NETWORK') ||
    isVaultError(error, 'TIMEOUT') ||
    isVaultError(error, 'SERVER_ERROR') ||
    (isVaultError(error, 'INVALID_REQUEST') && /no expected answer/.test(error.message))
  );
}
