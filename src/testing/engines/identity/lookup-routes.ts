import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import { entityByAlias, entityByAliasId, entityByName, readEntity } from '../../server/entity-records.ts';
import { groupByAlias, groupByAliasId, groupByName, readGroup } from '../../server/group-records.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { entityView, groupView } from './identity-views.ts';

const lookupFields = {
  id: 'string',
  name: 'string',
  alias_id: 'string',
  alias_name: 'string',
  alias_mount_accessor: 'string',
} as const;

/** Finds an entity or group in one of four ways: by id, by name, by alias id, or by the alias's mount and name. */
interface LookupCriteria {
  readonly id: string;
  readonly name: string;
  readonly aliasId: string;
  readonly aliasName: string;
  readonly accessor: string;
}

function criteriaOf(input: InputOf<typeof lookupFields>): LookupCriteria {
  const { id = '', name = '', alias_id: aliasId = '' } = input;
  const { alias_name: aliasName = '', alias_mount_accessor: accessor = '' } = input;
  const ways = [id, name, aliasId, aliasName + accessor].filter(text => text !== '').length;
  if (ways === 0) throw errorResponse('query parameter not supplied');
  if (ways > 1)
    throw errorResponse('query parameter conflict; please supply distinct set of query parameters');
  if ((aliasName === '') !== (accessor === '')) {
    throw errorResponse("both 'alias_name' and 'alias_mount_accessor' needs to be set");
  }
  return { id, name, aliasId, aliasName, accessor };
}

const routes = endpoints({
  'POST /identity/lookup/entity': {
    fields: lookupFields,
    run({ core, input }) {
      const { id, name, aliasId, aliasName, accessor } = criteriaOf(input);
      const entity =
        readEntity(core.root, id) ??
        entityByName(core.root, name) ??
        entityByAliasId(core.root, aliasId) ??
        entityByAlias(core.root, accessor, aliasName);
      return entity && { data: entityView(core, entity) };
    },
  },
  'POST /identity/lookup/group': {
    fields: lookupFields,
    run({ core, input }) {
      const { id, name, aliasId, aliasName, accessor } = criteriaOf(input);
      const group =
        readGroup(core.root, id) ??
        groupByName(core.root, name) ??
        groupByAliasId(core.root, aliasId) ??
        groupByAlias(core.root, accessor, aliasName);
      return group && { data: groupView(core, group) };
    },
  },
});

export const lookupRoutes: RouteTable = routes;
