/** The JSON envelope of most Vault responses. */
export interface Envelope<Data = unknown> {
  readonly request_id: string;
  readonly lease_id: string;
  readonly renewable: boolean;
  /** The duration of the lease in seconds. */
  readonly lease_duration: number;
  readonly data: Data;
  readonly wrap_info: WrapInfo | null;
  readonly warnings: readonly string[] | null;
  readonly auth: AuthInfo | null;
  /** Vault 1.21 and later. */
  readonly mount_type?: string;
}

/** The response to a login or to the creation of a token. */
export interface AuthEnvelope extends Envelope<null> {
  readonly auth: AuthInfo;
}

export interface WrapInfo {
  /** The wrapping token, which can be used once. Keep it secret. */
  readonly token: string;
  readonly accessor: string;
  /** The TTL of the wrapping token in seconds. */
  readonly ttl: number;
  readonly creation_time: string;
  readonly creation_path: string;
  readonly wrapped_accessor?: string;
}

/** The `auth` object of a login, a new token, or a renewal. */
export interface AuthInfo {
  /** The token. Keep it secret. It is `""` after a renewal by accessor. */
  readonly client_token: string;
  /** `""` for batch tokens. */
  readonly accessor: string;
  readonly policies: readonly string[];
  readonly token_policies?: readonly string[];
  readonly identity_policies?: readonly string[];
  readonly metadata: Readonly<Record<string, string>> | null;
  /** The TTL in seconds, or 0 for a token that does not expire. */
  readonly lease_duration: number;
  readonly renewable: boolean;
  readonly entity_id: string;
  readonly token_type: 'service' | 'batch';
  readonly orphan: boolean;
  readonly mfa_requirement?: unknown;
  /** How often the token can be used. 0 means unlimited. */
  readonly num_uses: number;
}

/** The names in a list. */
export interface KeyList {
  readonly keys: readonly string[];
}
