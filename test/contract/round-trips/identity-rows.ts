import { identity } from '../../../src/engines/index.ts';
import type { ReadySubject } from '../shared.ts';
import { type RoundTrip, roundTrip } from './round-trip.ts';

const volatile = ['last_update_time', 'modify_index'];
const own = ['id', 'name', 'creation_time'];
const metadata = { team: 'web' };

/** Creates an entity and an external group with an alias each. All four have this name. */
async function create({ root }: ReadySubject, name: string) {
  await root.sys.auth.enable(name, { type: 'userpass' });
  const mount_accessor = (await root.sys.auth.list())[`${name}/`]?.accessor ?? '';
  const { entities, groups, entityAliases, groupAliases } = identity(root);
  const entity = await entities.write(name, { policies: ['staff'], disabled: true });
  const group = await groups.write(name, { policies: ['staff'], type: 'external' });
  const alias = { name, mount_accessor };
  const ids = {
    entityAliases: await entityAliases.write({
      ...alias,
      canonical_id: entity.id,
      custom_metadata: { floor: '2' },
    }),
    groupAliases: await groupAliases.write({ ...alias, canonical_id: group.id }),
  };
  return { entities, groups, entityAliases, groupAliases, ids };
}

/** The round trips of entities, groups and their aliases. */
export const identityRows: readonly RoundTrip[] = [
  roundTrip({
    method: 'IdentityRecords.write',
    what: 'an entity',
    create,
    read: ({ entities }, name) => entities.read(name),
    write: ({ entities }, name, read) => entities.write(name, { ...read, policies: ['payments'] }),
    changed: { policies: ['payments'] },
    volatile,
    copy: { except: [...own, 'aliases'] },
  }),
  roundTrip({
    method: 'IdentityRecords.write',
    what: 'an external group',
    create,
    async read({ groups }, name) {
      const group = await groups.read(name);
      // Servers also update the time of the alias with every write of its group.
      return { ...group, alias: { ...group.alias, last_update_time: '' } };
    },
    write: ({ groups }, name, read) => groups.write(name, { ...read, metadata }),
    changed: { metadata },
    volatile,
    copy: { except: [...own, 'alias'] },
  }),
  roundTrip({
    method: 'IdentityRecords.write',
    what: 'a group with members',
    async create({ root }, name) {
      const { entities, groups } = identity(root);
      const member_entity_ids = [(await entities.write(name)).id];
      const member_group_ids = [(await groups.write(`${name}-member`)).id];
      await groups.write(name, { metadata, member_entity_ids, member_group_ids });
      return groups;
    },
    read: (groups, name) => groups.read(name),
    write: (groups, name, read) => groups.write(name, { ...read, policies: ['payments'] }),
    changed: { policies: ['payments'] },
    volatile,
    copy: { except: own },
  }),
  roundTrip({
    method: 'IdentityAliases.write',
    what: 'the alias of an entity',
    create,
    read: async ({ entities, entityAliases }, name) =>
      await entityAliases.read((await entities.read(name)).aliases[0]?.id ?? 'none'),
    async write({ entities, entityAliases }, name, read) {
      const { id: canonical_id } = await entities.write(name);
      await entityAliases.write({ ...read, name, canonical_id, custom_metadata: metadata });
    },
    changed: { custom_metadata: metadata },
    volatile,
    copy: { except: [...own, 'canonical_id'] },
  }),
  ...(['entityAliases', 'groupAliases'] as const).map(kind =>
    roundTrip({
      method: 'IdentityAliases.update',
      what: `one of ${kind}`,
      create,
      read: api => api[kind].read(api.ids[kind]),
      write: (api, _, read) => api[kind].update(read.id, { ...read, name: 'renamed' }),
      changed: { name: 'renamed' },
      volatile,
      copy: false,
    }),
  ),
];
