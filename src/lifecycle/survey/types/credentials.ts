import type { SecretIdInfo, TokenInfo } from '../../../auth/routes.ts';

type Names = readonly string[] | null;

/** The token settings that the roles of all auth methods have in common. */
export interface SurveyedLoginRole {
  readonly token_ttl: number;
  readonly token_max_ttl: number;
  readonly token_explicit_max_ttl: number;
  readonly token_period: number;
  readonly token_policies: Names;
  readonly token_no_default_policy?: boolean;
  readonly token_type?: string;
  /** The fields that a write to the role resets to their defaults if it omits them. */
  readonly resetByWrite?: Readonly<Record<string, unknown>>;
}

/** The limits of an AppRole. */
export interface SurveyedAppRole extends SurveyedLoginRole {
  readonly bind_secret_id: boolean;
  readonly secret_id_ttl: number;
  readonly secret_id_num_uses: number;
  readonly secret_id_bound_cidrs: Names;
  readonly token_bound_cidrs: Names;
}

/** The limits of a token role. */
export interface SurveyedTokenRole {
  readonly allowed_policies: Names;
  readonly allowed_policies_glob?: Names;
  readonly disallowed_policies?: Names;
  readonly disallowed_policies_glob?: Names;
  readonly renewable?: boolean;
  readonly token_type?: string;
  readonly orphan: boolean;
  readonly token_period: number;
  readonly token_explicit_max_ttl: number;
}

/** The auth methods that an MFA login enforcement covers. */
export interface SurveyedMfa {
  readonly auth_method_accessors: Names;
  readonly auth_method_types: Names;
}

/** The properties of a token. The token value is not included. */
export interface SurveyedToken {
  readonly accessor: string;
  readonly displayName: string;
  readonly isRoot: boolean;
  readonly expires: boolean;
  /** True for a periodic orphan token that has no `explicit_max_ttl`. */
  readonly renewsForever: boolean;
  /** The creation time, in ISO 8601. */
  readonly createdAt: string;
  /** The token's own policies, and those of its entity and groups. */
  readonly policies?: readonly string[] | undefined;
  /** The token's namespace. It is not set for the root namespace. */
  readonly namespace?: string | undefined;
}

/** A token that was issued through a role, or whose remaining TTL exceeds 32 days. */
export interface IssuedToken extends SurveyedToken, Pick<TokenInfo, 'ttl' | 'explicit_max_ttl'> {
  /** The token's own policies, without identity policies. */
  readonly policies: readonly string[];
  /**
   * The path of the issuing role, such as `auth/approle/role/web`. The role may have been changed or deleted
   * since.
   */
  readonly role?: string | undefined;
  readonly ageSeconds: number;
  readonly renewable: boolean;
}

/**
 * The limits of a secret ID. They are fixed when it is created, and later changes to its role do not affect
 * them.
 */
export interface SurveyedSecretId
  extends Pick<SecretIdInfo, 'secret_id_ttl' | 'secret_id_num_uses' | 'cidr_list' | 'token_bound_cidrs'> {
  readonly accessor: string;
  /** The path of the role, such as `auth/approle/role/web`. */
  readonly role: string;
  /** The creation time, in ISO 8601. */
  readonly createdAt: string;
}
