import type { SecretIdInfo, TokenInfo } from '../../../auth/routes.ts';

type Names = readonly string[] | null;

/** What the roles of all auth methods say about their tokens. */
export interface SurveyedLoginRole {
  readonly token_ttl: number;
  readonly token_max_ttl: number;
  readonly token_explicit_max_ttl: number;
  readonly token_period: number;
  readonly token_policies: Names;
  readonly token_no_default_policy?: boolean;
  readonly token_type?: string;
  /** The fields that a write to the role resets unless it repeats them. */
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

/** A token, without the token itself. */
export interface SurveyedToken {
  readonly accessor: string;
  readonly displayName: string;
  readonly isRoot: boolean;
  readonly expires: boolean;
  /** True for a periodic token that has no parent and no `explicit_max_ttl`. */
  readonly renewsForever: boolean;
  /** In ISO 8601. */
  readonly createdAt: string;
  /** Its own, and those of its entity and groups. */
  readonly policies?: readonly string[] | undefined;
  /** Not set in the root namespace. */
  readonly namespace?: string | undefined;
}

/** A token that a role has issued, or that has over 32 days left. */
export interface IssuedToken extends SurveyedToken, Pick<TokenInfo, 'ttl' | 'explicit_max_ttl'> {
  /** Only its own. */
  readonly policies: readonly string[];
  /** Such as `auth/approle/role/web`. The role may have been changed or deleted since. */
  readonly role?: string | undefined;
  readonly ageSeconds: number;
  readonly renewable: boolean;
}

/** The limits of a secret ID. They are set when it is created, and do not follow a change of its role. */
export interface SurveyedSecretId
  extends Pick<SecretIdInfo, 'secret_id_ttl' | 'secret_id_num_uses' | 'cidr_list' | 'token_bound_cidrs'> {
  readonly accessor: string;
  /** Such as `auth/approle/role/web`. */
  readonly role: string;
  /** In ISO 8601. */
  readonly createdAt: string;
}
