import type { JsonObject } from '../wire/json.ts';
import type { RawBody } from '../wire/reply.ts';

/** The `auth` object of a response. */
export type AuthBlock = {
  readonly client_token: string;
  readonly accessor: string;
  /** `null` while a login waits for its second factor. */
  readonly policies: readonly string[] | null;
  readonly token_policies: readonly string[];
  readonly identity_policies?: readonly string[];
  readonly metadata: Readonly<Record<string, string>> | null;
  readonly lease_duration: number;
  readonly renewable: boolean;
  readonly entity_id: string;
  readonly token_type: 'service' | 'batch' | 'default';
  readonly orphan: boolean;
  readonly mfa_requirement: JsonObject | null;
  readonly num_uses: number;
};

/** What an auth method grants at a login. The server creates the entity and the token. */
export interface LoginGrant {
  readonly policies: readonly string[];
  readonly displayName: string;
  readonly metadata?: Readonly<Record<string, string>>;
  readonly alias?: { readonly name: string; readonly metadata?: Readonly<Record<string, string>> };
  /** Aliases of external groups on this mount. The entity becomes a member of exactly these. */
  readonly groupAliases?: readonly string[];
  /** The token's TTL in seconds. If it is 0 or omitted, the mount's default applies. */
  readonly ttl?: number;
  readonly maxTtl?: number;
  readonly explicitMaxTtl?: number;
  readonly period?: number;
  readonly numUses?: number;
  readonly noDefaultPolicy?: boolean;
  readonly boundCidrs?: readonly string[];
  /** As in a role: `default`, `service`, `batch`, `default-service`, `default-batch`. */
  readonly tokenType?: string;
  readonly renewable?: boolean;
  readonly internal?: JsonObject;
}

/** A lease for a secret that an engine issues. */
export interface SecretLease {
  /** Seconds. 0: the mount's. */
  readonly ttl: number;
  readonly maxTtl?: number;
  readonly renewable: boolean;
  readonly internal?: JsonObject;
}

/** A lease, as its engine sees it later. */
export interface EngineLease {
  readonly id: string;
  readonly path: string;
  readonly issueMs: number;
  readonly internal?: JsonObject;
}

export interface RenewedLease extends EngineLease {
  /** The requested increment in seconds, or 0 if there is none. */
  readonly increment: number;
}

/**
 * The response of an endpoint.
 *
 * `undefined` and an empty response become 204 after a write or delete, and 404 after a read, list or patch. So
 * does a list whose `data.keys` is empty. `data: null` is still a response with a body. `{ status: 404 }` becomes
 * `{"errors":[]}`.
 */
export interface LogicalResponse {
  readonly data?: JsonObject | null;
  readonly warnings?: readonly string[];
  /** A list that has other members instead of `keys`. */
  readonly listsOther?: boolean;
  /** Writes an empty list if there are no warnings. */
  readonly listsNoWarnings?: boolean;
  /** A token that already exists. */
  readonly auth?: AuthBlock;
  readonly login?: LoginGrant;
  readonly lease?: SecretLease;
  /** The `lease_duration` of a response without a lease (KV v1). */
  readonly leaseDuration?: number;
  /** The ID of an existing lease, in the response to its renewal. */
  readonly leaseId?: string;
  readonly renewable?: boolean;
  readonly status?: number;
  /** Also writes the members of `data` at the top level, as old `sys/` routes do. */
  readonly onTop?: boolean;
  /** Set if the response is already wrapped in this token, as after a rewrap. */
  readonly wrapInfo?: WrapInfo;
  /** The value of `wrap_info.wrapped_accessor`, if the response is wrapped. */
  readonly wrappedAccessor?: string;
  /** The body, if it is not JSON. */
  readonly raw?: RawBody;
}

export type WrapInfo = {
  readonly token: string;
  readonly accessor: string;
  readonly ttl: number;
  readonly creation_time: string;
  readonly creation_path: string;
  readonly wrapped_accessor?: string;
};
