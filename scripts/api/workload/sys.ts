import type { Recorder } from '../recorder.ts';

/** The `sys` operations that do not disturb the rest of the workload. */
export async function exerciseSys(recorder: Recorder): Promise<void> {
  const { read, write, patch, list, delete: remove } = recorder.at('sys');
  await write('audit/{path}', { path: 'log', type: 'file', options: { file_path: 'discard' } });
  await write('audit-hash/{path}', { path: 'log', input: 'x' });
  await read('audit');
  await write('mounts/{path}', { path: 'other/place', type: 'transit', config: { default_lease_ttl: '1h' } });
  await write('mounts/{path}/tune', {
    path: 'other/place',
    description: 'x',
    audit_non_hmac_request_keys: ['a'],
  });
  await read('mounts/{path}', { path: 'other/place' });
  await read('mounts/{path}/tune', { path: 'other/place' });
  const { migration_id } = await write('remount', { from: 'other/place', to: 'new/place' });
  await read('remount/status/{migration_id}', { migration_id });
  await write('auth/{path}', { path: 'people', type: 'userpass' });
  await write('auth/{path}/tune', { path: 'people', description: 'x', token_type: 'default-service' });
  await write('mounts/auth/{path}/tune', { path: 'people', description: 'x' });
  await read('auth/{path}', { path: 'people' });
  await read('auth/{path}/tune', { path: 'people' });
  await read('internal/ui/mounts/{path}', { path: 'new/place' });

  const policy = 'path "secret/*" { capabilities = ["read"] }';
  for (const path of ['policies/acl/{name}', 'policy/{name}']) {
    await write(path, { name: 'app', policy });
    await read(path, { name: 'app' });
  }
  await patch('policies/acl/{name}', { name: 'app', policy });
  for (const path of ['policies/acl', 'policy', 'policies/password', 'policies/detailed/acl'])
    await list(path);
  await write('policies/password/{name}', {
    name: 'short',
    policy: 'length = 8\nrule "charset" { charset = "abc" }',
  });
  await read('policies/password/{name}/generate', { name: 'short' });
  const paths = ['secret/a', 'sys/seal'];
  await write('capabilities-self', { paths });
  const { client_token: token, accessor } = await recorder.at('auth/token').write('create', { ttl: '1h' });
  await write('capabilities', { token, paths });
  await write('capabilities-accessor', { accessor, paths });

  await exerciseWrapping(recorder);
  await exerciseLeases(recorder);
  await exerciseKeys(recorder);

  await write('config/cors', { allowed_origins: ['https://app.example'], allowed_headers: ['X-A'] });
  await write('config/auditing/request-headers/{header}', { header: 'X-Demo', hmac: true });
  await read('config/auditing/request-headers/{header}', { header: 'X-Demo' });
  await write('config/ui/headers/{header}', { header: 'X-Demo', values: ['x'] });
  await read('config/ui/headers/{header}', { header: 'X-Demo' });
  await list('config/ui/headers');
  await write('config/reload/{subsystem}', { subsystem: 'license' });
  await write('quotas/config', { enable_rate_limit_response_headers: true });
  await write('quotas/rate-limit/{name}', { name: 'all', rate: 100_000, path: '' });
  await read('quotas/rate-limit/{name}', { name: 'all' });
  await list('quotas/rate-limit');
  await write('loggers', { level: 'info' });
  await write('loggers/{name}', { name: 'core', level: 'info' });
  await read('loggers/{name}', { name: 'core' });
  // The encoded token is the token XORed with the OTP.
  await write('decode-token', { encoded_token: Buffer.from('\0\0\0').toString('base64'), otp: 'abc' });
  await write('tools/hash', { input: 'eA==' });
  await write('tools/hash/{urlalgorithm}', { urlalgorithm: 'sha2-512', input: 'eA==' });
  await write('tools/random', { bytes: 8 });
  await write('tools/random/{urlbytes}', { urlbytes: '8' });
  await write('tools/random/{source}', { source: 'all' });
  await write('tools/random/{source}/{urlbytes}', { source: 'all', urlbytes: '8' });
  await write('plugins/reload/backend', { plugin: 'transit' });
  await write('plugins/reload/{type}/{name}', { type: 'secret', name: 'transit' });
  await write('plugins/pins/{type}/{name}', { type: 'secret', name: 'transit', version: 'v1.0.0' });
  await read('plugins/catalog/{type}/{name}', { type: 'secret', name: 'transit' });
  await list('plugins/catalog/{type}', { type: 'secret' });
  await write('internal/counters/config', { enabled: 'default' });
  await read('internal/counters/activity/export', { start_time: 0 });
  await write('internal/specs/openapi', { context: 'x' });
  await read('internal/inspect/router/{tag}', { tag: 'root' });
  await read('internal/inspect/request');
  for (const path of ['pprof/profile', 'pprof/trace']) await read(path, { seconds: 1 });
  await write('activation-flags/force-identity-deduplication/activate');

  await write('namespaces/{path}', { path: 'team', custom_metadata: { 'a-label': 'x' } });
  await patch('namespaces/{path}', { path: 'team', custom_metadata: { 'b-label': 'x' } });
  await read('namespaces/{path}', { path: 'team' });
  await list('namespaces');
  const { unlock_key } = await write('namespaces/api-lock/lock/{path}', { path: 'team' });
  await write('namespaces/api-lock/unlock/{path}', { path: 'team', unlock_key });
  const inside = recorder.at('sys', { 'X-Vault-Namespace': 'team' });
  const { unlock_key: second } = await inside.write('namespaces/api-lock/lock');
  await inside.write('namespaces/api-lock/unlock', { unlock_key: second });
  await read('namespaces/{path}/seal-status', { path: 'team' });
  await remove('namespaces/{path}', { path: 'team' });
  await write('workflows/manage/{path}', { path: 'greet', workflow, allow_unauthenticated: false });
  await write('workflows/manage/{path}', { path: 'team/greet', workflow });
  await write('policies/acl/{name}', { name: 'team/app', policy });
  await list('policies/acl/{name}', { name: 'team' });
  await write('workflows/execute/{path}', { path: 'greet' });
  await write('workflows/trace/{path}', { path: 'greet' });
}

