/** The identity engine: entities, groups and their aliases. */
export { type Identity, identity } from './identity.ts';
export type { IdentityAliases } from './identity-aliases.ts';
export type { IdentityRecords } from './identity-records.ts';
export type {
  AliasName,
  Entity,
  EntityAliasRequest,
  EntityRequest,
  Group,
  GroupAliasRequest,
  GroupRequest,
  IdentityAlias,
  IdentityRecord,
  IdentityRef,
  IdentityRequest,
  MergeEntitiesRequest,
} from './identity-types.ts';
