/** Calls every public method once, in an order in which each call succeeds on the fake. */
import { createFakeCluster } from '../../../src/testing/index.ts';
import { type Build, callMethod, type RecordedCall } from './method-calls.ts';

// biome-ignore lint/suspicious/noExplicitAny: the results come from another build, which has its own types
type Call = (name: string, ...args: unknown[]) => Promise<any>;

export async function exerciseMethods(build: Build): Promise<readonly RecordedCall[]> {
  const cluster = createFakeCluster({ seed: 7, nodes: 3, unsafeAllowApiAudit: true });
  const calls: RecordedCall[] = [];
  const as =
    (token: string, node = cluster.nodes[0]!): Call =>
    async (name, ...args) => {
      cluster.clock.advance('1s');
      const target = { address: node.url, token, transport: cluster.transport };
      const { value, call } = await callMethod(build, target, name, args);
      calls.push(call);
      return value;
    };
  /** For what the fake does not implement, and for snapshots, which are large. */
  const stub = (path: string, status: number, body?: unknown, headers = {}) =>
    cluster.faults.on({ path }).respond(status, body, headers).times(1);

  await as('none')('vault.sys.initialized');
  const { keys, root_token } = await as('none')('vault.sys.init', { secret_shares: 1, secret_threshold: 1 });
  const call = as(root_token);
  await call('vault.sys.unseal', { key: keys[0] });
  for (const node of cluster.nodes.slice(1)) {
    cluster.clock.advance('10s');
    await as('none', node)('vault.raft.join', { leader_api_addr: cluster.nodes[0]!.url });
    await as('none', node)('vault.sys.unseal', { key: keys[0] });
  }
  cluster.clock.advance('1m');
  for (const exercise of [system, kv, identity, transit, certificates, administration]) await exercise(call);
  await database(call);
  await logins(call, as);

  stub('sys/mfa/validate', 200, { auth: { client_token: 'token' } });
  const any = [{ type: 'totp', id: 'id', name: 'phone', uses_passcode: true }];
  const requirement = { mfa_request_id: 'request', mfa_constraints: { all: { any } } };
  await call('vault.auth.validateMfa', requirement, { phone: '123456' });
  const plugin = { type: 'secret', name: 'own' };
  await call('plugins.list');
  await call('plugins.read', { type: 'secret', name: 'kv' });
  stub('sys/plugins/catalog/secret/own', 204);
  await call('plugins.register', { ...plugin, command: 'own', sha256: '0'.repeat(64) });
  await call('plugins.deregister', plugin);
  await call('plugins.reload', { mounts: ['secret'] });

  const third = cluster.nodes[2]!.id;
  await call('vault.raft.configuration');
  await call('vault.raft.autopilot.state');
  await call('vault.raft.autopilot.configure', { max_trailing_logs: 2000 });
  await call('vault.raft.autopilot.configuration');
  for (const method of ['demote', 'promote', 'removePeer']) await call(`vault.raft.${method}`, third);
  stub('sys/storage/raft/snapshot', 200, 'stands for a snapshot', { 'Content-Type': 'application/gzip' });
  await call('vault.raft.snapshot');
  stub('sys/storage/raft/snapshot', 204);
  await call('vault.raft.restore', Uint8Array.of(1, 2, 3));
  await call('vault.sys.seal');
  await call('vault.sys.unseal', { key: keys[0] });
  cluster.clock.advance('1m');
  await as(root_token, cluster.leader())('vault.sys.stepDown');
  return calls;
}

