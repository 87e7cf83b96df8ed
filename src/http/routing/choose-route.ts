import type { ActiveNode } from './active-node.ts';

/** What is known when the node for an attempt is chosen. */
export interface Situation {
  /** False if the request must go to the current node: it is the only one, or the request is about it. */
  readonly hasChoice: boolean;
  /** True if a standby that fails to forward the request would leave its outcome unknown. */
  readonly avoidsForwarding: boolean;
  /** True if the current node has left an attempt unanswered, or the last attempt met a sealed node. */
  readonly isInDoubt: boolean;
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
  /** Query the current node's version, and choose again. */
  | 'identify'
  /** Search for the active node, and choose again. */
  | 'find-active'
  /** Send nothing: no node can serve the request until there is a leader. */
  | 'await-election';

/** Decides where an attempt goes, or what must be found out first. */
export function chooseRoute(situation: Situation): Route {
  const { hasChoice, avoidsForwarding, isInDoubt, isUnidentified, needsActive, active } = situation;
  if (!hasChoice) return isUnidentified ? 'identify' : 'send-to-current';
  if (active === 'found' && (avoidsForwarding || isInDoubt || needsActive)) return 'send-to-active';
  // The search comes first, because the current node may be too unresponsive to be identified.
  if (active === undefined && (avoidsForwarding || isInDoubt)) return 'find-active';
  if (isUnidentified) return 'identify';
  if (!needsActive) return 'send-to-current';
  if (active === undefined) return 'find-active';
  return active === 'missing' ? 'await-election' : 'send-to-current';
}
