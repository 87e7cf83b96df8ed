import { setTimeout } from 'node:timers/promises';
import type { Recorder } from '../recorder.ts';

/** Second writes, lookups without a match, and the kinds of object whose responses differ from the usual one. */
export async function exerciseEdgeCases(recorder: Recorder): Promise<void> {
  for (const exercise of [
    exerciseTokenKinds,
    exerciseBareIdentities,
    exerciseKeyKinds,
    exerciseCertificateKinds,
    exerciseBareSettings,
    exerciseUpgradedSecret,
  ])
    await exercise(recorder);
}

async function exerciseTokenKinds(recorder: Recorder): Promise<void> {
  const { write } = recorder.at('auth/token');
  const policies = ['default'];
  const kinds = [
    {},
    { policies, type: 'batch' },
    { policies, period: '1h', num_uses: 9, meta: { 'a-label': 'x' } },
  ];
  const logins = [
    await write('create/{role_name}', { role_name: 'role' }),
    await recorder.at('auth/userpass').write('login/{username}', { username: 'ada', password: 'demo' }),
  ];
  for (const kind of kinds) logins.push(await write('create', kind));
  const approle = recorder.at('auth/approle');
  const role_name = 'bare';
  for (const token_type of ['batch', 'service']) {
    await approle.write('role/{role_name}', { role_name, token_type, token_no_default_policy: true });
    const { role_id } = await approle.read('role/{role_name}/role-id', { role_name });
    const { secret_id, secret_id_accessor } = await approle.write('role/{role_name}/secret-id', {
      role_name,
    });
    await approle.write('role/{role_name}/secret-id/lookup', { role_name, secret_id });
    await approle.write('role/{role_name}/secret-id-accessor/lookup', { role_name, secret_id_accessor });
    logins.push(await approle.write('login', { role_id, secret_id }));
  }
  await approle.write('role/{role_name}/secret-id/lookup', { role_name, secret_id: 'missing' });
  await approle.delete('role/{role_name}/secret-id/destroy', { role_name, secret_id: 'missing' });
  for (const { client_token: token = '', accessor } of logins) {
    for (const path of ['lookup', 'renew', 'lookup']) await write(path, { token });
    for (const path of ['lookup-accessor', 'renew-accessor']) await write(path, { accessor });
    await recorder.at('auth/token', { 'X-Vault-Token': token }).read('lookup-self');
    await recorder.at('sys', { 'X-Vault-Token': token }).read('internal/ui/resultant-acl');
    await recorder.at('sys').write('capabilities', { token, paths: ['secret/a'] });
  }
  const sys = recorder.at('sys');
  const prefix = 'auth/token/create';
  for (const id of (await sys.list('leases/lookup/{prefix}', { prefix }))['keys'] ?? [])
    await sys.write('leases/lookup', { lease_id: `${prefix}/${id}` });
  const { token } = await recorder
    .at('auth/token', { 'X-Vault-Wrap-TTL': '5m' })
    .write('create', { policies });
  await sys.write('wrapping/unwrap', { token });
}

async function exerciseBareIdentities(recorder: Recorder): Promise<void> {
  const { read, write, list } = recorder.at('identity');
  const sys = recorder.at('sys');
  await sys.write('auth/{path}', { path: 'removed', type: 'userpass' });
  const { accessor: mount_accessor } = await sys.read('auth/{path}', { path: 'removed' });
  for (const kind of ['entity', 'group']) {
    const fields = { name: 'bare', ...(kind === 'group' && { type: 'external' }) };
    const { id } = await write(kind, fields);
    await read(`${kind}/id/{id}`, { id });
    await write(kind, fields);
    await write(kind, { ...fields, id });
    const alias = { name: `bare-${kind}`, canonical_id: id, mount_accessor };
    const created = await write(`${kind}-alias`, alias);
    await write(`${kind}-alias`, alias);
    await write(`${kind}-alias`, { ...alias, id: created['id'] });
    await read(`${kind}-alias/id/{id}`, { id: created['id'] });
    await write(`${kind}-alias/id/{id}`, { ...alias, id: created['id'], name: `renamed-${kind}` });
    for (const name of ['bare', 'missing']) await write(`lookup/${kind}`, { name });
    for (const path of [`${kind}/id`, `${kind}-alias/id`]) await list(path);
  }
  // Aliases outlive their auth method, and then have no mount path or type.
  await sys.delete('auth/{path}', { path: 'removed' });
  const { id: child } = await write('group', { name: 'child' });
  await write('group', { name: 'parent', member_group_ids: [child], policies: ['default'] });
  for (const name of ['child', 'parent']) await read('group/name/{name}', { name });
  await write('oidc/client/{name}', { name: 'public', client_type: 'public' });
  for (const algorithm of ['ES256', 'EdDSA']) {
    await write('oidc/key/{name}', { name: algorithm, algorithm });
    await write('oidc/role/{name}', { name: algorithm, key: algorithm });
  }
  const okta = await write('mfa/method/okta', { org_name: 'o', api_token: 't' });
  await read('mfa/method/okta/{method_id}', okta);
  await write('oidc/introspect', { token: 'missing' });
  const method = { method_name: 'twice', issuer: 'demo' };
  const { method_id } = await write('mfa/method/totp', method);
  await write('mfa/method/totp', method);
  const { id: entity_id } = await read('entity/name/{name}', { name: 'bare' });
  await write('mfa/method/totp/admin-generate', { method_id, entity_id });
  await write('mfa/method/totp/admin-generate', { method_id, entity_id });
  const { method_id: withoutImage } = await write('mfa/method/totp', { issuer: 'demo', qr_size: 0 });
  await write('mfa/method/totp/admin-generate', { method_id: withoutImage, entity_id });
}

