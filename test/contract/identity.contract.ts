import { expect, it } from 'vitest';
import { identity } from '../../src/engines/identity/index.ts';
import { refusal } from './refusal.ts';
import { sharedNode, unique } from './shared.ts';

async function setUp() {
  const { root, vault } = await sharedNode();
  const mount = unique('people');
  await root.sys.auth.enable(mount, { type: 'userpass' });
  const alias = { name: 'ada', mount_accessor: (await root.sys.auth.list())[`${mount}/`]?.accessor ?? '' };
  const password = 'canary-of-ada';
  await root.write(`auth/${mount}/users/ada`, { password });
  const login = async () => (await vault.write(`auth/${mount}/login/ada`, { password })).auth;
  return { root, ...identity(root), alias, login };
}

it.each(['entities', 'groups'] as const)(
  '%s are written, changed, renamed and deleted by name or id',
  async kind => {
    const records = identity((await sharedNode()).root)[kind];
    const name = unique('Team/Zoë & co');
    const made = await records.write(name, { policies: ['a'] });
    expect(await records.write(made, { metadata: { floor: '2' } })).toMatchObject({ name, policies: ['a'] });
    expect(await records.write(name)).toMatchObject({ id: made.id, metadata: { floor: '2' } });
    expect(await records.list()).toContain(name);
    await records.rename(made, `${name}2`);
    expect((await records.read(`${name}2`)).id).toBe(made.id);
    await records.delete(`${name}2`);
    await refusal('NOT_FOUND', records.read(made));
    await records.delete(made);
  },
);

it('an alias from an earlier login is moved to an entity, whose groups then grant their policies', async () => {
  const { entities, groups, entityAliases, alias, login } = await setUp();
  expect(await entities.lookup(alias)).toBeUndefined();
  await login();
  const ada = await entities.write(unique('ada'));
  const team = await groups.write(unique('team'), { policies: ['team'], member_entity_ids: [ada.id] });
  const all = await groups.write(unique('all'), { member_group_ids: [team.id] });
  await groups.write(all, { policies: ['all'] });
  const id = await entityAliases.write({ ...alias, canonical_id: ada.id });
  expect(await entityAliases.write({ ...alias, canonical_id: ada.id })).toBe(id);
  expect(await login()).toMatchObject({ entity_id: ada.id, policies: ['all', 'default', 'team'] });
  expect(await entityAliases.list()).toContain(id);
  await entityAliases.delete(id);
  await refusal('NOT_FOUND', entityAliases.read(id));
});

it('an external group is found by its alias', async () => {
  const { groups, groupAliases, alias } = await setUp();
  const group = await groups.write(unique('outside'), { type: 'external' });
  const request = { ...alias, canonical_id: group.id };
  const id = await groupAliases.write(request);
  expect(await groupAliases.write(request)).toBe(id);
  expect(await groups.write(group, { policies: ['a'] })).toMatchObject({ type: 'external', alias: { id } });
  expect((await groups.lookup(alias))?.id).toBe(group.id);
  const other = await groups.write(unique('outside'), { type: 'external' });
  expect(await groupAliases.write({ ...alias, canonical_id: other.id })).toBe(id);
  expect((await groups.lookup(alias))?.id).toBe(other.id);
  await groupAliases.update(id, { ...alias, canonical_id: other.id, name: 'ops' });
  expect((await groupAliases.read(id)).name).toBe('ops');
  await groupAliases.delete(id);
  expect(await groupAliases.list()).not.toContain(id);
});

it('merged entities hand over their aliases', async () => {
  const { root, entities, entityAliases, alias } = await setUp();
  const [old, kept] = [await entities.write(unique('old')), await entities.write(unique('kept'))];
  await entityAliases.write({ ...alias, canonical_id: old.id });
  await identity(root).mergeEntities({ from_entity_ids: [old.id], to_entity_id: kept.id });
  expect(await entities.lookup(alias)).toMatchObject({ id: kept.id, merged_entity_ids: [old.id] });
});
