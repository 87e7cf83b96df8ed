/** The identity engine: entities, groups and their aliases. */
export { type Identity, identity } from './identity.ts';
export type { IdentityAliases } from './identity-aliases.ts';
export type { IdentityRecords } from './identity-records.ts';
export type * from './identity-types.ts';
