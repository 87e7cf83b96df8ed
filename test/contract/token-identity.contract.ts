// @module-tag heavy

import { beforeAll, describe, expect, it, vi } from 'vitest';
import { identity } from '../../src/engines/index.ts';
import { startLdap } from '../support/logins/directory-stand-ins.ts';
import { jwtIssuer } from '../support/logins/jwt-issuer.ts';
import { fact } from './facts.ts';
import { RawClient } from './raw-client.ts';
import { type ReadySubject, sharedNode, unique } from './shared.ts';

const issuer = jwtIssuer();
const creator = unique('creator');
let subject: ReadySubject;
let root: RawClient;

beforeAll(async () => {
  subject = await sharedNode();
  root = new RawClient(subject);
  await root.write(`sys/policies/acl/${creator}`, {
    policy: 'path "auth/token/create*" { capabilities = ["update"] }',
  });
});

/** Mounts an auth method whose group `ops` has the policy `ops`. */
async function mountWithGroup(type: string) {
  const mount = `auth/${unique(type)}`;
  await root.write(`sys/${mount}`, { type });
  const alias = {
    mount_accessor: (await root.read(`sys/${mount}`)).data['accessor'],
    canonical_id: (await root.write('identity/group', { type: 'external', policies: ['ops'] })).data['id'],
  };
  const { id } = (await root.write('identity/group-alias', { ...alias, name: 'ops' })).data;
  return {
    mount,
    groupId: String(alias.canonical_id),
    renameAlias: (name: string) => root.write(`identity/group-alias/id/${id}`, { ...alias, name }),
    deleteAlias: () => root.delete(`identity/group-alias/id/${id}`),
  };
}

async function mountJwt(token_policies = [creator]) {
  const { mount, ...group } = await mountWithGroup('jwt');
  await root.write(`${mount}/config`, { jwt_validation_pubkeys: [issuer.publicPem] });
  await root.write(`${mount}/role/app`, {
    role_type: 'jwt',
    user_claim: 'sub',
    bound_subject: 'ada',
    groups_claim: 'groups',
    token_policies,
  });
  const logIn = (groups = ['ops']) =>
    root.attempt('POST', `${mount}/login`, { role: 'app', jwt: issuer.sign({ sub: 'ada', groups }) });
  return { ...group, mount, logIn };
}

describe('a new token', () => {
  const role = unique('role');
  let parent: RawClient;
  let entityId: string;

  beforeAll(async () => {
    await root.write(`auth/token/roles/${role}`, { allowed_entity_aliases: '*' });
    await root.write(`auth/token/roles/${role}-orphan`, { allowed_entity_aliases: '*', orphan: true });
    const { auth } = await root.write(`auth/token/create/${role}`, {
      entity_alias: role,
      policies: [creator],
    });
    [parent, entityId] = [root.as(auth.client_token), auth.entity_id];
    await root.write(`identity/entity/id/${entityId}`, { policies: ['own'] });
  });

  it.for<[string, string, object]>([
    ['a child', 'create', {}],
    ['a batch child', 'create', { type: 'batch' }],
    ['a child with a role', `create/${role}`, {}],
    ['an orphan with an entity alias', `create/${role}-orphan`, { entity_alias: role }],
    ['a batch orphan with an entity alias', `create/${role}-orphan`, { entity_alias: role, type: 'batch' }],
  ])('has the entity and its policies as %s', async ([, path, request]) => {
    expect((await parent.write(`auth/token/${path}`, request)).auth).toMatchObject({
      entity_id: entityId,
      identity_policies: ['own'],
      token_policies: [creator, 'default'],
      policies: [creator, 'default', 'own'],
    });
  });

  it.for([
    ['an orphan', 'create-orphan'],
    ['an orphan with a role', `create/${role}-orphan`],
  ])('has no entity as %s', async ([, path]) => {
    const { auth } = await parent.write(`auth/token/${path}`);
    expect([auth.entity_id, auth.identity_policies, auth.policies]).toEqual([
      '',
      undefined,
      [creator, 'default'],
    ]);
  });

  it('is denied for the alias of a disabled entity', async () => {
    const create = () =>
      parent.attempt('POST', `auth/token/create/${role}`, { entity_alias: `${role}-other` });
    await root.write(`identity/entity/id/${(await create()).auth.entity_id}`, { disabled: true });
    expect((await create()).error).toBe('403 entity from given entity alias is disabled');
  });

  it.for(['response-wrapping', 'control-group', 'response-wrapping-2'])(
    'gets the policy %s only if the server does not reserve it',
    async policy => {
      const error = fact('reservedPolicies').includes(policy)
        ? `400 cannot assign policy "${policy}"`
        : undefined;
      expect((await root.attempt('POST', 'auth/token/create', { policies: [policy] })).error).toBe(error);
      expect((await (await mountJwt([policy.toUpperCase()])).logIn()).error).toBe(error);
      const { logIn } = await mountJwt();
      await root.write(`identity/entity/id/${(await logIn()).auth.entity_id}`, { policies: [policy] });
      expect((await logIn()).error).toBe(error);
    },
  );
});

