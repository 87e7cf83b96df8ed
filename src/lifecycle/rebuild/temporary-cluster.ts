/** A server accepts a snapshot only once it is initialized, so a rebuild first forms a cluster with throwaway keys. */

import type { VaultClient } from '../../client.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { findLeader } from '../../cluster/find-leader.ts';
import { graceMs, type NodeWaits } from '../../cluster/poll-nodes.ts';
import { expectPause, withoutAbort } from '../../cluster/report-silence.ts';
import { firstSentence } from '../../core/amend-error.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { pollCall, pollUntil } from '../../core/poll.ts';
import type { RaftServer } from '../../raft/routes.ts';
import { sealKeyAdvice } from '../../seal/rejection.ts';
import { unsealNode } from '../../seal/unseal-node.ts';
import { joinMember } from '../members/join-node.ts';
import type { Join } from '../members/join-plan.ts';
import { isAboutNodeId } from '../members/join-tracker.ts';
import { setSentinel } from '../restore/sentinel.ts';

type Call = NodeWaits['call'];

export interface TemporaryCluster {
  /** A record that only this cluster has, so that its absence proves the restore. */
  readonly sentinel: string;
  /** A client of the first node, with the root token. */
  readonly member: VaultClient;
  /** With a Shamir seal, the only key share. */
  readonly shares: readonly string[] | undefined;
  readonly leaderApiAddress: string;
}

export async function initialize(
  first: ClusterNode,
  isShamir: boolean,
  { where, signal, timeoutMs }: Call,
): Promise<TemporaryCluster> {
  const { vault, apiAddress = addressOf(first) } = first;
  // The server responds only after its first election, which takes up to 10 s.
  const { keys, root_token } = await expectPause(signal, () =>
    vault.sys.init(
      isShamir ? { secret_shares: 1, secret_threshold: 1 } : { recovery_shares: 1, recovery_threshold: 1 },
      { signal: withoutAbort(signal) },
    ),
  );
  if (isShamir) await unsealNode(vault, keys, { signal });
  const member = vault.withToken(root_token);
  await findLeader(member, { signal, timeoutMs }).catch((cause: unknown) => {
    if (!isVaultError(cause) || cause.code === 'ABORTED') throw cause;
    const problem = `${first.id} does not become active. Read its log, and check that it can write to the file of each "audit" block`;
    throw new VaultError(cause.code, `${where}: ${problem}`, { cause });
  });
  const sentinel = await setSentinel(member, { signal });
  if (typeof sentinel !== 'string')
    throw new VaultError(
      'RESTORE_NOT_APPLIED',
      `${where}: no marker could be stored to confirm the restore (${sentinel.message}). Let requests for sys/wrapping/ reach the servers, and use no load balancer`,
      { cause: sentinel },
    );
  return { sentinel, member, shares: isShamir ? keys : undefined, leaderApiAddress: apiAddress };
}

/** Joins a node, unless its `retry_join` has done so. */
export async function join(
  node: ClusterNode,
  plan: TemporaryCluster & Pick<Join, 'tls'>,
  {
    where,
    signal,
    timeoutMs,
    onFailure,
  }: Omit<Call, 'timeoutMs'> & { readonly timeoutMs: number | undefined },
): Promise<void> {
  const address = plan.leaderApiAddress;
  const mayLackCa = address.startsWith('https:') && plan.tls?.leader_ca_cert === undefined;
  // A server gives no reason for a failed join. No wait supplies a CA, so by default that suspicion comes early.
  const limitMs = timeoutMs ?? (mayLackCa ? graceMs : undefined);
  try {
    await joinMember(node, plan, { signal, timeoutMs: limitMs }, failure =>
      onFailure?.(new VaultError(failure.code, firstSentence(failure))),
    );
  } catch (cause) {
    if (!isVaultError(cause) || cause.code === 'ABORTED') throw cause;
    if (cause.code === 'CLUSTER_MISMATCH')
      throw new VaultError(cause.code, `${where}: ${firstSentence(cause)}`, { cause });
    const advice = isAboutNodeId(cause)
      ? 'Each server needs its own node_id, which is its "id" in "nodes"'
      : cause.message.includes(sealKeyAdvice)
        ? 'Its seal needs the same KMS key as the first server'
        : `${mayLackCa ? 'With a private CA, pass it as "leader_ca_cert" in "join". ' : ''}It must reach the first server at ${address}, or at that node's "apiAddress"`;
    const problem = firstSentence(cause);
    throw new VaultError(cause.code, `${where}: the join of ${node.id} failed: ${problem}. ${advice}`, {
      cause,
    });
  }
}

/**
 * Waits until autopilot has promoted the nodes, and returns the members. After a restore, the leader waits only for
 * voters to receive the snapshot before it seals itself.
 */
export async function untilVoters(member: VaultClient, call: Call): Promise<readonly RaftServer[]> {
  // The restore replaces this setting, which otherwise delays the promotions by ten seconds.
  await member.raft.autopilot.configure({ server_stabilization_time: '1s' }, { signal: call.signal });
  const { servers } = await pollUntil(
    async (signal, failed) => {
      const { servers } = await member.raft.configuration(pollCall(signal, failed));
      const state = await member.raft.autopilot.state(pollCall(signal, failed));
      const pending = servers.filter(
        ({ node_id, voter }) => !voter && state?.servers[node_id]?.node_type !== 'non-voter',
      );
      return { servers, pending: pending.map(({ node_id }) => node_id) };
    },
    ({ pending }) => pending.length === 0,
    {
      ...call,
      clock: member.clock,
      intervalMs: 250,
      missing: seen =>
        `autopilot has not promoted ${seen?.pending.join(', ') ?? 'the nodes'}; check that each can be reached at its cluster_addr`,
    },
  );
  return servers;
}
