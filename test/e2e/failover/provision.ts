import { dataOf, until, waitForLeader } from './cluster-state.ts';
import type { Testbed } from './testbed.ts';

/** The data of the secret `secret/app`. */
export const appSecret = { password: 'example' } as const;

const policy = `
  path "secret/*" { capabilities = ["create", "read", "update"] }
  path "database/creds/*" { capabilities = ["read"] }
  path "sys/policies/acl/writes-*" { capabilities = ["create", "update"] }
  path "sys/leases/revoke" { capabilities = ["update"] }`;

export interface Credentials {
  /** A token that outlives the test. */
  readonly token: string;
  readonly roleId: string;
  readonly secretId: string;
}

/** Creates the secret, and an AppRole and a database role whose tokens and leases have this TTL. */
export async function provision(testbed: Testbed, ttlMs: number): Promise<Credentials> {
  const leader = await waitForLeader(testbed);
  const post = <Data>(path: string, body: object): Promise<Data> => dataOf(leader, 'POST', path, body);
  const ttl = `${ttlMs / 1000}s`;
  await post('sys/mounts/secret', { type: 'kv', options: { version: '2' } });
  await post('sys/policies/acl/app', { policy });
  await post('sys/auth/approle', { type: 'approle' });
  await post('auth/approle/role/app', { role_id: 'app', token_policies: ['app'], token_ttl: ttl });
  const { secret_id } = await post<{ secret_id: string }>('auth/approle/role/app/secret-id', {});
  await post('sys/mounts/database', { type: 'database' });
  await post('database/config/influx', {
    plugin_name: 'influxdb-database-plugin',
    allowed_roles: '*',
    host: '127.0.0.1',
    port: testbed.databasePort,
    username: 'root',
    password: 'root',
    tls: false,
  });
  await post('database/roles/app', {
    db_name: 'influx',
    creation_statements: `CREATE USER "{{username}}" WITH PASSWORD '{{password}}'`,
    revocation_statements: 'DROP USER "{{username}}"',
    default_ttl: ttl,
    max_ttl: '1h',
  });
  // A new KV mount rejects requests until it has upgraded itself.
  await until(testbed, 'the KV mount is ready', () => post('secret/config', { max_versions: 10_000 }));
  await post('secret/data/app', { data: appSecret });
  const created = await leader.request('POST', 'auth/token/create', { policies: ['app'], ttl: '2h' });
  return { token: JSON.parse(created.text).auth.client_token, roleId: 'app', secretId: secret_id };
}
