import type { Recorder } from '../recorder.ts';

const labels = { 'a-label': 'x' };

/** Entities, groups and their aliases; login MFA; and the server as a provider of OpenID Connect. */
export async function exerciseIdentity(recorder: Recorder): Promise<void> {
  const { read, write, list, delete: remove } = recorder.at('identity');
  const mounts = (await recorder.at('sys').read('auth')) as unknown as Record<
    string,
    { readonly accessor: string }
  >;
  const mount_accessor = mounts['userpass/']?.accessor;
  await recorder.at('auth/userpass').write('users/{username}', { username: 'ada', password: 'demo' });
  const policy = 'path "*" { capabilities = ["create", "read", "update", "list"] }';
  await recorder.at('sys').write('policies/acl/{name}', { name: 'all', policy });

  const { id: ada } = await write('entity', { name: 'ada', metadata: labels, policies: ['all'] });
  const { id: bob } = await write('entity', { name: 'bob', metadata: labels });
  await write('entity/name/{name}', { name: 'cleo' });
  const { id: cleo } = await read('entity/name/{name}', { name: 'cleo' });
  const alias = { name: 'ada', canonical_id: ada, mount_accessor };
  const { id } = await write('entity-alias', { ...alias, custom_metadata: labels });
  await write('entity-alias/id/{id}', { id, ...alias });
  await read('entity-alias/id/{id}', { id });
  await write('entity/id/{id}', { id: ada, name: 'ada', metadata: labels });
  await write('entity/name/{name}', { name: 'ada', metadata: labels });
  for (const path of ['entity/id', 'entity/name', 'entity-alias/id']) await list(path);
  await read('entity/id/{id}', { id: ada });
  await read('entity/name/{name}', { name: 'ada' });
  await write('lookup/entity', { name: 'ada' });

  // The same under two older names.
  const ofBob = { name: 'bob', canonical_id: bob, mount_accessor };
  const { id: older } = await write('alias', ofBob);
  await list('alias/id');
  await read('alias/id/{id}', { id: older });
  await write('alias/id/{id}', { id: older, ...ofBob });
  await remove('alias/id/{id}', { id: older });
  const { id: persona } = await write('persona', { ...ofBob, entity_id: bob });
  await list('persona/id');
  await read('persona/id/{id}', { id: persona });
  await write('persona/id/{id}', { id: persona, ...ofBob });
  await remove('persona/id/{id}', { id: persona });

  const { id: group } = await write('group', { name: 'ops', member_entity_ids: [ada], metadata: labels });
  await write('group/id/{id}', { id: group, name: 'ops', member_entity_ids: [ada], metadata: labels });
  await write('group/name/{name}', { name: 'ops', member_entity_ids: [ada] });
  const { id: outside } = await write('group', { name: 'outside', type: 'external' });
  const people = { name: 'people', canonical_id: outside, mount_accessor };
  const { id: groupAlias } = await write('group-alias', people);
  await write('group-alias/id/{id}', { id: groupAlias, ...people });
  await read('group-alias/id/{id}', { id: groupAlias });
  for (const each of [outside, group]) await read('group/id/{id}', { id: each });
  for (const path of ['group/id', 'group/name', 'group-alias/id']) await list(path);
  await read('group/name/{name}', { name: 'ops' });
  await write('lookup/group', { name: 'ops' });

  await exerciseLoginMfa(recorder, ada);
  await exerciseProvider(recorder, ada);
  await write('entity/merge', { from_entity_ids: [bob], to_entity_id: ada, force: true });
  await write('entity/batch-delete', { entity_ids: [cleo] });
}

const pingSettings = [
  'use_base64_key=bXlrZXk=',
  'use_signature=true',
  'token=t',
  'idp_url=https://idp.example',
  'org_alias=o',
  'admin_url=https://admin.example',
  'authenticator_url=https://authenticator.example',
].join('\n');

const mfaMethods = {
  duo: { secret_key: 's', integration_key: 'i', api_hostname: 'duo.example' },
  okta: { org_name: 'o', api_token: 't', base_url: 'okta.example' },
  pingid: { settings_file_base64: Buffer.from(pingSettings).toString('base64') },
  totp: { issuer: 'demo' },
};

