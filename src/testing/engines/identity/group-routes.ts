import type { Core } from '../../endpoint/core.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Group } from '../../records/identity.ts';
import { readEntity } from '../../server/entity-records.ts';
import {
  allGroups,
  childrenOf,
  dropGroup,
  groupByName,
  putGroup,
  readGroup,
  rereadGroup,
} from '../../server/group-records.ts';
import { unnamed } from '../../server/identity-store.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { Json } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { checkMetadata } from './check-metadata.ts';
import { identityPolicies } from './identity-policies.ts';
import { groupView, mountsOfList } from './identity-views.ts';

const groupFields = {
  id: 'string',
  name: 'string',
  type: 'string',
  metadata: 'kv-pairs',
  policies: 'comma-strings',
  member_entity_ids: 'comma-strings',
  member_group_ids: 'comma-strings',
} as const;

type GroupInput = InputOf<typeof groupFields>;

/** A new group. */
export function newGroup({ random, facts }: Core, nowMs: number): Group {
  return {
    id: random.uuid(),
    name: unnamed('group', random, facts),
    type: 'internal',
    policies: null,
    metadata: null,
    member_entity_ids: null,
    parent_group_ids: null,
    modify_index: 0,
    alias: null,
    createdMs: nowMs,
    updatedMs: nowMs,
  };
}

/** Creates a group, or updates the one with this id or name. */
function writeGroup(call: Call<GroupInput, unknown>, id = '', name = ''): LogicalResponse | undefined {
  const { core, input } = call;
  const { root, facts } = core;
  const byId = readGroup(root, id);
  if (id !== '' && byId === undefined) throw errorResponse('invalid group ID');
  const known = byId ?? groupByName(root, name);
  const before = known ? rereadGroup(known) : newGroup(core, core.now());
  const policies = input.policies && identityPolicies(input.policies, facts);
  const type = input.type || before.type;
  if (known && (input.type ?? type) !== known.type) throw errorResponse('group type cannot be changed');
  if (type !== 'internal' && type !== 'external') throw errorResponse(`invalid group type ${goQuote(type)}`);
  const sameName = groupByName(root, name);
  if (sameName && sameName.id !== before.id) throw errorResponse('group name is already in use');
  if (type === 'external') {
    if (input.member_entity_ids)
      throw errorResponse("member entities can't be set manually for external groups");
    if (input.member_group_ids) throw errorResponse("member groups can't be set for external groups");
  }
  if (facts.vault2 && call.request.data['scim_client_id']) throw errorResponse('cannot set scim_client_id');
  checkMetadata('group', input.metadata);
  const members = input.member_entity_ids && distinct(input.member_entity_ids);
  for (const member of members ?? []) {
    if (readEntity(root, member) === undefined)
      throw multiErrorResponse(`invalid entity ID ${goQuote(member)}`);
  }
  const children = input.member_group_ids && distinct(input.member_group_ids);
  if (children) checkChildren(core, before.id, children);
  putGroup(root, {
    ...before,
    name: name === '' ? before.name : name,
    type,
    policies: policies ?? before.policies,
    metadata: input.metadata ?? before.metadata,
    member_entity_ids: members ?? before.member_entity_ids,
    updatedMs: core.now(),
  });
  if (children) setChildren(core, before.id, children);
  return known ? undefined : { data: { id: before.id, name: name === '' ? before.name : name } };
}

function distinct(ids: readonly string[]): readonly string[] {
  return [...new Set(ids.map(id => id.trim()).filter(id => id !== ''))].sort();
}

function checkChildren({ root }: Core, id: string, children: readonly string[]): void {
  const above = new Set<string>();
  const climb = (groupId: string): void => {
    for (const parentId of readGroup(root, groupId)?.parent_group_ids ?? []) {
      if (above.has(parentId)) continue;
      above.add(parentId);
      climb(parentId);
    }
  };
  climb(id);
  for (const child of children) {
    if (child === id) {
      throw multiErrorResponse(`member group ID ${goQuote(child)} is same as the ID of the group`);
    }
    if (readGroup(root, child) === undefined)
      throw multiErrorResponse(`invalid member group ID ${goQuote(child)}`);
    if (above.has(child)) {
      throw errorResponse(`cyclic relationship detected for member group ID ${goQuote(child)}`);
    }
  }
}

/** Memberships are stored with the member. */
function setChildren({ root }: Core, id: string, children: readonly string[]): void {
  for (const child of childrenOf(root, id)) {
    if (children.includes(child.id)) continue;
    const parents = (child.parent_group_ids ?? []).filter(parent => parent !== id);
    putGroup(root, { ...rereadGroup(child), parent_group_ids: parents });
  }
  for (const childId of children) {
    const child = readGroup(root, childId);
    if (child === undefined || child.parent_group_ids?.includes(id)) continue;
    putGroup(root, { ...rereadGroup(child), parent_group_ids: [...(child.parent_group_ids ?? []), id] });
  }
}

function read(core: Core, group: Group | undefined): LogicalResponse | undefined {
  return group && { data: groupView(core, group) };
}

function remove(core: Core, group: Group | undefined): undefined {
  if (group) dropGroup(core.root, group);
}

function listById({ core }: Call): LogicalResponse {
  const mountOfAlias = mountsOfList(core);
  const keys: string[] = [];
  const info: Record<string, Json> = {};
  for (const { id, name, alias, member_entity_ids, parent_group_ids } of allGroups(core.root)) {
    keys.push(id);
    const shown = alias && {
      id: alias.id,
      mount_accessor: alias.mount_accessor,
      ...mountOfAlias(alias.mount_accessor),
      name: alias.name,
    };
    info[id] = {
      ...(shown && { alias: shown }),
      name,
      num_member_entities: member_entity_ids?.length ?? 0,
      num_parent_groups: parent_group_ids?.length ?? 0,
    };
  }
  return { data: { key_info: info, keys } };
}

const routes = endpoints({
  'POST /identity/group': {
    fields: groupFields,
    run(call) {
      const { id, name } = call.input;
      if (id === '') throw errorResponse('empty group ID');
      if (id === undefined && name === '') throw errorResponse('empty group name');
      return writeGroup(call, id, name);
    },
  },
  'LIST /identity/group/id': { fields: {}, run: listById },
  'GET /identity/group/id/{id}': {
    fields: {},
    run: ({ core, params }) => read(core, readGroup(core.root, params.id)),
  },
  'POST /identity/group/id/{id}': {
    fields: groupFields,
    run: call => writeGroup(call, call.params.id, call.input.name),
  },
  'DELETE /identity/group/id/{id}': {
    fields: {},
    run: ({ core, params }) => remove(core, readGroup(core.root, params.id)),
  },
  'LIST /identity/group/name': {
    fields: {},
    run: ({ core }) => ({ data: { keys: allGroups(core.root).map(group => group.name) } }),
  },
  'GET /identity/group/name/{+name}': {
    fields: {},
    run: ({ core, params }) => read(core, groupByName(core.root, params.name)),
  },
  'POST /identity/group/name/{+name}': {
    fields: groupFields,
    // Unlike for an entity, servers ignore an id in the body.
    run: call => writeGroup(call, undefined, call.params.name),
  },
  'DELETE /identity/group/name/{+name}': {
    fields: {},
    run: ({ core, params }) => remove(core, groupByName(core.root, params.name)),
  },
});

export const groupRoutes: RouteTable = routes;
