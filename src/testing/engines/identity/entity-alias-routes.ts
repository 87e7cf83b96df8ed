import { isSame } from '../../../core/json.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Entity, EntityAlias } from '../../records/identity.ts';
import {
  allAliasIds,
  entityByAlias,
  entityByAliasId,
  putEntity,
  readEntity,
  reread,
  rereadAlias,
} from '../../server/entity-records.ts';
import { momentMs, newEntity } from '../../server/identity-store.ts';
import type { Facts } from '../../wire/flavor.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { Json } from '../../wire/json.ts';
import { type ErrorResponse, errorResponse } from '../../wire/server-error.ts';
import { checkAliasMetadata } from './check-metadata.ts';
import { loneAliasView, mountsOfList } from './identity-views.ts';

const aliasFields = {
  id: 'string',
  name: 'string',
  mount_accessor: 'string',
  canonical_id: 'string',
  /** The old name of `canonical_id`. */
  entity_id: 'string',
  custom_metadata: 'kv-pairs',
} as const;

/** Vault 2 has two more fields. The fake accepts them only empty, as its reads return them. */
const fields = { ...aliasFields, external_id: 'string', issuer: 'string' } as const;
const fieldsOnly = { external_id: ['vault-2.0'], issuer: ['vault-2.0'] } as const;

type AliasInput = InputOf<typeof aliasFields>;
type AliasCall = Call<AliasInput, unknown>;

const already = {
  onMount: "cannot be updated as the entity already has an alias for the given 'mount_accessor' ",
  onEntity: 'cannot be updated as the given entity already has an alias for this mount ',
};

function conflict({ vault2 }: Facts, text: string): ErrorResponse {
  return errorResponse(`${vault2 ? 'alias' : 'Alias'} ${text}`);
}

function writeAlias(call: AliasCall, id = ''): LogicalResponse | undefined {
  const { core, input } = call;
  const { name = '', mount_accessor: accessor = '' } = input;
  checkAliasMetadata(input.custom_metadata);
  if (id !== '') {
    const owner = entityByAliasId(core.root, id);
    const alias = owner?.aliases.find(each => each.id === id);
    if (owner === undefined || alias === undefined) throw errorResponse('invalid alias ID provided');
    return updateAlias(call, owner, alias, input.custom_metadata ?? rereadAlias(alias).custom_metadata);
  }
  if (name === '' || accessor === '')
    throw errorResponse("'id' or 'mount_accessor' and 'name' must be provided");
  checkAccessor(call, accessor);
  const owner = entityByAlias(core.root, accessor, name);
  const known = owner?.aliases.find(each => isNamed(each, accessor, name));
  if (owner && known) return updateAlias(call, owner, known, input.custom_metadata ?? {});
  return createAlias(call, name, accessor);
}

function createAlias({ core, input }: AliasCall, name: string, accessor: string): LogicalResponse {
  const { root, random, facts } = core;
  const canonicalId = canonicalOf(input);
  const known = readEntity(root, canonicalId);
  if (canonicalId !== '' && known === undefined) throw errorResponse('invalid canonical ID');
  if (known?.aliases.some(alias => alias.mount_accessor === accessor)) {
    throw conflict(facts, 'already exists for requested entity and mount accessor');
  }
  const entity = known ? reread(known) : newEntity(random, facts, core.now());
  const alias: EntityAlias = {
    id: random.uuid(),
    name,
    mount_accessor: accessor,
    metadata: null,
    custom_metadata: input.custom_metadata ?? {},
    merged_from_canonical_ids: null,
    createdMs: core.now() + momentMs,
    updatedMs: core.now() + momentMs,
  };
  putEntity(root, { ...entity, aliases: [...entity.aliases, alias] });
  return { data: { canonical_id: entity.id, id: alias.id } };
}

