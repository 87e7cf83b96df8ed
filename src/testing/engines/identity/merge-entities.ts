import type { Call } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Entity, EntityAlias } from '../../records/identity.ts';
import { dropEntity, hideAlias, putEntity, readEntity, reread } from '../../server/entity-records.ts';
import { addMember, directGroups, readGroup, removeMember } from '../../server/group-records.ts';
import { errorResponse, multiError } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';

export const mergeFields = {
  from_entity_ids: 'comma-strings',
  to_entity_id: 'string',
  force: 'bool',
  conflicting_alias_ids_to_keep: 'comma-strings',
} as const;

interface Clash {
  readonly from: Entity;
  readonly fromAlias: EntityAlias;
  readonly toAlias: EntityAlias;
}

/** Merges entities: aliases and memberships move, policies and metadata do not. */
export function mergeEntities(call: Call<InputOf<typeof mergeFields>>): LogicalResponse | undefined {
  const { core, input } = call;
  const { root } = core;
  const toId = input.to_entity_id ?? '';
  const fromIds = input.from_entity_ids ?? [];
  if (toId === '') throw errorResponse('missing entity id to merge to');
  if (fromIds.length === 0) throw errorResponse('missing entity ids to merge from');
  const to = readEntity(root, toId);
  if (to === undefined) throw errorResponse('entity id to merge to is invalid');
  if (fromIds.includes(toId)) throw errorResponse('to_entity_id should not be present in from_entity_ids');
  const from = fromIds.map(id => {
    const entity = readEntity(root, id);
    if (entity === undefined) throw errorResponse('entity id to merge from is invalid');
    return entity;
  });
  const kept = input.conflicting_alias_ids_to_keep ?? [];
  const clashes = clashesOf(to, from);
  if (clashes.length > 0 && kept.length === 0) return aliasConflictResponse(call, to, clashes);
  const onlyKeepsNew = clashes.every(({ fromAlias }) => kept.includes(fromAlias.id));
  if (kept.length > 0 && (!onlyKeepsNew || from.length > 1)) {
    throw new UnsupportedByFake('identity/entity/merge that keeps the aliases of to_entity_id');
  }
  // OpenBao still shows both conflicting aliases, but a lookup no longer finds the old one.
  const dropped = core.facts.openbao ? [] : clashes.map(({ toAlias }) => toAlias.id);
  let merged: Entity = { ...reread(to), aliases: to.aliases.filter(({ id }) => !dropped.includes(id)) };
  for (const entity of from) {
    merged = joined(merged, entity);
    for (const { id } of directGroups(root, entity.id)) {
      const group = readGroup(root, id);
      if (group) removeMember(root, group, entity.id);
      const left = readGroup(root, id);
      // The servers do not check for an existing membership, and list it twice.
      if (left) addMember(root, left, to.id);
    }
    dropEntity(root, entity);
  }
  putEntity(root, reread(merged));
  for (const { toAlias } of core.facts.openbao ? clashes : []) hideAlias(root, toAlias);
  return undefined;
}

function joined(to: Entity, from: Entity): Entity {
  const moved = from.aliases.map(alias => ({
    ...alias,
    merged_from_canonical_ids: [...(alias.merged_from_canonical_ids ?? []), from.id],
  }));
  return {
    ...to,
    aliases: [...to.aliases, ...moved],
    merged_entity_ids: [...(to.merged_entity_ids ?? []), from.id],
  };
}

function clashesOf(to: Entity, from: readonly Entity[]): readonly Clash[] {
  return from.flatMap(entity =>
    entity.aliases.flatMap(fromAlias => {
      const toAlias = to.aliases.find(alias => alias.mount_accessor === fromAlias.mount_accessor);
      return toAlias ? [{ from: entity, fromAlias, toAlias }] : [];
    }),
  );
}

/** The error response, which also lists the conflicting aliases. */
function aliasConflictResponse({ core }: Call, to: Entity, clashes: readonly Clash[]): LogicalResponse {
  if (clashes.length > 1) throw new UnsupportedByFake('identity/entity/merge with more than one clash');
  const shown = (entity: Entity, alias: EntityAlias): object => {
    const mount = core.mounts.byAccessor(alias.mount_accessor);
    return {
      alias: alias.name,
      entity: entity.name,
      entity_id: entity.id,
      mount: mount?.type ?? '',
      mount_path: mount?.path ?? '',
    };
  };
  const text = multiError(
    'toEntity and at least one fromEntity have aliases with the same mount accessor, repeat the merge request specifying exactly one fromEntity, clashes: ',
    ...clashes.map(
      ({ from, fromAlias, toAlias }) =>
        `mountAccessor: ${toAlias.mount_accessor}, toEntity ID: ${to.id}, fromEntity ID: ${from.id}, conflicting toEntity alias ID: ${toAlias.id}, conflicting fromEntity alias ID: ${fromAlias.id}`,
    ),
  );
  const data = clashes.flatMap(({ from, fromAlias, toAlias }) => [
    shown(to, toAlias),
    shown(from, fromAlias),
  ]);
  const body = new TextEncoder().encode(`${JSON.stringify({ errors: [text], data })}\n`);
  return { status: 400, raw: { contentType: 'application/json', body } };
}
