/**
 * Makes sure that a snapshot is as recent as the leader's data. A client's only address may be a load balancer, where
 * each request can reach another node: a standby of Vault redirects the download, and one of OpenBao serves its own data.
 */

import type { VaultClient } from '../../client.ts';
import { findLeader, type LeaderWait, waitForLeader } from '../../cluster/find-leader.ts';
import { queryLeaderViews } from '../../cluster/leader-search.ts';
import { isActive } from '../../cluster/no-leader.ts';
import { isNodeUnavailable } from '../../cluster/node-failure.ts';
import { queryNode, slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { isUnmocked } from '../../http/errors/intermediary.ts';
import type { CallOptions } from '../../routes.ts';
import type { Leader } from '../../sys/routes.ts';

/** A balancer that picks one of five nodes at random misses the leader this often in one of 800 cases. */
const maxTurns = 30;

/** How often to look for a leader behind a standby that names none. */
const sampleIntervalMs = 5000;

export interface SnapshotLeader {
  readonly client: VaultClient;
  /** What the leader reported before the download. Only a client with one address queries this. */
  readonly status?: Leader | undefined;
  /** True if a standby has responded at the same address. */
  readonly hasStandbys?: boolean;
}

/** @param earlier - The leader of the previous attempt, and the number of attempts so far. */
export async function findSnapshotLeader(
  vault: VaultClient,
  where: string,
  wait: LeaderWait,
  earlier: { readonly status: Leader | undefined; readonly attempts: number },
): Promise<SnapshotLeader> {
  if (vault.nodes.length > 1) return { client: await findLeader(vault, wait) };
  const { status, hasStandbys } = await reachLeader(vault, where, wait);
  // Otherwise, round robin would send the download of every attempt to the same node.
  for (let turn = 0; turn < earlier.attempts; turn++) await findStatus(vault, () => true, wait.signal);
  // A retry keeps the first index, because the standbys of a busy cluster never have the newest.
  const isSame = status === undefined || status.leader_address === earlier.status?.leader_address;
  return { client: vault, status: (isSame && earlier.status) || status, hasStandbys };
}

/**
 * Waits until the client's only address reaches the leader. A standby that names no leader is in an election, or has
 * `redact_addresses`, so the wait continues, but other connections are tried too.
 */
async function reachLeader(
  vault: VaultClient,
  where: string,
  wait: LeaderWait,
): Promise<{ readonly status: Leader | undefined; readonly hasStandbys: boolean }> {
  const { clock } = vault;
  const deadlineMs = clock.monotonicMs() + (wait.timeoutMs ?? 0);
  for (let dueMs = clock.monotonicMs(); ; dueMs = clock.monotonicMs() + sampleIntervalMs) {
    let standby: Leader | undefined;
    let rejection: unknown;
    try {
      const timeoutMs = wait.timeoutMs && Math.max(deadlineMs - clock.monotonicMs(), 1);
      await waitForLeader(vault, where, { ...wait, timeoutMs }, ([view]) => {
        if (view?.leader?.leader_address || clock.monotonicMs() >= dueMs) standby = view?.leader;
        return standby !== undefined;
      });
    } catch (error) {
      if (standby === undefined) throw error;
      rejection = error;
    }
    let hasStandbys = standby !== undefined;
    const isLeader = (one: Leader): boolean => {
      hasStandbys ||= !isActive(one);
      return isActive(one);
    };
    const status = await findStatus(vault, isLeader, wait.signal);
    if (status !== undefined || standby === undefined) return { status, hasStandbys };
    if (standby.leader_address || clock.monotonicMs() >= deadlineMs) throw rejection;
  }
}

/** Begins the download. It is requested again while it reaches standbys that redirect to an unknown address. */
export async function requestSnapshot(
  { client, status }: SnapshotLeader,
  call: CallOptions,
): Promise<ReadableStream<Uint8Array>> {
  let redirect: VaultError | undefined;
  for (let turn = 0; turn < maxTurns; turn++) {
    try {
      return await client.raft.snapshot(call);
    } catch (error) {
      if (redirect !== undefined && isVaultError(error) && isUnmocked(error)) break;
      if (status === undefined || !isVaultError(error, 'REDIRECT_REFUSED')) throw error;
      redirect = error;
    }
  }
  throw redirect;
}

/**
 * Throws if a snapshot with this raft index may be stale, because a lagging standby has served it, or the node lost
 * leadership during the download. A node that died after the last byte passes.
 */
export async function expectRecent(
  { client, status, hasStandbys }: SnapshotLeader,
  index: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const stale = (problem: string): VaultError =>
    new VaultError('NO_ACTIVE_NODE', `${client.nodes[0]} ${problem}; its snapshot may lack the newest data`);
  const isBehind = status !== undefined && index < (status.raft_applied_index ?? Number.POSITIVE_INFINITY);
  if (isBehind && (hasStandbys || (await findStatus(client, one => !isActive(one), signal))))
    throw stale('leads to a standby that lags behind the leader');
  const [view] = await queryLeaderViews(client, { signal, nodeTimeoutMs: slowNodeTimeoutMs });
  if (view?.leader === undefined || isActive(view.leader)) return;
  const active = status !== undefined && !isBehind ? await findStatus(client, isActive, signal) : undefined;
  if (active === undefined || active.leader_address !== status?.leader_address)
    throw stale('lost leadership during the download');
}

/** Queries `sys/leader` until a node at this address reports such a status. */
async function findStatus(
  client: VaultClient,
  isWanted: (status: Leader) => boolean,
  signal: AbortSignal | undefined,
): Promise<Leader | undefined> {
  for (let turn = 0; turn < maxTurns; turn++) {
    // A TCP balancer picks another node only for a new connection, which `onCertificate` requests.
    const request = { route: 'GET /sys/leader', onCertificate: (): void => {} };
    const { response, error } = await queryNode(client, (node, call) => node.send({ ...call, ...request }), {
      signal,
      nodeTimeoutMs: slowNodeTimeoutMs,
    });
    const status = response?.body as Leader | undefined;
    if (status !== undefined && isWanted(status)) return status;
    if (error !== undefined && (!isNodeUnavailable(error) || error.code === 'TIMEOUT' || isUnmocked(error)))
      return undefined;
  }
  return undefined;
}