function updateAlias(
  call: AliasCall,
  owner: Entity,
  alias: EntityAlias,
  customMetadata: EntityAlias['custom_metadata'],
): LogicalResponse | undefined {
  const { core, input } = call;
  const { root } = core;
  const name = input.name || alias.name;
  const accessor = input.mount_accessor || alias.mount_accessor;
  const canonicalId = canonicalOf(input) || owner.id;
  const renamed = name !== alias.name || accessor !== alias.mount_accessor;
  const moved = canonicalId !== owner.id;
  if (!renamed && !moved && isSame(customMetadata ?? {}, alias.custom_metadata ?? {})) return undefined;
  checkAccessor(call, accessor);
  if (renamed && !isNamed(alias, accessor, name)) {
    const others = owner.aliases.filter(each => each.id !== alias.id);
    if (others.some(each => each.mount_accessor === accessor)) throw conflict(core.facts, already.onMount);
    if (entityByAlias(root, accessor, name)) {
      throw errorResponse('alias with combination of mount accessor and name already exists');
    }
  }
  const target = readEntity(root, canonicalId);
  if (target === undefined) throw errorResponse("given 'canonical_id' is not associated with an entity");
  if (moved && target.aliases.some(each => each.mount_accessor === accessor))
    throw conflict(core.facts, already.onEntity);
  const changed = {
    ...alias,
    name,
    mount_accessor: accessor,
    custom_metadata: customMetadata,
    updatedMs: core.now(),
  };
  const left = reread(owner);
  if (moved) {
    putEntity(root, { ...left, aliases: left.aliases.filter(each => each.id !== alias.id) });
    const there = reread(target);
    putEntity(root, { ...there, aliases: [...there.aliases, rereadAlias(changed)] });
  } else {
    putEntity(root, { ...left, aliases: left.aliases.map(each => (each.id === alias.id ? changed : each)) });
  }
  return { data: { canonical_id: canonicalId, id: alias.id } };
}

function canonicalOf({ canonical_id, entity_id }: AliasInput): string {
  return canonical_id || entity_id || '';
}

function checkAccessor({ core }: AliasCall, accessor: string): void {
  if (core.mounts.byAccessor(accessor) === undefined) {
    throw errorResponse(`invalid mount accessor ${goQuote(accessor)}`);
  }
}

function isNamed(alias: EntityAlias, accessor: string, name: string): boolean {
  return alias.mount_accessor === accessor && alias.name.toLowerCase() === name.toLowerCase();
}

function readAlias({ core, params }: Call<unknown, { readonly id: string }>): LogicalResponse | undefined {
  const owner = entityByAliasId(core.root, params.id);
  const alias = owner?.aliases.find(({ id }) => id === params.id);
  return owner && alias && { data: loneAliasView(core, alias, owner) };
}

function removeAlias({ core, params }: Call<unknown, { readonly id: string }>): undefined {
  const owner = entityByAliasId(core.root, params.id);
  if (owner === undefined) return;
  const left = reread(owner);
  putEntity(core.root, { ...left, aliases: left.aliases.filter(({ id }) => id !== params.id) });
}

function listAliases({ core }: Call): LogicalResponse {
  const mountOfAlias = mountsOfList(core);
  const info: Record<string, Json> = {};
  const keys: string[] = [];
  for (const id of allAliasIds(core.root)) {
    const entity = entityByAliasId(core.root, id);
    const alias = entity?.aliases.find(each => each.id === id);
    if (entity === undefined || alias === undefined) continue;
    keys.push(alias.id);
    info[alias.id] = {
      canonical_id: entity.id,
      custom_metadata: alias.custom_metadata,
      local: false,
      metadata: alias.metadata,
      mount_accessor: alias.mount_accessor,
      ...mountOfAlias(alias.mount_accessor),
      name: alias.name,
    };
  }
  return { data: { key_info: info, keys } };
}

const routes = endpoints({
  'POST /identity/entity-alias': { fields, fieldsOnly, run: call => writeAlias(call, call.input.id) },
  'LIST /identity/entity-alias/id': { fields: {}, run: listAliases },
  'GET /identity/entity-alias/id/{id}': { fields: {}, run: readAlias },
  'POST /identity/entity-alias/id/{id}': {
    fields,
    fieldsOnly,
    run: call => writeAlias(call, call.params.id),
  },
  'DELETE /identity/entity-alias/id/{id}': { fields: {}, run: removeAlias },

  // `alias` is the old name of this path.
  'POST /identity/alias': { fields: aliasFields, run: call => writeAlias(call, call.input.id) },
  'LIST /identity/alias/id': { fields: {}, run: listAliases },
  'GET /identity/alias/id/{id}': { fields: {}, run: readAlias },
  'POST /identity/alias/id/{id}': { fields: aliasFields, run: call => writeAlias(call, call.params.id) },
  'DELETE /identity/alias/id/{id}': { fields: {}, run: removeAlias },

  // `persona` is an even older name, which only supports reads.
  'LIST /identity/persona/id': { fields: {}, run: listAliases },
  'GET /identity/persona/id/{id}': { fields: {}, run: readAlias },
  'DELETE /identity/persona/id/{id}': { fields: {}, run: removeAlias },
});

export const entityAliasRoutes: RouteTable = routes;