async function system(call: Call) {
  for (const method of ['sealStatus', 'health', 'leader', 'haStatus', 'keyStatus'])
    await call(`vault.sys.${method}`);
  await call('vault.server');
  for (const [group, type] of [
    ['mounts', 'kv'],
    ['auth', 'userpass'],
  ]) {
    await call(`vault.sys.${group}.enable`, 'other', { type });
    await call(`vault.sys.${group}.tune`, 'other', { max_lease_ttl: '48h' });
    await call(`vault.sys.${group}.readTune`, 'other');
    await call(`vault.sys.${group}.list`);
    await call(`vault.sys.${group}.disable`, 'other');
  }
  await call('vault.sys.mounts.enable', 'secret', { type: 'kv', options: { version: '2' } });
  await call('vault.sys.mounts.enable', 'old', { type: 'kv' });
  for (const type of ['transit', 'pki', 'ssh', 'database'])
    await call('vault.sys.mounts.enable', type, { type });
  await call('vault.sys.auth.enable', 'approle', { type: 'approle' });
  await call('vault.sys.policies.write', 'app', 'path "secret/*" { capabilities = ["read"] }');
  await records(call, 'vault.sys.policies', 'app');
  await call('vault.sys.audit.enable', 'file', { type: 'file', options: { file_path: 'discard' } });
  await call('vault.sys.audit.hash', 'file', 'text');
  await call('vault.sys.audit.list');
  await call('vault.sys.audit.disable', 'file');
  const { token } = await call('vault.sys.wrapping.wrap', { a: 'b' }, { ttl: '5m' });
  await call('vault.sys.wrapping.lookup', token);
  await call('vault.sys.wrapping.unwrap', (await call('vault.sys.wrapping.rewrap', token)).token);
  await call('sysKeys.rotate.writeConfig', { interval: '48h' });
  await call('sysKeys.rotate.readConfig');
  await call('sysKeys.rotate.keyring');
}

async function records(call: Call, group: string, name: unknown, kind = '') {
  await call(`${group}.read${kind}`, name);
  await call(`${group}.list${kind && `${kind}s`}`);
  await call(`${group}.delete${kind}`, name);
}

async function kv(call: Call) {
  await call('vault.kv.writeConfig', { max_versions: 20 });
  await call('vault.kv.readConfig');
  await call('vault.kv.write', 'app/db', { a: 'b' });
  await call('vault.kv.write', 'app/db', { a: 'c' }, { cas: 1 });
  await call('vault.kv.patch', 'app/db', { d: 'e' });
  await call('vault.kv.writeMetadata', 'app/db', { custom_metadata: { owner: 'shop' } });
  await call('patchMetadata', 'secret', 'app/db', { max_versions: 5 });
  for (const method of ['get', 'read', 'readMetadata', 'delete']) await call(`vault.kv.${method}`, 'app/db');
  await call('vault.kv.undelete', 'app/db', [3]);
  await call('vault.kv.delete', 'app/db', { versions: [2] });
  await call('vault.kv.destroy', 'app/db', [1]);
  await call('readSubkeys', 'secret', 'app/db');
  await call('vault.kv.list');
  await call('vault.kv.list', 'empty');
  await call('vault.kv.list', 'app', { after: 'a', limit: 1 });
  await call('listFolder', 'secret', 'app');
  await call('readFolder', 'secret', 'app');
  await call('copyFolder', { from: { mount: 'secret', path: 'app' }, to: { mount: 'secret', path: 'copy' } });
  await call('vault.kv.deleteMetadata', 'app/db');
  for (const [engine, read] of [
    ['kv1', 'read'],
    ['secrets', 'get'],
  ]) {
    await call(`vault.${engine}.write`, 'app/mail', { a: 'b' });
    await call(`vault.${engine}.${read}`, 'app/mail');
    await call(`vault.${engine}.list`, 'app');
    await call(`vault.${engine}.delete`, 'app/mail');
  }
  await call('vault.write', 'secret/data/any', { data: { a: 'b' } });
  await call('vault.patch', 'secret/data/any', { data: { c: 'd' } });
  await call('vault.read', 'secret/data/any', { version: 1 });
  await call('vault.read', 'secret/data/any', {}, { wrapTtl: '5m' });
  for (const path of ['secret/metadata', 'secret/metadata/empty', 'old', 'sys/policies/acl'])
    await call('vault.list', path);
  await call('vault.delete', 'secret/data/any');
  await call('vault.request', 'LIST /{+kv2}/metadata', { params: { kv2: 'secret' } });
  await call('vault.send', { route: 'GET /sys/policies/acl/{name}', params: { name: 'default' } });
}

