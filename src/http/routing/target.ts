import type { Requirement } from './consistency.ts';

/** Makes a standby redirect a request instead of forwarding it. Its redirect then proves that nothing was applied. */
export const noForwarding = 'X-Vault-No-Request-Forwarding';

/** Where an attempt goes, and what the client adds to it. */
export interface Target extends Pick<Requirement, 'headers' | 'index'> {
  readonly origin: string;
  readonly path: string;
  /** The node that the router chose. It differs from `origin` after a redirect. */
  readonly start: string;
  /** The number of redirects that led to `origin`. */
  readonly redirects: number;
  /** True if a standby could serve stale data in place of this node. */
  readonly needsLeader: boolean;
  /** True if a node is known to be unsealed, and none to be active. */
  readonly isElection: boolean;
}