it.for(['disabled', 'deleted'])(
  'a token whose entity is %s has no capabilities, and each denial spends a use',
  async state => {
    const parent = (await (await mountJwt()).logIn()).auth.client_token;
    const { accessor, client_token, entity_id } = (
      await root.as(parent).write('auth/token/create', { num_uses: 2 })
    ).auth;
    const capabilities = () => root.attempt('POST', 'sys/capabilities-accessor', { accessor, path: 'a' });
    expect((await capabilities()).error).toBeUndefined();
    const entity = `identity/entity/id/${entity_id}`;
    await (state === 'deleted' ? root.delete(entity) : root.write(entity, { disabled: true }));
    expect((await capabilities()).error).toMatch(/^400 .* invalid token$/);
    const lookUp = () => root.attempt('POST', 'auth/token/lookup', { token: client_token });
    for (const status of [200, 403]) {
      expect((await root.as(client_token).attempt('GET', 'auth/token/lookup-self')).status).toBe(403);
      // After its last use, a token is revoked in the background. Until then, it has -1 uses.
      await vi.waitFor(async () => expect((await lookUp()).data?.['num_uses']).not.toBe(-1), 10_000);
      expect((await lookUp()).status).toBe(status);
    }
  },
);

describe('the membership of an external group', () => {
  const lookUp = async (token: string) =>
    (await root.write('auth/token/lookup', { token })).data['identity_policies'] ?? [];
  const renew = async (token: string) =>
    (await root.write('auth/token/renew', { token })).auth.identity_policies ?? [];

  it('follows the token that was last issued or renewed', async () => {
    const { logIn } = await mountJwt();
    const [member, other] = [(await logIn()).auth.client_token, (await logIn([])).auth.client_token];
    expect([await lookUp(member), await renew(member), await renew(other), await lookUp(member)]).toEqual([
      [],
      ['ops'],
      [],
      [],
    ]);
  });

  it('cannot be changed by groups.write, which rejects that before it writes the other fields', async () => {
    const { logIn, groupId: id } = await mountJwt();
    const { groups } = identity(subject.root);
    const { client_token, entity_id } = (await logIn()).auth;
    const removal = { ...(await groups.read({ id })), member_entity_ids: [], policies: ['other'] };
    const rejection = { code: 'INVALID_INPUT', where: 'request.member_entity_ids' };
    await expect(groups.write({ id }, removal)).rejects.toMatchObject(rejection);
    expect(await lookUp(client_token)).toEqual(['ops']);
    const request = { type: 'external', member_entity_ids: [entity_id] } as const;
    await expect(groups.write(unique('group'), request)).rejects.toMatchObject(rejection);
  });

  it('does not keep groups.write from copying the group, or writing back a read from before a login', async () => {
    const { logIn, groupId: id } = await mountJwt();
    const { groups } = identity(subject.root);
    const beforeLogin = await groups.read({ id });
    const { entity_id } = (await logIn()).auth;
    const written = await groups.write({ id }, { ...beforeLogin, policies: ['other'] });
    expect(written).toMatchObject({ policies: ['other'], member_entity_ids: [entity_id] });
    await groups.write({ id }, written);
    expect((await groups.write(unique('copy'), written)).policies).toEqual(['other']);
  });

  it('is lost at the next renewal after its alias is renamed, and only a login restores it', async () => {
    const { logIn, renameAlias } = await mountJwt();
    const token = (await logIn()).auth.client_token;
    expect(await renew(token)).toEqual(['ops']);
    await renameAlias('dev');
    expect([await lookUp(token), await renew(token)]).toEqual([['ops'], []]);
    await renameAlias('ops');
    expect([await renew(token), (await logIn()).auth.identity_policies]).toEqual([[], ['ops']]);
  });

  it('is not gained at a renewal if the group had no alias at the login', async () => {
    const { logIn, renameAlias } = await mountJwt();
    const token = (await logIn(['dev'])).auth.client_token;
    await renameAlias('dev');
    expect(await renew(token)).toEqual([]);
  });

  it.for(['renewal', 'login'])('is lost at the next %s after its alias is deleted', async next => {
    const { logIn, deleteAlias } = await mountJwt();
    const token = (await logIn()).auth.client_token;
    await deleteAlias();
    expect(await lookUp(token)).toEqual(['ops']);
    await (next === 'login' ? logIn() : renew(token));
    expect(await lookUp(token)).toEqual([]);
  });

  it('is kept when the entity logs in and renews at another mount', async () => {
    const { entity_id } = (await (await mountJwt()).logIn()).auth;
    const { mount, logIn } = await mountJwt();
    const { accessor } = (await root.read(`sys/${mount}`)).data;
    await root.write('identity/entity-alias', {
      name: 'ada',
      canonical_id: entity_id,
      mount_accessor: accessor,
    });
    expect(await renew((await logIn([])).auth.client_token)).toEqual(['ops']);
  });

  it('is lost when a child token is renewed, until its parent is', async () => {
    const parent = (await (await mountJwt()).logIn()).auth.client_token;
    const child = (await root.as(parent).write('auth/token/create')).auth.client_token;
    expect([await lookUp(child), await renew(child), await lookUp(parent), await renew(parent)]).toEqual([
      ['ops'],
      [],
      [],
      ['ops'],
    ]);
  });

  it.runIf(fact('hasLdap'))('follows the directory at each renewal', async () => {
    await using ldap = await startLdap('password');
    const { mount } = await mountWithGroup('ldap');
    const setMember = async (isMember: boolean) => {
      await root.write(`${mount}/config`, { ...ldap.config, groupdn: isMember ? 'ou=groups' : 'ou=others' });
      subject.fake?.setDirectory(mount, { ada: { password: 'password', groups: isMember ? ['ops'] : [] } });
    };
    await setMember(true);
    const token = (await root.write(`${mount}/login/ada`, { password: 'password' })).auth.client_token;
    await setMember(false);
    expect([await lookUp(token), await renew(token)]).toEqual([['ops'], []]);
    await setMember(true);
    expect(await renew(token)).toEqual(['ops']);
  });
});