async function identity(call: Call) {
  const { accessor: mount_accessor } = (await call('vault.sys.auth.list'))['approle/'];
  for (const [group, aliases, request] of [
    ['entities', 'entityAliases', {}],
    ['groups', 'groupAliases', { type: 'external' }],
  ] as const) {
    await call(`identity.${group}.write`, 'first', request);
    const { id: canonical_id } = await call(`identity.${group}.read`, 'first');
    await call(`identity.${group}.rename`, { id: canonical_id }, 'second');
    const alias = { name: 'alias', mount_accessor };
    const id = await call(`identity.${aliases}.write`, { ...alias, canonical_id });
    await call(`identity.${group}.lookup`, alias);
    await call(`identity.${aliases}.update`, id, { ...alias, name: 'other', canonical_id });
    await records(call, `identity.${aliases}`, id);
    await records(call, `identity.${group}`, 'second');
  }
  const ids: string[] = [];
  for (const name of ['from', 'to']) {
    await call('identity.entities.write', name, {});
    ids.push((await call('identity.entities.read', name)).id);
  }
  await call('identity.mergeEntities', { from_entity_ids: [ids[0]], to_entity_id: ids[1] });
}

async function transit(call: Call) {
  const input = 'text';
  await call('transit.keys.create', 'key', { exportable: true, allow_plaintext_backup: true });
  await call('transit.keys.create', 'signer', { type: 'ed25519' });
  const ciphertext = await call('transit.encrypt', 'key', input);
  await call('transit.encryptMany', 'key', [{ plaintext: input }]);
  await call('transit.keys.rotate', 'key');
  for (const method of ['decrypt', 'decryptText', 'rewrap'])
    await call(`transit.${method}`, 'key', ciphertext);
  for (const method of ['decryptMany', 'rewrapMany'])
    await call(`transit.${method}`, 'key', [{ ciphertext }]);
  const signature = await call('transit.sign', 'signer', input);
  await call('transit.signMany', 'signer', [{ input }]);
  await call('transit.verify', 'signer', { input, signature });
  await call('transit.verifyMany', 'signer', [{ input, signature }]);
  const hmac = await call('transit.hmac', 'key', input);
  await call('transit.hmacMany', 'key', [{ input }]);
  await call('transit.verifyHmac', 'key', { input, hmac });
  await call('transit.verifyHmacMany', 'key', [{ input, hmac }]);
  await call('transit.generateDataKey', 'key');
  await call('transit.generateWrappedDataKey', 'key');
  await call('transit.keys.export', 'key', 'encryption-key');
  const backup = await call('transit.keys.backup', 'key');
  await call('transit.keys.restore', 'copy', backup.reveal?.() ?? backup);
  const config = { deletion_allowed: true, min_decryption_version: 2, min_encryption_version: 2 };
  await call('transit.keys.configure', 'key', config);
  await call('transit.keys.trim', 'key', 2);
  await records(call, 'transit.keys', 'key');
}

async function certificates(call: Call) {
  const key = { key_type: 'ec', key_bits: 256 };
  await call('pki.generateRoot', { common_name: 'root', ttl: '240h', ...key });
  await call('pki.writeRole', 'web', { allow_any_name: true, max_ttl: '1h', ...key });
  const { serial_number } = await call('pki.issue', 'web', { common_name: 'shop.example' });
  const request = { common_name: 'mail.example', ...key };
  const { csr } = (await call('vault.write', 'pki/intermediate/generate/internal', request)).data;
  await call('pki.sign', 'web', { csr });
  await call('pki.readCertificate', serial_number);
  await call('pki.revoke', { serial_number });
  for (const method of ['listCertificates', 'readCa', 'readCaChain', 'readCrl']) await call(`pki.${method}`);
  await records(call, 'pki', 'web', 'Role');
  await call('ssh.generateCa', { key_type: 'ed25519' });
  const public_key = await call('ssh.readCa');
  await call('ssh.writeRole', 'admin', { key_type: 'ca', allow_user_certificates: true, allowed_users: '*' });
  await call('ssh.sign', 'admin', { public_key, valid_principals: ['root'] });
  await records(call, 'ssh', 'admin', 'Role');
}