async function exerciseLoginMfa(recorder: Recorder, ada: string | undefined): Promise<void> {
  const { read, write, list, delete: remove } = recorder.at('identity');
  let method_id: string | undefined;
  for (const [type, fields] of Object.entries(mfaMethods)) {
    // OpenBao creates a method on the path that Vault uses only for updates.
    method_id = (await write(`mfa/method/${type}`, fields))['method_id'];
    method_id ??= (await write(`mfa/method/${type}/{method_id}`, { method_id: '', ...fields }))['method_id'];
    await read(`mfa/method/${type}/{method_id}`, { method_id });
    await write(`mfa/method/${type}/{method_id}`, { method_id, ...fields });
    await list(`mfa/method/${type}`);
  }
  await list('mfa/method');
  await read('mfa/method/{method_id}', { method_id });
  await write('mfa/method/totp/admin-generate', { method_id, entity_id: ada });
  const enforcement = { name: 'all', mfa_method_ids: [method_id], identity_entity_ids: [ada] };
  await write('mfa/login-enforcement/{name}', enforcement);
  await read('mfa/login-enforcement/{name}', { name: 'all' });
  await list('mfa/login-enforcement');
  await remove('mfa/login-enforcement/{name}', { name: 'all' });
  await write('mfa/method/totp/admin-destroy', { method_id, entity_id: ada });
  const { write: writeAsAda } = recorder.at('identity', await tokenOfAda(recorder));
  await writeAsAda('mfa/method/totp/generate', { method_id });
}

async function tokenOfAda(recorder: Recorder): Promise<{ readonly 'X-Vault-Token': string }> {
  const { write } = recorder.at('auth/userpass');
  const { client_token = '' } = await write('login/{username}', { username: 'ada', password: 'demo' });
  return { 'X-Vault-Token': client_token };
}

async function exerciseProvider(recorder: Recorder, ada: string | undefined): Promise<void> {
  const { read, write, list } = recorder.at('identity');
  await write('oidc/config', { issuer: '' });
  await write('oidc/key/{name}', { name: 'key', allowed_client_ids: ['*'] });
  await write('oidc/key/{name}/rotate', { name: 'key' });
  await write('oidc/role/{name}', { name: 'role', key: 'key' });
  await write('oidc/scope/{name}', { name: 'scope', template: '{"name":{{identity.entity.name}}}' });
  await write('oidc/assignment/{name}', { name: 'assignment', entity_ids: [ada] });
  const redirect_uri = 'https://app.example/callback';
  const client = { name: 'client', key: 'key', redirect_uris: [redirect_uri], assignments: ['assignment'] };
  await write('oidc/client/{name}', client);
  const { client_id = '', client_secret = '' } = await read('oidc/client/{name}', { name: 'client' });
  const name = 'provider';
  await write('oidc/provider/{name}', { name, allowed_client_ids: ['*'], scopes_supported: ['scope'] });
  for (const path of ['key', 'role', 'scope', 'assignment', 'client', 'provider']) await list(`oidc/${path}`);

  const asAda = recorder.at('identity', await tokenOfAda(recorder));
  const { token } = await asAda.read('oidc/token/{name}', { name: 'role' });
  await write('oidc/introspect', { token });
  const request = { name, client_id, redirect_uri, response_type: 'code', scope: 'openid scope', nonce: 'n' };
  await asAda.read('oidc/provider/{name}/authorize', request);
  const { code } = await asAda.write('oidc/provider/{name}/authorize', request);
  const exchange = { name, code, grant_type: 'authorization_code', redirect_uri, client_id, client_secret };
  const { access_token } = await recorder.at('identity').write('oidc/provider/{name}/token', exchange);
  const asBearer = recorder.at('identity', { Authorization: `Bearer ${access_token}` });
  await asBearer.read('oidc/provider/{name}/userinfo', { name });
  await asBearer.write('oidc/provider/{name}/userinfo', { name });
}
