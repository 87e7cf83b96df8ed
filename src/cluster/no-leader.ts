import { VaultError } from '../core/errors.ts';
import type { Leader } from '../sys/routes.ts';
import { describeFailure, isNodeUnavailable, mainFailure } from './node-failure.ts';

/** The leader according to one node, or the code of the error that its request failed with. */
export interface LeaderView {
  readonly address: string;
  readonly leader: Leader | undefined;
  readonly problem: string | undefined;
  readonly error?: VaultError | undefined;
}

/**
 * Returns whether a node is active. Without HA there is no leader, and the only node always counts as active.
 */
export function isActive(leader: Leader): boolean {
  return leader.is_self === true || !leader.ha_enabled;
}

export function leads({ leader }: LeaderView): boolean {
  return leader !== undefined && isActive(leader);
}

export function noLeaderError(
  where: string,
  views: readonly LeaderView[],
  advice?: readonly string[],
): VaultError {
  const cause = mainFailure(views);
  return new VaultError('NO_ACTIVE_NODE', `${where}: ${describeNoLeader(views, advice)}`, {
    retryable: true,
    cause,
  });
}

/** Describes the state of each node. It gives no advice if a node that cannot be queried may be the leader. */
export function describeNoLeader(
  views: readonly LeaderView[],
  advice: readonly string[] = adviceOn(views),
): string {
  const states = views.map(view => describe(view, views)).join('; ');
  if (views.filter(leads).length > 1)
    return `several addresses are active: ${states}; if this lasts, they belong to two clusters, to a node and its clone, or to one node, so give the client each node of one cluster once`;
  if (views.some(({ error }) => error && !isNodeUnavailable(error))) return `found no active node: ${states}`;
  const summary = mayLeadElsewhere(views) ? 'this client reached no active node' : 'no node is active';
  return [`${summary}: ${states}`, ...advice].join('; ');
}

/** A standby names a leader that was not queried. A single address may be a load balancer, which it names too. */
function mayLeadElsewhere(views: readonly LeaderView[]): boolean {
  return views.some(view => {
    const named = leaderNamedBy(view);
    return named !== '' && (views.length === 1 || views.every(({ address }) => address !== named));
  });
}

function leaderNamedBy({ leader }: LeaderView): string {
  return (leader?.leader_address ?? '').replace(/\/+$/, '');
}

const allNodesAdvice = 'give the client all nodes of the cluster (not a load balancer)';

function adviceOn(views: readonly LeaderView[]): string[] {
  if (views.every(({ leader }) => leader !== undefined && !leader.leader_address))
    return [
      'if this lasts, the server log says why',
      ...(views.length === 1 ? [`${allNodesAdvice}, if it has more`] : []),
    ];
  // The leader may be a node that the client does not know, such as one that joined later.
  const unknown = views.some(view => {
    const named = leaderNamedBy(view);
    return named !== '' && views.every(({ address }) => address !== named);
  });
  const sealed = views.some(({ problem }) => problem === 'SEALED');
  const unreachable = views.some(({ problem }) => problem !== undefined && problem !== 'SEALED');
  const missing = [
    ...(unreachable ? ['start those that do not respond'] : []),
    ...(sealed ? ['unseal the sealed ones (with auto-unseal, read their logs)'] : []),
  ];
  return [
    ...(views.length === 1 || unknown ? [allNodesAdvice] : []),
    ...(missing.length > 0 && !unknown
      ? [`more than half of the members must be up and unsealed: ${missing.join(' and ')}`]
      : []),
    ...(unreachable && views.length > 1 && !unknown
      ? ['if they are lost for good, "planRecovery" says how to recover']
      : []),
  ];
}

function describe(view: LeaderView, views: readonly LeaderView[]): string {
  const { address, leader, problem, error } = view;
  if (problem === 'SEALED') return `${address} is sealed`;
  if (error !== undefined) {
    const first = views.find(one => one.error?.message.replaceAll(one.address, address) === error.message);
    return first === view ? describeFailure(address, error) : `${address} fails like ${first?.address}`;
  }
  if (leads(view)) return `${address} is active`;
  const named = leader?.leader_address ?? '';
  return `${address} is a standby and names ${named === '' ? 'nobody' : named}`;
}
