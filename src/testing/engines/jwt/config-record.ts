import type { Json } from '../../wire/json.ts';

/** How tokens are verified. */
export type JwtConfig = {
  readonly bound_issuer: string;
  readonly default_role: string;
  readonly jwks_ca_pem: string;
  readonly jwks_pairs: readonly Json[];
  readonly jwks_url: string;
  readonly jwt_supported_algs: readonly string[];
  readonly jwt_validation_pubkeys: readonly string[];
  readonly namespace_in_state: boolean;
  readonly oidc_client_id: string;
  readonly oidc_discovery_ca_pem: string;
  readonly oidc_discovery_url: string;
  readonly oidc_response_mode: string;
  readonly oidc_response_types: readonly string[];
  readonly override_allowed_server_names: readonly string[];
  readonly unsupported_critical_cert_extensions: readonly string[];
  /** Counts the writes, because each one empties the cache of fetched keys. */
  readonly revision: number;
};
