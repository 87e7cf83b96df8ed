import type { Group } from '../records/identity.ts';
import type { Storage } from '../storage/storage.ts';

const byId = 'identity/group/';
const byName = 'identity/group-name/';
const byMember = 'identity/member/';

export function readGroup(root: Storage, id: string): Group | undefined {
  return id === '' ? undefined : root.get<Group>(byId + id);
}

export function groupByName(root: Storage, name: string): Group | undefined {
  return readGroup(root, root.get<string>(byName + name.toLowerCase()) ?? '');
}

export function groupByAlias(root: Storage, accessor: string, name: string): Group | undefined {
  const wanted = name.toLowerCase();
  return allGroups(root).find(
    ({ alias }) => alias?.mount_accessor === accessor && alias.name.toLowerCase() === wanted,
  );
}

export function groupByAliasId(root: Storage, aliasId: string): Group | undefined {
  return allGroups(root).find(({ alias }) => alias?.id === aliasId);
}

/** All groups, sorted by id. */
export function allGroups(root: Storage): readonly Group[] {
  return root.list(byId).flatMap(id => readGroup(root, id) ?? []);
}

/** The groups that are members of this one. */
export function childrenOf(root: Storage, id: string): readonly Group[] {
  return allGroups(root).filter(group => group.parent_group_ids?.includes(id));
}

/** The groups that have an entity as a member. */
export function directGroups(root: Storage, entityId: string): readonly Group[] {
  if (entityId === '') return [];
  return root.list(`${byMember}${entityId}/`).flatMap(id => readGroup(root, id) ?? []);
}

/** The groups that contain those groups. */
export function inheritedGroups(root: Storage, direct: readonly Group[]): readonly Group[] {
  const seen = new Set(direct.map(group => group.id));
  const found: Group[] = [];
  const climb = (group: Group): void => {
    for (const parentId of group.parent_group_ids ?? []) {
      const parent = readGroup(root, parentId);
      if (parent === undefined || seen.has(parentId)) continue;
      seen.add(parentId);
      found.push(parent);
      climb(parent);
    }
  };
  for (const group of direct) climb(group);
  return found;
}

/** Stores a group and its indexes, with the next `modify_index`. */
export function putGroup(root: Storage, group: Group): Group {
  const before = readGroup(root, group.id);
  if (before) forgetKeys(root, before);
  const written = { ...group, modify_index: group.modify_index + 1 };
  root.put(byId + group.id, written);
  root.put(byName + group.name.toLowerCase(), group.id);
  for (const member of group.member_entity_ids ?? []) root.put(`${byMember}${member}/${group.id}`, true);
  return written;
}

/** Deletes a group. Its parent and member groups are not updated. */
export function dropGroup(root: Storage, group: Group): void {
  forgetKeys(root, group);
  root.delete(byId + group.id);
}

export function addMember(root: Storage, group: Group, entityId: string): void {
  const members = rereadGroup(group).member_entity_ids ?? [];
  putGroup(root, { ...rereadGroup(group), member_entity_ids: [...members, entityId] });
}

export function removeMember(root: Storage, group: Group, entityId: string): void {
  const members = (group.member_entity_ids ?? []).filter(member => member !== entityId);
  putGroup(root, { ...rereadGroup(group), member_entity_ids: members });
}

/** The group as a later write reads it: empty values become `null`. */
export function rereadGroup(group: Group): Group {
  return {
    ...group,
    policies: unlessEmpty(group.policies),
    member_entity_ids: unlessEmpty(group.member_entity_ids),
    parent_group_ids: unlessEmpty(group.parent_group_ids),
    metadata: group.metadata && Object.keys(group.metadata).length > 0 ? group.metadata : null,
  };
}

function forgetKeys(root: Storage, group: Group): void {
  root.delete(byName + group.name.toLowerCase());
  for (const member of group.member_entity_ids ?? []) root.delete(`${byMember}${member}/${group.id}`);
}

function unlessEmpty(list: readonly string[] | null): readonly string[] | null {
  return list && list.length > 0 ? list : null;
}
