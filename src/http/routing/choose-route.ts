import type { ActiveNode } from './active-node.ts';

/** What is known when the node for an attempt is chosen. */
export interface Situation {
  /** False if the request must go to the current node: it is the only one, or the request is about it. */
  readonly hasChoice: boolean;
  /** True if the request must not be lost at a node that fails, because it is not idempotent. */
  readonly isAtRisk: boolean;
  /** True if standbys only forward requests, as Vault's do. Those of OpenBao serve some of them. */
  readonly standbysForward: boolean;
  /** True if the current node has left an attempt unanswered. */
  readonly isSuspect: boolean;
  /** True if an earlier attempt met a sealed or frozen node, which the current one may forward to. */
  readonly metFailedNode: boolean;
  /** True if the node that reports itself as active has already turned this request away. */
  readonly failedAtActive: boolean;
  /** True unless the current node has reported its role, and has responded recently. */
  readonly isUnchecked: boolean;
  /** True if the current node's version decides whether it may respond, and has not been queried yet. */
  readonly isUnidentified: boolean;
  /** True if a standby could respond with older data than the request accepts. */
  readonly needsActive: boolean;
  /** The result of a search for the active node, or `undefined` if this attempt has none yet. */
  readonly active: ActiveNode['is'] | undefined;
}

export type Route =
  | 'send-to-current'
  | 'send-to-active'
  /** Query the current node's role, and choose again. */
  | 'check'
  /** Query the current node's version, and choose again. */
  | 'identify'
  /** Search for the active node, and choose again. */
  | 'find-active'
  /** Send nothing: no node can serve the request until there is a leader. */
  | 'await-election';

/** Decides where an attempt goes, or what must be found out first. */
export function chooseRoute(situation: Situation): Route {
  const { hasChoice, isAtRisk, isSuspect, isUnchecked, isUnidentified, needsActive, active } = situation;
  if (!hasChoice) return isUnidentified ? 'identify' : 'send-to-current';
  // A standby that fails to forward a request leaves its outcome unknown.
  const avoidsForwarding = situation.metFailedNode || (isAtRisk && situation.standbysForward);
  const avoidsCurrent = isSuspect || (avoidsForwarding && !situation.failedAtActive);
  if (active === undefined) {
    if (avoidsCurrent || (needsActive && !isUnidentified)) return 'find-active';
    if (isAtRisk && isUnchecked) return 'check';
  }
  if (active === 'frozen') return 'await-election';
  if (active === 'found') return avoidsCurrent || needsActive ? 'send-to-active' : 'send-to-current';
  if (isUnidentified) return 'identify';
  return needsActive && active === 'missing' ? 'await-election' : 'send-to-current';
}