async function exerciseKeyKinds(recorder: Recorder): Promise<void> {
  const { write } = recorder.at('transit');
  await write('keys/{name}', { name: 'hmac', type: 'hmac', key_size: 32 });
  await write('keys/{name}', { name: 'convergent', derived: true, convergent_encryption: true });
  await write('keys/{name}', { name: 'derived-signing', type: 'ed25519', derived: true });
  const input = 'eA==';
  await write('sign/{name}', { name: 'derived-signing', input, context: input });
  const { ciphertext } = await write('encrypt/{name}', { name: 'aes', plaintext: '' });
  await write('decrypt/{name}', { name: 'aes', ciphertext });
  await write('rewrap/{name}', { name: 'aes', batch_input: [{ ciphertext }, { ciphertext: '' }] });
  const { signature } = await write('sign/{name}', { name: 'signing', input });
  const { hmac } = await write('hmac/{name}', { name: 'signing', input });
  for (const [path, item] of [
    ['sign', {}],
    ['hmac', {}],
    ['verify', { signature }],
    ['verify', { hmac }],
  ] as const) {
    const batch_input = [input, 'eQ==', 'not base64!'].map(each => ({ ...item, input: each }));
    await write(`${path}/{name}`, { name: 'signing', batch_input });
  }
  await recorder
    .at('totp')
    .write('keys/{name}', { name: 'plain', generate: true, issuer: 'demo', account_name: 'ada', qr_size: 0 });
  const ssh = recorder.at('ssh');
  await ssh.write('lookup', { ip: '192.0.2.1' });
  await ssh.write('verify', { otp: 'verify-echo-request' });
}

async function exerciseCertificateKinds(recorder: Recorder): Promise<void> {
  const { read, write } = recorder.at('pki');
  const request = { exported: 'exported', common_name: 'exported.example', key_type: 'ec' };
  const { certificate, private_key } = await write('root/generate/{exported}', request);
  await write('issuers/import/bundle', { pem_bundle: `${certificate}\n${private_key}` });
  const { csr } = await write('intermediate/generate/{exported}', request);
  await write('keys/generate/exported', { key_type: 'ec' });
  await write('root/sign-self-issued', { certificate });
  const leaf = { role: 'web', common_name: 'a.example', remove_roots_from_chain: true };
  await write('sign/{role}', { ...leaf, csr });
  await write('issue/{role}', { ...leaf, exclude_cn_from_sans: true });
  const { serial_number } = await write('issue/{role}', leaf);
  await write('revoke', { serial_number });
  await write('revoke', { serial_number });
  await read('cert/{serial}', { serial: serial_number });
  const shortLived = await write('issue/{role}', { ...leaf, ttl: '1s' });
  // Servers do not revoke a certificate that expires within two seconds.
  await write('revoke', { serial_number: shortLived['serial_number'] });
}

async function exerciseBareSettings(recorder: Recorder): Promise<void> {
  const kv = recorder.at('kv2');
  const path = 'bare';
  await kv.write('metadata/{path}', { path, custom_metadata: { 'a-label': 'x' } });
  await kv.read('metadata/{path}', { path });
  await kv.write('data/{path}', { path, data: {} });
  await kv.patch('data/{path}', { path, data: { 'a-value': 'x' } });
  await kv.write('data/{path}', { path: 'unlabelled', data: { 'a-value': 'x' } });
  const { read, write } = recorder.at('sys');
  for (const mount of ['secret', 'kv1', 'cubbyhole', 'sys', 'pki', 'auth/token', 'auth/userpass'])
    for (const each of ['mounts/{path}', 'mounts/{path}/tune', 'internal/ui/mounts/{path}'])
      await read(each, { path: mount });
  for (const each of ['auth/{path}', 'auth/{path}/tune']) await read(each, { path: 'token' });
  for (const name of ['root', 'default'])
    for (const each of ['policy/{name}', 'policies/acl/{name}']) await read(each, { name });
  await write('namespaces/{path}', { path });
  await read('config/ui/headers/{header}', { header: 'X-Demo', multivalue: true });
  await read('plugins/catalog/{type}/{name}', { type: 'secret', name: 'demo', version: 'v1.0.0' });
  await write('plugins/reload/backend', { plugin: 'missing' });
  for (const tag of ['uuid', 'accessor', 'storage']) await read('internal/inspect/router/{tag}', { tag });
  await write('mounts/{path}/tune', { path: 'kv1', listing_visibility: 'unauth' });
  await recorder.at('sys', { 'X-Vault-Token': '' }).read('internal/ui/mounts');
}

/** The server itself is the author of a secret that it has upgraded from KV v1. */
async function exerciseUpgradedSecret(recorder: Recorder): Promise<void> {
  const path = 'upgraded';
  const sys = recorder.at('sys');
  await sys.write('mounts/{path}', { path, type: 'kv' });
  await recorder.at('kv1', {}, path).write('{path}', { path, 'a-value': 'x' });
  await sys.write('mounts/{path}/tune', { path, options: { version: '2' } });
  for (let attempt = 0; attempt < 50; attempt++) {
    await recorder.at('kv2', {}, path).read('metadata/{path}', { path });
    if (!recorder.last.text.includes('Upgrading from non-versioned')) return;
    await setTimeout(100);
  }
}
