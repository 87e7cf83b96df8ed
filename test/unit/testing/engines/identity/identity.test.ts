import { describe, expect, it } from 'vitest';
import { createFakeVault, type FakeVault, type Flavor } from '../../../../../src/testing/index.ts';
import { Asking } from './asking-fake.ts';

const flavors: readonly Flavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

function begin(flavor: Flavor): { readonly fake: FakeVault; readonly asking: Asking } {
  const fake = createFakeVault({ flavor, seed: 7 });
  return { fake, asking: new Asking(fake) };
}

/** Logs a new user in, and returns the token and the entity ID. */
async function someone(asking: Asking): Promise<{ token: string; entity: string }> {
  await asking.addUser('amy');
  const { body } = await asking.logIn('amy');
  const { client_token, entity_id } = body['auth'] as { client_token: string; entity_id: string };
  return { token: client_token, entity: entity_id };
}

async function may(asking: Asking, token: string, path: string): Promise<unknown> {
  const { body } = await asking.ask('POST sys/capabilities-self', { path }, token);
  return (body['data'] as Record<string, unknown>)[path];
}

describe.each(flavors)('identity as %s', flavor => {
  it('creates one entity for a user, however often the user logs in', async () => {
    const { asking } = begin(flavor);
    const { entity } = await someone(asking);
    const again = await asking.logIn('amy');
    expect((again.body['auth'] as { entity_id: string }).entity_id).toBe(entity);
    const { body } = await asking.ask('LIST identity/entity/id');
    expect((body['data'] as { keys: string[] }).keys).toEqual([entity]);
  });

  it('grants an existing token the policies of its entity, its group and the parent group', async () => {
    const { asking } = begin(flavor);
    const { token, entity } = await someone(asking);
    for (const name of ['own', 'group', 'above']) {
      await asking.ask(`POST sys/policies/acl/${name}`, {
        policy: `path "secret/data/${name}" { capabilities = ["read"] }`,
      });
    }
    expect(await may(asking, token, 'secret/data/own')).toEqual(['deny']);
    await asking.ask(`POST identity/entity/id/${entity}`, { policies: ['own'] });
    const group = await asking.member('data', 'id', 'POST identity/group', {
      name: 'g',
      policies: ['group'],
      member_entity_ids: [entity],
    });
    await asking.ask('POST identity/group', { name: 'up', policies: ['above'], member_group_ids: [group] });
    for (const name of ['own', 'group', 'above']) {
      expect(await may(asking, token, `secret/data/${name}`)).toEqual(['read']);
    }
    const { body } = await asking.ask('GET auth/token/lookup-self', undefined, token);
    expect((body['data'] as { identity_policies: unknown }).identity_policies).toEqual([
      'own',
      'group',
      'above',
    ]);
    await asking.ask(`DELETE identity/group/id/${group}`);
    expect(await may(asking, token, 'secret/data/group')).toEqual(['deny']);
    expect(await may(asking, token, 'secret/data/above')).toEqual(['deny']);
  });

  it('fills policy templates from the entity and its groups, even after they changed', async () => {
    const { asking } = begin(flavor);
    const { token, entity } = await someone(asking);
    await asking.ask('POST sys/policies/acl/tpl', {
      policy: [
        'path "secret/data/n/{{identity.entity.name}}" { capabilities = ["read"] }',
        'path "secret/data/g/{{identity.groups.names.ops.id}}" { capabilities = ["read"] }',
        'path "secret/data/t/{{identity.groups.names.ops.metadata.team}}" { capabilities = ["read"] }',
      ].join('\n'),
    });
    await asking.ask(`POST identity/entity/id/${entity}`, { name: 'first', policies: ['tpl'] });
    const group = await asking.member('data', 'id', 'POST identity/group', {
      name: 'ops',
      metadata: { team: 'blue' },
      member_entity_ids: [entity],
    });
    expect(await may(asking, token, 'secret/data/n/first')).toEqual(['read']);
    expect(await may(asking, token, `secret/data/g/${group}`)).toEqual(['read']);
    expect(await may(asking, token, 'secret/data/t/blue')).toEqual(['read']);
    await asking.ask(`POST identity/entity/id/${entity}`, { name: 'second' });
    await asking.ask(`POST identity/group/id/${group}`, { metadata: { team: 'red' } });
    expect(await may(asking, token, 'secret/data/n/first')).toEqual(['deny']);
    expect(await may(asking, token, 'secret/data/n/second')).toEqual(['read']);
    expect(await may(asking, token, 'secret/data/t/blue')).toEqual(['deny']);
    expect(await may(asking, token, 'secret/data/t/red')).toEqual(['read']);
  });

  it('denies tokens and logins of a disabled entity, and accepts them again when it is enabled', async () => {
    const { asking } = begin(flavor);
    const { token, entity } = await someone(asking);
    await asking.ask(`POST identity/entity/id/${entity}`, { disabled: true });
    expect(await asking.ask('GET auth/token/lookup-self', undefined, token)).toEqual({
      status: 403,
      body: { errors: ['permission denied'] },
    });
    expect((await asking.logIn('amy')).status).toBe(403);
    await asking.ask(`POST identity/entity/id/${entity}`, { disabled: false });
    expect((await asking.ask('GET auth/token/lookup-self', undefined, token)).status).toBe(200);
    expect((await asking.logIn('amy')).status).toBe(200);
  });

  it('permanently denies tokens of a deleted entity, and creates a new entity at the next login', async () => {
    const { asking } = begin(flavor);
    const { token, entity } = await someone(asking);
    await asking.ask(`DELETE identity/entity/id/${entity}`);
    expect((await asking.ask('GET auth/token/lookup-self', undefined, token)).status).toBe(403);
    const next = (await asking.logIn('amy')).body['auth'] as { entity_id: string };
    expect(next.entity_id).not.toBe(entity);
    expect((await asking.ask('GET auth/token/lookup-self', undefined, token)).status).toBe(403);
  });

  it('uses the entity that an alias was assigned to by hand', async () => {
    const { asking } = begin(flavor);
    const accessor = await asking.addUser('amy');
    const entity = await asking.member('data', 'id', 'POST identity/entity', { name: 'person' });
    await asking.ask('POST identity/entity-alias', {
      name: 'amy',
      mount_accessor: accessor,
      canonical_id: entity,
    });
    const { body } = await asking.logIn('amy');
    expect((body['auth'] as { entity_id: string }).entity_id).toBe(entity);
  });

  it('moves aliases and existing tokens to the target entity of a merge', async () => {
    const { asking } = begin(flavor);
    const { token, entity } = await someone(asking);
    const to = await asking.member('data', 'id', 'POST identity/entity', { name: 'whole' });
    await asking.ask('POST identity/entity/merge', { to_entity_id: to, from_entity_ids: [entity] });
    expect((await asking.ask(`GET identity/entity/id/${entity}`)).status).toBe(404);
    const again = (await asking.logIn('amy')).body['auth'] as { entity_id: string };
    expect(again.entity_id).toBe(to);
    expect((await asking.ask('GET auth/token/lookup-self', undefined, token)).status).toBe(200);
    await asking.ask(`POST identity/entity/id/${to}`, { disabled: true });
    expect((await asking.ask('GET auth/token/lookup-self', undefined, token)).status).toBe(403);
  });

  it('restores entities, groups and indexes on reset to a mark', async () => {
    const { fake, asking } = begin(flavor);
    const { token, entity } = await someone(asking);
    const mark = fake.mark();
    await asking.ask(`POST identity/entity/id/${entity}`, { name: 'changed', disabled: true });
    await asking.ask('POST identity/group', { name: 'g', member_entity_ids: [entity] });
    fake.reset(mark);
    expect((await asking.ask('GET auth/token/lookup-self', undefined, token)).status).toBe(200);
    expect((await asking.ask('GET identity/entity/name/changed')).status).toBe(404);
    expect((await asking.ask('LIST identity/group/id')).status).toBe(404);
  });

  it.each([
    'GET identity/oidc/config',
    'LIST identity/oidc/role',
    'GET identity/oidc/.well-known/keys',
    'POST identity/mfa/method/duo',
  ])('throws for %s, which it does not support', async what => {
    const { asking } = begin(flavor);
    await expect(asking.ask(what, what.startsWith('POST') ? {} : undefined)).rejects.toThrow(
      'the fake does not support this',
    );
  });
});