const workflow = `
input {}
flow "main" {
  request "mounts" {
    operation = "read"
    path = "sys/mounts"
  }
}
output {
  data = { answer = "done" }
}
`;

async function exerciseWrapping(recorder: Recorder): Promise<void> {
  const { write, read } = recorder.at('sys');
  const { write: writeWrapped } = recorder.at('sys', { 'X-Vault-Wrap-TTL': '5m' });
  const wrap = async (): Promise<string | undefined> =>
    (await writeWrapped('wrapping/wrap', { 'a-value': 'x' }))['token'];
  for (const path of ['lookup', 'rewrap', 'unwrap']) await write(`wrapping/${path}`, { token: await wrap() });
  await read('wrapping/lookup', { token: await wrap() });
}

async function exerciseLeases(recorder: Recorder): Promise<void> {
  const { write, list, read } = recorder.at('sys');
  await recorder.at('auth/userpass').write('login/{username}', { username: 'bob', password: 'demo' });
  const prefix = 'auth/userpass/login/bob';
  const { keys } = (await list('leases/lookup/{prefix}', { prefix })) as unknown as {
    keys?: readonly string[];
  };
  const lease_id = `${prefix}/${keys?.[0]}`;
  await read('leases/count', { type: 'irrevocable' });
  await read('leases', { type: 'irrevocable' });
  await write('leases/revoke', { lease_id });
  await write('revoke', { lease_id });
  for (const path of ['leases/revoke/{url_lease_id}', 'revoke/{url_lease_id}'])
    await write(path, { url_lease_id: lease_id });
  for (const kind of ['revoke-prefix', 'revoke-force']) {
    for (const path of [`leases/${kind}/{prefix}`, `${kind}/{prefix}`]) await write(path, { prefix });
  }
  await write('leases/tidy');
}

/** Each key ceremony is started and then cancelled, so that the workload's own keys stay valid. */
async function exerciseKeys(recorder: Recorder): Promise<void> {
  const { read, write, delete: remove } = recorder.at('sys');
  await read('seal-status');
  for (const path of ['rekey', 'rotate/root', 'rekey-recovery-key', 'rotate/recovery']) {
    await write(`${path}/init`, { secret_shares: 1, secret_threshold: 1 });
    await read(`${path}/init`);
    await remove(`${path}/init`);
  }
  for (const path of ['generate-root', 'generate-root/attempt', 'generate-root-token/attempt']) {
    await write(path);
    await read(path);
    await remove(path);
  }
  await write('rotate');
  await write('rotate/keyring');
  await write('rotate/root');
  await write('rotate/config', { interval: '8760h' });
  await write('rotate/keyring/config', { interval: '8760h' });
  await write('storage/raft/autopilot/configuration', { max_trailing_logs: 1000 });
  await write('storage/raft/bootstrap/challenge', { server_id: 'node2' });
  await write('unseal', { reset: true });
}

/** The last stop: the node steps down, is sealed, and is unsealed again. */
export async function exerciseSeal(recorder: Recorder, keys: readonly string[]): Promise<void> {
  const { read, write } = recorder.at('sys');
  await read('storage/raft/snapshot');
  // The step-down produces log output for the monitor.
  await Promise.all([read('monitor'), write('step-down')]);
  // One node elects itself again within seconds.
  await new Promise(resolve => setTimeout(resolve, 15_000));
  await write('seal');
  await read('seal-status');
  await write('unseal', { reset: true });
  await read('health', { sealedcode: 200 });
  for (const key of keys) await write('unseal', { key });
  // The node is a standby until it has elected itself.
  await read('leader');
  await read('health', { standbyok: true });
}
