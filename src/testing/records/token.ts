import type { JsonObject } from '../wire/json.ts';
import type { Namespace } from './namespace.ts';

/** The lease of a token. A token without one has no TTL and cannot be renewed. */
export type TokenLease = {
  readonly id: string;
  readonly issueMs: number;
  /** `null`: it does not expire. */
  readonly expireMs: number | null;
  readonly lastRenewalMs: number | null;
  /** Seconds last granted. */
  readonly ttl: number;
  readonly renewable: boolean;
  /** How many uses it was created with. Absent: unlimited. */
  readonly numUses?: number;
  /** The aliases of the external groups that its login or last renewal matched. Absent in older snapshots. */
  readonly groupAliases?: readonly string[];
};

export type TokenEntry = {
  /** The inner form: `s.` or `hvs.` and 24 characters, or a custom id. For a batch token, the whole token. */
  readonly id: string;
  /** Empty for batch tokens. */
  readonly accessor: string;
  readonly type: 'service' | 'batch';
  /** The inner id of the parent. Empty for orphans. */
  readonly parent: string;
  readonly path: string;
  readonly display_name: string;
  readonly policies: readonly string[];
  readonly meta: Readonly<Record<string, string>> | null;
  /** Uses left. 0: unlimited. -1: this request used the last one. */
  readonly num_uses: number;
  readonly creationMs: number;
  /** Seconds. */
  readonly creation_ttl: number;
  readonly explicit_max_ttl: number;
  /** The limit set by the login's role. 0: only the mount's. */
  readonly max_ttl: number;
  readonly period: number;
  readonly role: string;
  readonly bound_cidrs: readonly string[];
  readonly entity_id: string;
  readonly namespace: Namespace;
  readonly lease: TokenLease | null;
  /** Data of the auth method that issued it, for renewals. */
  readonly internal?: JsonObject;
};
