import type { VaultClient } from '../../client.ts';
import { addressOf, type ClusterNode } from '../../cluster/cluster-node.ts';
import { optionalRequest, queryNode, slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import { sleep } from '../../core/wait.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import type { Login } from './find-login.ts';

/** A member that was just unsealed knows no leader either, until the next heartbeat reaches it. */
const heartbeatWaitMs = 15_000;

/**
 * Returns the nodes that share the storage but have not joined its `ha_storage "raft"`, and adds a next step for them.
 * They are recognized by knowing no leader, because nothing verifies the IDs that the caller gave such nodes.
 */
export async function findUnjoinedNodes(
  run: BootstrapRun,
  active: ClusterNode,
  login: Login,
): Promise<readonly ClusterNode[]> {
  if (run.hasRaft) return [];
  const unsealed = run.nodes.filter((_, index) => !(run.ledger.planOnly && run.statuses[index]?.sealed));
  const withoutLeader = async (nodes: readonly ClusterNode[]): Promise<ClusterNode[]> => {
    const results = await Promise.all(nodes.map(node => knowsNoLeader(login.at(node), run.call.signal)));
    return nodes.filter((_, index) => results[index]);
  };
  let left = await withoutLeader(unsealed.filter(node => node !== active));
  if (left.length === 0) return [];
  const { response: configuration, error } = await queryNode(
    login.vault,
    ({ raft }, call) => raft.configuration(addedCheck(call)),
    { ...run.call, nodeTimeoutMs: slowNodeTimeoutMs },
  );
  // Storage with its own locks has no raft endpoints, and needs no join.
  if (error !== undefined && error.code !== 'PERMISSION_DENIED') return [];
  const knownMissing = configuration ? Math.max(0, unsealed.length - configuration.servers.length) : 0;
  const { clock } = active.vault;
  const deadlineMs = clock.monotonicMs() + Math.min(heartbeatWaitMs, run.timeoutMs);
  while (left.length > knownMissing && clock.monotonicMs() < deadlineMs) {
    await sleep(clock, 500, run.call);
    left = await withoutLeader(left);
  }
  run.ledger.notes.push(...left.map(node => joinAdvice(node, left.length <= knownMissing)));
  return left;
}

async function knowsNoLeader(node: VaultClient, signal: AbortSignal | undefined): Promise<boolean> {
  const status = await optionalRequest(node, ({ sys }, call) => sys.leader(addedCheck(call)), signal);
  if (status === undefined || status.is_self || status.leader_address) return false;
  // With `redact_addresses`, a working standby names no leader either.
  const { error } = await queryNode(
    node.withReads('any'),
    ({ auth }, call) => auth.token.lookupSelf(addedCheck(call)),
    { signal, nodeTimeoutMs: slowNodeTimeoutMs },
  );
  return error?.code === 'NO_ACTIVE_NODE';
}

function joinAdvice(node: ClusterNode, isCertain: boolean): string {
  const problem = isCertain
    ? 'has not joined raft, which is the ha_storage, so it cannot serve requests or take over. Call'
    : 'knows no leader, so it cannot serve requests. Check its log. If raft is the ha_storage and it has not joined, call';
  return `${node.id} at ${addressOf(node)} ${problem} vault.raft.join({}) on that node, without a leader's address, and with leader_ca_cert for a private CA`;
}
