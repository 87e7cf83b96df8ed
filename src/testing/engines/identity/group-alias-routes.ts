import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Group, GroupAlias } from '../../records/identity.ts';
import {
  allGroups,
  groupByAlias,
  groupByAliasId,
  putGroup,
  readGroup,
  rereadGroup,
} from '../../server/group-records.ts';
import { momentMs } from '../../server/identity-store.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { Json } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { newGroup } from './group-routes.ts';
import { loneGroupAliasView, mountsOfList } from './identity-views.ts';

const aliasFields = {
  id: 'string',
  name: 'string',
  mount_accessor: 'string',
  canonical_id: 'string',
} as const;

function writeAlias(call: Call<InputOf<typeof aliasFields>, unknown>, id = ''): LogicalResponse | undefined {
  const { core, input } = call;
  const { root } = core;
  const { name = '', mount_accessor: accessor = '', canonical_id: canonicalId = '' } = input;
  const owner = groupByAliasId(root, id);
  if (id !== '' && owner === undefined) throw errorResponse('invalid group alias ID');
  if (name === '') throw errorResponse('missing alias name');
  if (accessor === '') throw errorResponse('missing mount_accessor');
  if (core.mounts.byAccessor(accessor) === undefined) {
    throw errorResponse(`invalid mount accessor ${goQuote(accessor)}`);
  }
  const named = readGroup(root, canonicalId);
  if (canonicalId !== '' && named === undefined)
    throw errorResponse("invalid group ID given in 'canonical_id'");
  const group = named ?? owner ?? newExternalGroup(call);
  if (group.type === 'internal') throw errorResponse("alias can't be set on an internal group");
  const taken = groupByAlias(root, accessor, name);
  if (taken && taken.alias?.id !== id) {
    throw errorResponse('combination of mount and group alias name is already in use');
  }
  const before = owner?.alias;
  const isSame =
    before?.name === name && before.mount_accessor === accessor && (canonicalId || owner?.id) === owner?.id;
  if (isSame) return undefined;
  if (owner && owner.id !== group.id) putGroup(root, { ...rereadGroup(owner), alias: null });
  const alias: GroupAlias = {
    id: before?.id ?? core.random.uuid(),
    name,
    mount_accessor: accessor,
    createdMs: before?.createdMs ?? core.now(),
    updatedMs: core.now() + 2 * momentMs,
  };
  putGroup(root, { ...rereadGroup(group), alias, updatedMs: core.now() + momentMs });
  return { data: { canonical_id: group.id, id: alias.id } };
}

/** Creates the group of an alias if the request names none. */
function newExternalGroup({ core }: Pick<Call, 'core'>): Group {
  return { ...newGroup(core, core.now() + momentMs), type: 'external' };
}

function listAliases({ core }: Call): LogicalResponse {
  const mountOfAlias = mountsOfList(core);
  const all = allGroups(core.root).flatMap(group => (group.alias ? [{ group, alias: group.alias }] : []));
  const info: Record<string, Json> = {};
  const keys: string[] = [];
  for (const { group, alias } of all.sort((a, b) => (a.alias.id < b.alias.id ? -1 : 1))) {
    keys.push(alias.id);
    info[alias.id] = {
      canonical_id: group.id,
      custom_metadata: null,
      local: false,
      metadata: null,
      mount_accessor: alias.mount_accessor,
      ...mountOfAlias(alias.mount_accessor),
      name: alias.name,
    };
  }
  return { data: { key_info: info, keys } };
}

const routes = endpoints({
  'POST /identity/group-alias': {
    fields: aliasFields,
    run(call) {
      if (call.input.id === '') throw errorResponse('empty group alias ID');
      return writeAlias(call, call.input.id);
    },
  },
  'LIST /identity/group-alias/id': { fields: {}, run: listAliases },
  'GET /identity/group-alias/id/{id}': {
    fields: {},
    run({ core, params }) {
      const group = groupByAliasId(core.root, params.id);
      return group?.alias ? { data: loneGroupAliasView(core, group.alias, group) } : undefined;
    },
  },
  'POST /identity/group-alias/id/{id}': {
    fields: aliasFields,
    run: call => writeAlias(call, call.params.id),
  },
  'DELETE /identity/group-alias/id/{id}': {
    fields: {},
    run({ core, params }) {
      const group = groupByAliasId(core.root, params.id);
      if (group) putGroup(core.root, { ...rereadGroup(group), alias: null });
      return undefined;
    },
  },
});

export const groupAliasRoutes: RouteTable = routes;
