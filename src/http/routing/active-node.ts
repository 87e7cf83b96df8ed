import type { NodeProbes } from './node-probes.ts';

export type ActiveNode =
  /** The active node. */
  | { readonly origin: string; readonly isVault: boolean }
  /** No node is active, as during an election. This one has responded. */
  | { readonly leaderless: string }
  /** The active node is not among the client's nodes, or is unknown. The request is then routed as usual. */
  | undefined;

/**
 * Queries all nodes, and returns the first that reports itself as active. A standby's report is not enough,
 * because a standby keeps naming a leader that has died.
 */
export async function findActiveNode(origins: readonly string[], probes: NodeProbes): Promise<ActiveNode> {
  const pending = origins.map(async origin => ({ origin, view: await probes.leader(origin) }));
  const leading = pending.map(async response => {
    const { origin, view } = await response;
    // A server without high availability is always active.
    if (typeof view === 'object' && (view.is_self === true || view.ha_enabled === false))
      return { origin, isVault: 'performance_standby' in view };
    throw new Error('not active');
  });
  const active = await Promise.any(leading).catch(() => undefined);
  if (active !== undefined) return active;
  const responses = await Promise.all(pending);
  const reportedLeaders = responses.flatMap(({ view }) =>
    typeof view === 'object' ? [view.leader_address ?? ''] : [],
  );
  const blocked = responses.filter(({ view }) => view === 'blocked');
  // A node whose status endpoint is blocked can never report itself as active, so a standby's report has to
  // be trusted.
  const blockedLeader = blocked.find(({ origin }) => reportedLeaders.includes(origin));
  if (blockedLeader !== undefined) return { origin: blockedLeader.origin, isVault: false };
  const isLeaderUnlisted = reportedLeaders.some(address => address !== '' && !origins.includes(address));
  const origin = responses.find(({ view }) => typeof view === 'object')?.origin;
  if (
    origin === undefined ||
    (isLeaderUnlisted && reportedLeaders.length + blocked.length === origins.length)
  )
    return undefined;
  return { leaderless: origin };
}
