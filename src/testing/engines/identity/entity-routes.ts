import type { Core } from '../../endpoint/core.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { unusedInput } from '../../endpoint/unused-fields.ts';
import type { Entity } from '../../records/identity.ts';
import {
  allEntities,
  dropEntity,
  entityByName,
  putEntity,
  readEntity,
  reread,
} from '../../server/entity-records.ts';
import { directGroups, removeMember } from '../../server/group-records.ts';
import { newEntity } from '../../server/identity-store.ts';
import type { Json } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { checkMetadata } from './check-metadata.ts';
import { identityPolicies } from './identity-policies.ts';
import { entityView, mountsOfList } from './identity-views.ts';
import { mergeEntities, mergeFields } from './merge-entities.ts';

const entityFields = {
  id: 'string',
  name: 'string',
  metadata: 'kv-pairs',
  policies: 'comma-strings',
  disabled: 'bool',
} as const;

type EntityInput = InputOf<typeof entityFields>;

/** Creates an entity, or updates the one with this id or name. */
function writeEntity(call: Call<EntityInput, unknown>, id = '', name = ''): LogicalResponse | undefined {
  const { core, input } = call;
  const { root, facts, random } = core;
  if (facts.vault2) unusedInput(call, { external_id: 'string' });
  const byId = readEntity(root, id);
  if (id !== '' && byId === undefined)
    throw errorResponse(`entity not found from id${facts.vault2 ? `: ${id}` : ''}`);
  const known = byId ?? entityByName(root, name);
  const sameName = entityByName(root, name);
  if (known && sameName && sameName.id !== known.id)
    throw errorResponse(`entity name ${facts.vault2 ? `'${name}' ` : ''}is already in use`);
  const policies = input.policies && identityPolicies(input.policies, facts);
  if (facts.vault2 && call.request.data['scim_client_id'])
    throw errorResponse('cannot set scim_client_id', 403);
  checkMetadata('entity', input.metadata);
  const before = known ? reread(known) : newEntity(random, facts, core.now());
  putEntity(root, {
    ...before,
    name: name === '' ? before.name : name,
    metadata: call.request.data['metadata'] === null ? null : (input.metadata ?? before.metadata),
    policies: policies ?? before.policies,
    disabled: input.disabled ?? before.disabled,
    updatedMs: core.now(),
  });
  if (known) return facts.vault2 ? { data: null } : undefined;
  return { data: { aliases: null, id: before.id, name: name === '' ? before.name : name } };
}

function read(core: Core, entity: Entity | undefined): LogicalResponse | undefined {
  return entity && { data: entityView(core, entity) };
}

function remove(core: Core, entity: Entity | undefined): undefined {
  if (entity === undefined) return;
  for (const group of directGroups(core.root, entity.id)) removeMember(core.root, group, entity.id);
  dropEntity(core.root, entity);
}

function listById({ core }: Call): LogicalResponse {
  const mountOfAlias = mountsOfList(core);
  const keys: string[] = [];
  const info: Record<string, Json> = {};
  for (const { id, name, aliases } of allEntities(core.root)) {
    keys.push(id);
    const shown = aliases.map(alias => ({
      id: alias.id,
      mount_accessor: alias.mount_accessor,
      ...mountOfAlias(alias.mount_accessor),
      name: alias.name,
    }));
    info[id] = { ...(shown.length > 0 && { aliases: shown }), name };
  }
  return { data: { key_info: info, keys } };
}

const personaFields = {
  id: 'string',
  entity_id: 'string',
  name: 'string',
  mount_accessor: 'string',
  metadata: 'kv-pairs',
} as const;

const routes = endpoints({
  // `persona` once meant an alias, but a write to this path creates an entity.
  'POST /identity/persona': {
    fields: personaFields,
    run: call => writeEntity(call, call.input.id, call.input.name),
  },
  'POST /identity/persona/id/{id}': {
    fields: personaFields,
    run: call => writeEntity(call, call.params.id, call.input.name),
  },

  'POST /identity/entity': {
    fields: entityFields,
    run: call => writeEntity(call, call.input.id, call.input.name),
  },
  'LIST /identity/entity/id': { fields: {}, run: listById },
  'GET /identity/entity/id/{id}': {
    fields: {},
    run: ({ core, params }) => read(core, readEntity(core.root, params.id)),
  },
  'POST /identity/entity/id/{id}': {
    fields: entityFields,
    run: call => writeEntity(call, call.params.id, call.input.name),
  },
  'DELETE /identity/entity/id/{id}': {
    fields: {},
    run: ({ core, params }) => remove(core, readEntity(core.root, params.id)),
  },
  'LIST /identity/entity/name': {
    fields: {},
    run: ({ core }) => ({ data: { keys: allEntities(core.root).map(entity => entity.name) } }),
  },
  'GET /identity/entity/name/{+name}': {
    fields: {},
    run: ({ core, params }) => read(core, entityByName(core.root, params.name)),
  },
  'POST /identity/entity/name/{+name}': {
    fields: entityFields,
    run: call => writeEntity(call, call.input.id, call.params.name),
  },
  'DELETE /identity/entity/name/{+name}': {
    fields: {},
    run: ({ core, params }) => remove(core, entityByName(core.root, params.name)),
  },
  'POST /identity/entity/batch-delete': {
    fields: { entity_ids: 'comma-strings' },
    run({ core, input }) {
      const ids = input.entity_ids ?? [];
      if (ids.length === 0) throw errorResponse('missing entity ids to delete');
      for (const id of ids) remove(core, readEntity(core.root, id));
      return undefined;
    },
  },
  'POST /identity/entity/merge': { fields: mergeFields, run: mergeEntities },
});

export const entityRoutes: RouteTable = routes;
