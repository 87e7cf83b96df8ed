import { describe, expect, it } from 'vitest';
import type { FakeFlavor, FakeVault } from '../../../../../src/testing/index.ts';
import { createFakeVault } from '../../../../support/fakes.ts';
import { FakeApi } from './fake-api.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

function begin(flavor: FakeFlavor): { readonly fake: FakeVault; readonly api: FakeApi } {
  const fake = createFakeVault({ flavor, seed: 7 });
  return { fake, api: new FakeApi(fake) };
}

/** Logs a new user in, and returns the token and the entity ID. */
async function loggedInUser(api: FakeApi): Promise<{ token: string; entity: string }> {
  await api.addUser('amy');
  const { body } = await api.logIn('amy');
  const { client_token, entity_id } = body['auth'] as { client_token: string; entity_id: string };
  return { token: client_token, entity: entity_id };
}

async function capabilitiesOf(api: FakeApi, token: string, path: string): Promise<unknown> {
  const { body } = await api.send('POST sys/capabilities-self', { path }, token);
  return (body['data'] as Record<string, unknown>)[path];
}

describe.each(flavors)('the identity engine of a fake %s', flavor => {
  it('creates one entity for a user, however often the user logs in', async () => {
    const { api } = begin(flavor);
    const { entity } = await loggedInUser(api);
    const again = await api.logIn('amy');
    expect((again.body['auth'] as { entity_id: string }).entity_id).toBe(entity);
    const { body } = await api.send('LIST identity/entity/id');
    expect((body['data'] as { keys: string[] }).keys).toEqual([entity]);
  });

  it('grants an existing token the policies of its entity, its group and the parent group', async () => {
    const { api } = begin(flavor);
    const { token, entity } = await loggedInUser(api);
    for (const name of ['own', 'group', 'above']) {
      await api.send(`POST sys/policies/acl/${name}`, {
        policy: `path "secret/data/${name}" { capabilities = ["read"] }`,
      });
    }
    expect(await capabilitiesOf(api, token, 'secret/data/own')).toEqual(['deny']);
    await api.send(`POST identity/entity/id/${entity}`, { policies: ['own'] });
    const group = await api.member('data', 'id', 'POST identity/group', {
      name: 'g',
      policies: ['group'],
      member_entity_ids: [entity],
    });
    await api.send('POST identity/group', { name: 'up', policies: ['above'], member_group_ids: [group] });
    for (const name of ['own', 'group', 'above']) {
      expect(await capabilitiesOf(api, token, `secret/data/${name}`)).toEqual(['read']);
    }
    const { body } = await api.send('GET auth/token/lookup-self', undefined, token);
    expect((body['data'] as { identity_policies: unknown }).identity_policies).toEqual([
      'own',
      'group',
      'above',
    ]);
    await api.send(`DELETE identity/group/id/${group}`);
    expect(await capabilitiesOf(api, token, 'secret/data/group')).toEqual(['deny']);
    expect(await capabilitiesOf(api, token, 'secret/data/above')).toEqual(['deny']);
  });

  it('fills policy templates from the entity and its groups, even after they changed', async () => {
    const { api } = begin(flavor);
    const { token, entity } = await loggedInUser(api);
    await api.send('POST sys/policies/acl/tpl', {
      policy: [
        'path "secret/data/n/{{identity.entity.name}}" { capabilities = ["read"] }',
        'path "secret/data/g/{{identity.groups.names.ops.id}}" { capabilities = ["read"] }',
        'path "secret/data/t/{{identity.groups.names.ops.metadata.team}}" { capabilities = ["read"] }',
      ].join('\n'),
    });
    await api.send(`POST identity/entity/id/${entity}`, { name: 'first', policies: ['tpl'] });
    const group = await api.member('data', 'id', 'POST identity/group', {
      name: 'ops',
      metadata: { team: 'blue' },
      member_entity_ids: [entity],
    });
    expect(await capabilitiesOf(api, token, 'secret/data/n/first')).toEqual(['read']);
    expect(await capabilitiesOf(api, token, `secret/data/g/${group}`)).toEqual(['read']);
    expect(await capabilitiesOf(api, token, 'secret/data/t/blue')).toEqual(['read']);
    await api.send(`POST identity/entity/id/${entity}`, { name: 'second' });
    await api.send(`POST identity/group/id/${group}`, { metadata: { team: 'red' } });
    expect(await capabilitiesOf(api, token, 'secret/data/n/first')).toEqual(['deny']);
    expect(await capabilitiesOf(api, token, 'secret/data/n/second')).toEqual(['read']);
    expect(await capabilitiesOf(api, token, 'secret/data/t/blue')).toEqual(['deny']);
    expect(await capabilitiesOf(api, token, 'secret/data/t/red')).toEqual(['read']);
  });

  it('denies tokens and logins of a disabled entity, and accepts them again when it is enabled', async () => {
    const { api } = begin(flavor);
    const { token, entity } = await loggedInUser(api);
    await api.send(`POST identity/entity/id/${entity}`, { disabled: true });
    expect(await api.send('GET auth/token/lookup-self', undefined, token)).toEqual({
      status: 403,
      body: { errors: ['permission denied'] },
    });
    expect((await api.logIn('amy')).status).toBe(403);
    await api.send(`POST identity/entity/id/${entity}`, { disabled: false });
    expect((await api.send('GET auth/token/lookup-self', undefined, token)).status).toBe(200);
    expect((await api.logIn('amy')).status).toBe(200);
  });

  it('permanently denies tokens of a deleted entity, and creates a new entity at the next login', async () => {
    const { api } = begin(flavor);
    const { token, entity } = await loggedInUser(api);
    await api.send(`DELETE identity/entity/id/${entity}`);
    expect((await api.send('GET auth/token/lookup-self', undefined, token)).status).toBe(403);
    const next = (await api.logIn('amy')).body['auth'] as { entity_id: string };
    expect(next.entity_id).not.toBe(entity);
    expect((await api.send('GET auth/token/lookup-self', undefined, token)).status).toBe(403);
  });

  it('logs a user in as the entity for which an alias was created in advance', async () => {
    const { api } = begin(flavor);
    const accessor = await api.addUser('amy');
    const entity = await api.member('data', 'id', 'POST identity/entity', { name: 'person' });
    await api.send('POST identity/entity-alias', {
      name: 'amy',
      mount_accessor: accessor,
      canonical_id: entity,
    });
    const { body } = await api.logIn('amy');
    expect((body['auth'] as { entity_id: string }).entity_id).toBe(entity);
  });

  it('moves aliases and existing tokens to the target entity of a merge', async () => {
    const { api } = begin(flavor);
    const { token, entity } = await loggedInUser(api);
    const to = await api.member('data', 'id', 'POST identity/entity', { name: 'whole' });
    await api.send('POST identity/entity/merge', { to_entity_id: to, from_entity_ids: [entity] });
    expect((await api.send(`GET identity/entity/id/${entity}`)).status).toBe(404);
    const again = (await api.logIn('amy')).body['auth'] as { entity_id: string };
    expect(again.entity_id).toBe(to);
    expect((await api.send('GET auth/token/lookup-self', undefined, token)).status).toBe(200);
    await api.send(`POST identity/entity/id/${to}`, { disabled: true });
    expect((await api.send('GET auth/token/lookup-self', undefined, token)).status).toBe(403);
  });

  it('restores entities, groups and indexes when the fake is reset to a checkpoint', async () => {
    const { fake, api } = begin(flavor);
    const { token, entity } = await loggedInUser(api);
    const mark = fake.mark();
    await api.send(`POST identity/entity/id/${entity}`, { name: 'changed', disabled: true });
    await api.send('POST identity/group', { name: 'g', member_entity_ids: [entity] });
    fake.reset(mark);
    expect((await api.send('GET auth/token/lookup-self', undefined, token)).status).toBe(200);
    expect((await api.send('GET identity/entity/name/changed')).status).toBe(404);
    expect((await api.send('LIST identity/group/id')).status).toBe(404);
  });

  it.each([
    'GET identity/oidc/config',
    'LIST identity/oidc/role',
    'GET identity/oidc/.well-known/openid-configuration',
    'POST identity/mfa/method/duo',
  ])('throws for %s, which it does not support', async what => {
    const { api } = begin(flavor);
    await expect(api.send(what, what.startsWith('POST') ? {} : undefined)).rejects.toThrow(
      'the fake does not support this',
    );
  });
});
