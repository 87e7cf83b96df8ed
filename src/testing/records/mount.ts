import type { JsonObject } from '../wire/json.ts';

export type MountConfig = {
  /** Seconds. 0: the system's. */
  readonly default_lease_ttl: number;
  readonly max_lease_ttl: number;
  readonly force_no_cache: boolean;
  readonly token_type?: string;
  readonly listing_visibility?: string;
  readonly audit_non_hmac_request_keys?: readonly string[];
  readonly audit_non_hmac_response_keys?: readonly string[];
  readonly passthrough_request_headers?: readonly string[];
  readonly allowed_response_headers?: readonly string[];
  readonly user_lockout_config?: JsonObject;
};

/** A mounted engine or auth method. Auth mounts have `path` `auth/<name>/`. */
export type Mount = {
  readonly path: string;
  readonly class: 'secret' | 'auth';
  /** As in lists: `kv`, `approle`, `system`, … */
  readonly type: string;
  readonly description: string;
  readonly accessor: string;
  readonly uuid: string;
  readonly local: boolean;
  readonly seal_wrap: boolean;
  readonly external_entropy_access: boolean;
  readonly options: Readonly<Record<string, string>> | null;
  readonly config: MountConfig;
  readonly plugin_version: string;
  readonly running_plugin_version: string;
  /** It is listed, but this version of the server has no plugin for it. */
  readonly dead?: boolean;
  /** Disabling or moving it has begun, so it only revokes leases. */
  readonly tainted?: boolean;
};
