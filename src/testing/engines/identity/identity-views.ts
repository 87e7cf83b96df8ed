import type { Core } from '../../endpoint/core.ts';
import type { Entity, EntityAlias, Group, GroupAlias } from '../../records/identity.ts';
import { childrenOf, directGroups, inheritedGroups } from '../../server/group-records.ts';
import { goTime } from '../../wire/go-time.ts';
import type { JsonObject } from '../../wire/json.ts';

/** The path and type of an alias's mount. Empty if the mount was disabled. */
function mountOf(core: Core, accessor: string): JsonObject {
  const mount = core.mounts.byAccessor(accessor);
  return mount ? { mount_path: mount.path, mount_type: mount.type } : {};
}

/**
 * The same for a list. If a mount was disabled, its first alias lacks these members, and later ones have empty
 * strings.
 */
export function mountsOfList(core: Core): (accessor: string) => JsonObject {
  const seen = new Set<string>();
  return accessor => {
    const found = mountOf(core, accessor);
    const again = seen.has(accessor);
    seen.add(accessor);
    return again && found['mount_path'] === undefined ? { mount_path: '', mount_type: '' } : found;
  };
}

function entityAliasView(core: Core, alias: EntityAlias, entity: Entity): JsonObject {
  return {
    canonical_id: entity.id,
    creation_time: goTime(alias.createdMs),
    custom_metadata: alias.custom_metadata,
    id: alias.id,
    last_update_time: goTime(alias.updatedMs),
    local: false,
    merged_from_canonical_ids: alias.merged_from_canonical_ids,
    metadata: alias.metadata,
    mount_accessor: alias.mount_accessor,
    ...mountOf(core, alias.mount_accessor),
    name: alias.name,
  };
}

function loneMembers({ facts }: Core): JsonObject {
  return { namespace_id: 'root', ...(facts.vault2 && { external_id: '', issuer: '' }) };
}

/** An alias, read by its own id. */
export function loneAliasView(core: Core, alias: EntityAlias, entity: Entity): JsonObject {
  return { ...entityAliasView(core, alias, entity), ...loneMembers(core) };
}

export function entityView(core: Core, entity: Entity): JsonObject {
  const direct = directGroups(core.root, entity.id);
  const inherited = inheritedGroups(core.root, direct);
  const ids = (groups: readonly Group[]): readonly string[] => groups.map(group => group.id);
  return {
    aliases: entity.aliases.map(alias => entityAliasView(core, alias, entity)),
    creation_time: goTime(entity.createdMs),
    direct_group_ids: ids(direct),
    disabled: entity.disabled,
    group_ids: ids([...direct, ...inherited]),
    id: entity.id,
    inherited_group_ids: ids(inherited),
    last_update_time: goTime(entity.updatedMs),
    merged_entity_ids: entity.merged_entity_ids,
    metadata: entity.metadata,
    name: entity.name,
    namespace_id: 'root',
    policies: entity.policies,
  };
}

function groupAliasView(core: Core, alias: GroupAlias, group: Group): JsonObject {
  return {
    canonical_id: group.id,
    creation_time: goTime(alias.createdMs),
    id: alias.id,
    last_update_time: goTime(alias.updatedMs),
    merged_from_canonical_ids: null,
    metadata: null,
    mount_accessor: alias.mount_accessor,
    ...mountOf(core, alias.mount_accessor),
    name: alias.name,
  };
}

/** A group's alias, read by its own id. */
export function loneGroupAliasView(core: Core, alias: GroupAlias, group: Group): JsonObject {
  return {
    ...groupAliasView(core, alias, group),
    custom_metadata: null,
    local: false,
    ...loneMembers(core),
  };
}

export function groupView(core: Core, group: Group): JsonObject {
  const children = childrenOf(core.root, group.id);
  return {
    alias: group.alias ? groupAliasView(core, group.alias, group) : {},
    creation_time: goTime(group.createdMs),
    id: group.id,
    last_update_time: goTime(group.updatedMs),
    member_entity_ids: group.member_entity_ids,
    member_group_ids: children.length > 0 ? children.map(child => child.id) : null,
    metadata: group.metadata,
    modify_index: group.modify_index,
    name: group.name,
    namespace_id: 'root',
    parent_group_ids: group.parent_group_ids,
    policies: group.policies,
    type: group.type,
  };
}
