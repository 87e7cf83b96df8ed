type Labels = Readonly<Record<string, string>>;

/**
 * A reference to an entity or a group: its name, or any object with its `id`. A name that starts or ends
 * with a slash is rejected, because the request would reach the name without it. Create such a group with
 * `vault.write('identity/group', { name })`, and refer to it by id.
 */
export type IdentityRef = string | { readonly id: string };

/** An account or a group, as an auth method knows it. */
export interface AliasName {
  /** For example the user name for userpass, or the role_id for AppRole. */
  readonly name: string;
  /** The `accessor` of the auth method, from `vault.sys.auth.list()`. */
  readonly mount_accessor: string;
}

export interface GroupAliasRequest extends AliasName {
  /** The id of the entity or external group that the alias belongs to. */
  readonly canonical_id: string;
}

export interface EntityAliasRequest extends GroupAliasRequest {
  readonly custom_metadata?: Labels | null | undefined;
  /** Vault 2 only: the id of the account at its `issuer`. Neither can be changed later. */
  readonly external_id?: string | undefined;
  /** Vault 2 only. */
  readonly issuer?: string | undefined;
}

export interface IdentityRecord {
  readonly id: string;
  readonly name: string;
  readonly metadata: Labels | null;
  readonly creation_time: string;
  readonly last_update_time: string;
}

export interface IdentityAlias extends IdentityRecord, GroupAliasRequest {
  /** Missing when the auth method no longer exists. */
  readonly mount_path?: string;
  readonly mount_type?: string;
  readonly custom_metadata?: Labels | null;
  /** Vault 2 only. */
  readonly external_id?: string;
  /** Vault 2 only. */
  readonly issuer?: string;
}

export interface IdentityRequest {
  /** Policies that are added to those of its tokens, including existing tokens. */
  readonly policies?: readonly string[] | null | undefined;
  readonly metadata?: Labels | null | undefined;
}

export interface EntityRequest extends IdentityRequest {
  /** Whether the entity is disabled. Its tokens are then denied, but not revoked. */
  readonly disabled?: boolean | undefined;
}

export interface Entity extends IdentityRecord {
  readonly policies: readonly string[];
  readonly disabled: boolean;
  readonly aliases: readonly IdentityAlias[];
  readonly group_ids: readonly string[];
  readonly direct_group_ids: readonly string[];
  readonly inherited_group_ids: readonly string[];
  readonly merged_entity_ids: readonly string[] | null;
  readonly namespace_id: string;
}

export interface GroupRequest extends IdentityRequest {
  /** An `external` group gets its members from an auth method, through its alias. Default `internal`. */
  readonly type?: 'internal' | 'external' | undefined;
  readonly member_entity_ids?: readonly string[] | null | undefined;
  readonly member_group_ids?: readonly string[] | null | undefined;
}

export interface Group extends IdentityRecord {
  readonly type: 'internal' | 'external';
  readonly policies: readonly string[] | null;
  /** The alias of the group, or `{}` if it has none. */
  readonly alias: Partial<IdentityAlias>;
  readonly member_entity_ids: readonly string[] | null;
  readonly member_group_ids: readonly string[] | null;
  readonly parent_group_ids: readonly string[] | null;
  readonly modify_index: number;
  readonly namespace_id: string;
}

export interface MergeEntitiesRequest {
  readonly from_entity_ids: readonly string[];
  readonly to_entity_id: string;
  /** The aliases to keep. It is required if both entities have an alias at the same auth method. */
  readonly conflicting_alias_ids_to_keep?: readonly string[] | undefined;
  /** Whether to keep the MFA secret of the target if both entities have one. */
  readonly force?: boolean | undefined;
}
