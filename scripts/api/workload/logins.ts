import { generateKeyPairSync, sign } from 'node:crypto';
import type { Recorder } from '../recorder.ts';

/** Tokens, and roles that they are created from. */
export async function exerciseTokens(recorder: Recorder): Promise<void> {
  const { read, write, list } = recorder.at('auth/token');
  await write('roles/{role_name}', { role_name: 'role', allowed_policies: ['default'] });
  await read('roles/{role_name}', { role_name: 'role' });
  await write('create/{role_name}', { role_name: 'role' });
  await write('create-orphan', { ttl: '1h' });
  const meta = { 'a-label': 'x' };
  const { client_token: token = '', accessor } = await write('create', {
    ttl: '1h',
    meta,
    policies: ['default'],
  });
  for (const path of ['lookup', 'renew']) await write(path, { token });
  for (const path of ['lookup-accessor', 'renew-accessor']) await write(path, { accessor });
  const own = recorder.at('auth/token', { 'X-Vault-Token': token });
  await own.read('lookup-self');
  await read('lookup-self');
  for (const path of ['lookup-self', 'renew-self', 'revoke-self']) await own.write(path, { token });
  for (const path of ['accessors', 'roles']) await list(path);
  await write('tidy');
  const more = [await write('create'), await write('create'), await write('create')];
  await write('revoke', { token: more[0]?.['client_token'] });
  await write('revoke-accessor', { accessor: more[1]?.['accessor'] });
  await write('revoke-orphan', { token: more[2]?.['client_token'] });
}

/** AppRole and userpass. */
export async function exerciseAppRole(recorder: Recorder): Promise<void> {
  const { read, write, list } = recorder.at('auth/approle');
  const role_name = 'app';
  await write('role/{role_name}', { role_name, token_policies: ['default'] });
  await read('role/{role_name}', { role_name });
  const { role_id } = await read('role/{role_name}/role-id', { role_name });
  await write('role/{role_name}/role-id', { role_name, role_id });
  const settings = {
    'bind-secret-id': { bind_secret_id: true },
    'bound-cidr-list': { bound_cidr_list: ['127.0.0.0/8'] },
    'secret-id-bound-cidrs': { secret_id_bound_cidrs: ['127.0.0.0/8'] },
    'secret-id-num-uses': { secret_id_num_uses: 40 },
    'secret-id-ttl': { secret_id_ttl: 3600 },
    'token-bound-cidrs': { token_bound_cidrs: ['127.0.0.0/8'] },
    'token-max-ttl': { token_max_ttl: 7200 },
    'token-num-uses': { token_num_uses: 0 },
    'token-ttl': { token_ttl: 3600 },
    policies: { token_policies: ['default'] },
    period: { token_period: 0 },
  };
  for (const [path, fields] of Object.entries(settings)) {
    await write(`role/{role_name}/${path}`, { role_name, ...fields });
    await read(`role/{role_name}/${path}`, { role_name });
  }
  await list('role');
  const metadata = '{"a-label":"x"}';
  const { secret_id, secret_id_accessor } = await write('role/{role_name}/secret-id', {
    role_name,
    metadata,
  });
  await write('role/{role_name}/custom-secret-id', { role_name, secret_id: 'of-my-own' });
  await write('login', { role_id, secret_id });
  await list('role/{role_name}/secret-id', { role_name });
  await write('role/{role_name}/secret-id/lookup', { role_name, secret_id });
  await write('role/{role_name}/secret-id-accessor/lookup', { role_name, secret_id_accessor });
  await write('role/{role_name}/secret-id/destroy', { role_name, secret_id });
  const { secret_id_accessor: second } = await write('role/{role_name}/secret-id', { role_name });
  await write('role/{role_name}/secret-id-accessor/destroy', { role_name, secret_id_accessor: second });
  const { secret_id_accessor: third } = await write('role/{role_name}/secret-id', { role_name });
  await recorder
    .at('auth/approle')
    .delete('role/{role_name}/secret-id-accessor/destroy', { role_name, secret_id_accessor: third });
  await write('tidy/secret-id');

  const users = recorder.at('auth/userpass');
  await users.write('users/{username}', { username: 'bob', password: 'demo', token_policies: ['default'] });
  await users.write('users/{username}/password', { username: 'bob', password: 'demo' });
  await users.write('users/{username}/policies', { username: 'bob', token_policies: ['default'] });
  await users.read('users/{username}', { username: 'bob' });
  await users.write('login/{username}', { username: 'bob', password: 'demo' });
  await users.list('users');
}

/** JWT with a generated key, and the operations of `cert` and other methods that need no external service. */
export async function exerciseOtherLogins(recorder: Recorder): Promise<void> {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const pem = publicKey.export({ type: 'spki', format: 'pem' }).toString();
  const jwt = recorder.at('auth/jwt');
  await jwt.write('config', { jwt_validation_pubkeys: [pem] });
  const role = { role_type: 'jwt', user_claim: 'sub', bound_audiences: ['demo'] };
  await jwt.write('role/{name}', { name: 'strict', ...role, bound_claims: { 'a-claim': 'x' } });
  await jwt.write('role/{name}', { name: 'app', ...role });
  for (const name of ['strict', 'app']) await jwt.read('role/{name}', { name });
  await jwt.write('cel/role/{name}', {
    name: 'program',
    bound_audiences: ['demo'],
    cel_program: { expression: 'true' },
  });
  const claims = { sub: 'ada', aud: 'demo', iat: now(), exp: now() + 600 };
  const text = [{ alg: 'ES256', typ: 'JWT' }, claims]
    .map(part => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  const signature = sign('sha256', Buffer.from(text), { key: privateKey, dsaEncoding: 'ieee-p1363' });
  await jwt.write('login', { role: 'app', jwt: `${text}.${signature.toString('base64url')}` });
  await jwt.write('oidc/auth_url', { role: 'app', redirect_uri: 'https://app.example' });
  for (const path of ['role', 'cel/role']) await jwt.list(path);

  const pki = recorder.at('pki');
  const authority = { exported: 'internal', common_name: 'client.example' };
  const { certificate } = await pki.write('root/generate/{exported}', authority);
  const cert = recorder.at('auth/cert');
  await cert.write('config', { disable_binding: false });
  await cert.write('certs/{name}', { name: 'app', certificate, token_policies: ['default'] });
  const { crl } = await pki.read('issuer/{issuer_ref}/crl', { issuer_ref: 'default' });
  await cert.write('crls/{name}', { name: 'revoked', crl });
  for (const path of ['certs', 'crls']) await cert.list(path);

  const radius = recorder.at('auth/radius');
  await radius.write('config', { host: '127.0.0.1', secret: 'demo' });
  await radius.write('users/{name}', { name: 'ada', policies: ['default'] });
  await radius.list('users');
  const kerberos = recorder.at('auth/kerberos');
  // Version 2 of the format, with one entry: demo@A and an AES key of zeroes.
  const keytab = Buffer.from(
    `0502000000280001000141000464656d6f00000001000000000100110010${'00'.repeat(16)}`,
    'hex',
  );
  await kerberos.write('config', { keytab: keytab.toString('base64'), service_account: 'demo' });
  await kerberos.write('config/ldap', { url: 'ldap://127.0.0.1:1' });
  await kerberos.write('groups/{name}', { name: 'ops', policies: ['default'] });
  await kerberos.list('groups');
}

function now(): number {
  return Math.floor(Date.now() / 1000);
}