async function administration(call: Call) {
  await call('namespaces.create', 'team');
  await call('namespaces.patch', 'team', { custom_metadata: { a: 'b' } });
  await call('namespaces.unlock', 'team', (await call('namespaces.lock', 'team')).reveal());
  await records(call, 'namespaces', 'team');
  await call('passwordPolicies.write', 'long', 'length = 20\nrule "charset" { charset = "abc" }');
  await call('passwordPolicies.generate', 'long');
  await records(call, 'passwordPolicies', 'long');
  await call('quotas.writeRateLimit', 'all', { path: '', rate: 1000 });
  await records(call, 'quotas', 'all', 'RateLimit');
  await call('quotas.configure', { enable_rate_limit_response_headers: true });
  await call('quotas.readConfig');
}

async function database(call: Call) {
  await call('database.writeConnection', 'pg', {
    plugin_name: 'postgresql-database-plugin',
    connection_url: 'postgresql://{{username}}:{{password}}@127.0.0.1:0/postgres',
    username: 'vault',
    password: 'password',
    allowed_roles: ['*'],
  });
  await call('database.writeRole', 'app', { db_name: 'pg', creation_statements: ['CREATE ROLE "{{name}}"'] });
  for (const group of ['leases', 'vault.sys.leases']) {
    const { lease_id } = await call('database.credentials', 'app');
    for (const method of ['lookup', 'renew', 'revoke']) await call(`${group}.${method}`, lease_id);
    await call(`${group}.revokePrefix`, 'database/creds/app');
  }
  await call('database.credentials', 'app');
  for (const method of ['list', 'count', 'revokeForce']) await call(`leases.${method}`, 'database/creds/app');
  for (const method of ['listIrrevocable', 'countIrrevocable', 'tidy']) await call(`leases.${method}`);
  await call('database.writeStaticRole', 'fixed', {
    db_name: 'pg',
    username: 'fixed',
    rotation_period: '1h',
  });
  for (const method of ['staticCredentials', 'rotateStaticRole']) await call(`database.${method}`, 'fixed');
  for (const method of ['rotateRoot', 'resetConnection']) await call(`database.${method}`, 'pg');
  await records(call, 'database', 'fixed', 'StaticRole');
  await records(call, 'database', 'app', 'Role');
  await records(call, 'database', 'pg', 'Connection');
}

async function logins(call: Call, as: (token: string) => Call) {
  const create = () => call('vault.auth.token.create', { ttl: '1h', policies: ['default'] });
  const { client_token: token, accessor } = await create();
  for (const method of ['lookup', 'renew']) {
    await call(`vault.auth.token.${method}`, token);
    await call(`vault.auth.token.${method}Accessor`, accessor);
    await as(token)(`vault.auth.token.${method}Self`);
  }
  await call('vault.sys.capabilities.self', ['secret/data/app']);
  await call('vault.sys.capabilities.ofToken', token, ['secret/data/app']);
  await call('vault.sys.capabilities.ofAccessor', accessor, ['secret/data/app']);
  await call('vault.auth.token.accessors');
  await as(token)('vault.auth.token.revokeSelf');
  await call('vault.auth.token.revoke', (await create()).client_token);
  await call('vault.auth.token.revokeOrphan', (await create()).client_token);
  await call('vault.auth.token.revokeAccessor', (await create()).accessor);
  await call('vault.auth.token.createWrapped', { policies: ['default'] }, { ttl: '5m' });
  await call('vault.auth.token.roles.write', 'ci', { allowed_policies: ['app'] });
  await records(call, 'vault.auth.token.roles', 'ci');

  const approle: Call = (method, ...args) => call(`vault.auth.approle.${method}`, 'app', ...args);
  await approle('writeRole', { token_ttl: '1h' });
  await approle('writeRoleId', 'role-id');
  await approle('readRoleId');
  const { secret_id } = await approle('createSecretId', {});
  await as('none')('vault.auth.approle.login', { role_id: 'role-id', secret_id });
  await approle('createWrappedSecretId', {}, { ttl: '5m' });
  const { secret_id_accessor } = await approle('createCustomSecretId', { secret_id: 'custom-secret-id' });
  await approle('listSecretIdAccessors');
  for (const method of ['lookup', 'destroy']) {
    await approle(`${method}SecretId`, secret_id);
    await approle(`${method}SecretIdAccessor`, secret_id_accessor);
  }
  await records(call, 'vault.auth.approle', 'app', 'Role');
}
