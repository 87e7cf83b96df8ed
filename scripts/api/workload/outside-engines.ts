import type { OperationName } from '../operation.ts';
import type { Recorder } from '../recorder.ts';
import { serviceAccountToken, startLdap, startRedis, startWebServices } from './stand-ins.ts';

/** Reads that make the server call a stand-in of this file, which listens only during its own workload. */
export const needsStandIn: RegExp = /^(?:database|rabbitmq|ldap) read creds\//;

/** Credentials for databases; the plugin speaks to a stand-in. */
export async function exerciseDatabase(recorder: Recorder): Promise<void> {
  await using redis = await startRedis();
  const { read, write, list, delete: remove } = recorder.at('database');
  const allowed_roles = ['*'];
  const place = { host: '127.0.0.1', port: redis.port, username: 'root', password: 'demo' };
  await write('config/{name}', { name: 'db', plugin_name: 'redis-database-plugin', allowed_roles, ...place });
  await read('config/{name}', { name: 'db' });
  const role = { db_name: 'db', creation_statements: ['["+@read"]'], default_ttl: '1h', max_ttl: '2h' };
  await write('roles/{name}', { name: 'app', ...role });
  await write('static-roles/{name}', {
    name: 'fixed',
    db_name: 'db',
    username: 'ada',
    rotation_period: '24h',
  });
  const scheduled = { name: 'scheduled', db_name: 'db', username: 'bob', rotation_schedule: '0 0 1 1 *' };
  await write('static-roles/{name}', scheduled);
  for (const path of ['static-roles/{name}', 'static-creds/{name}']) await read(path, { name: 'scheduled' });
  await remove('static-roles/{name}', { name: 'scheduled' });
  await read('static-roles/{name}', { name: 'fixed' });
  await write('reload/{plugin_name}', { plugin_name: 'missing' });
  for (const path of ['config', 'roles', 'static-roles']) await list(path);
  await read('creds/{name}', { name: 'app' });
  await renewLease(recorder);
  await read('static-creds/{name}', { name: 'fixed' });
  await write('rotate-role/{name}', { name: 'fixed' });
  await write('rotate-root/{name}', { name: 'db' });
  await write('reset/{name}', { name: 'db' });
  await write('reload/{plugin_name}', { plugin_name: 'redis-database-plugin' });
  await readAndDelete(recorder, name => !name.startsWith('database'));
}

/** Database credentials have a renewable lease, so the renewal endpoints are recorded here. */
async function renewLease(recorder: Recorder): Promise<void> {
  const { list, write } = recorder.at('sys');
  const prefix = 'database/creds/app';
  const { keys } = (await list('leases/lookup/{prefix}', { prefix })) as unknown as {
    keys?: readonly string[];
  };
  const lease_id = `${prefix}/${keys?.[0]}`;
  await write('leases/lookup', { lease_id });
  for (const path of ['leases/renew', 'renew']) {
    await write(path, { lease_id });
    await write(`${path}/{url_lease_id}`, { url_lease_id: lease_id });
  }
}

/** Users of a message broker, and tokens of Kubernetes. */
export async function exerciseWebServices(recorder: Recorder): Promise<void> {
  await using services = await startWebServices();
  const address = `http://127.0.0.1:${services.port}`;
  const rabbit = recorder.at('rabbitmq');
  await rabbit.write('config/connection', { connection_uri: address, username: 'root', password: 'demo' });
  await rabbit.write('config/lease', { ttl: 3600, max_ttl: 7200 });
  await rabbit.write('roles/{name}', { name: 'app', tags: 'monitoring', vhosts: '{"/":{"read":".*"}}' });
  await rabbit.read('creds/{name}', { name: 'app' });
  await rabbit.list('roles');

  const cluster = recorder.at('kubernetes');
  await cluster.write('config', {
    kubernetes_host: address,
    service_account_jwt: 'demo',
    disable_local_ca_jwt: true,
  });
  const account = { service_account_name: 'app', allowed_kubernetes_namespaces: ['*'] };
  await cluster.write('roles/{name}', { name: 'app', ...account });
  await cluster.write('creds/{name}', { name: 'app', kubernetes_namespace: 'default' });
  await cluster.list('roles');

  const { certificate: kubernetes_ca_cert } = await recorder
    .at('pki')
    .read('cert/{serial}', { serial: 'ca' });
  const logins = recorder.at('auth/kubernetes');
  const reviewer = {
    token_reviewer_jwt: serviceAccountToken(),
    kubernetes_ca_cert,
    disable_local_ca_jwt: true,
  };
  await logins.write('config', { kubernetes_host: address, ...reviewer });
  const names = { bound_service_account_names: ['app'], bound_service_account_namespaces: ['default'] };
  await logins.write('role/{name}', { name: 'app', ...names, token_policies: ['default'] });
  await logins.list('role');
  await logins.write('login', { role: 'app', jwt: serviceAccountToken() });
  await readAndDelete(recorder, name => !/^(?:rabbitmq|kubernetes|auth\/kubernetes)/.test(name));
}

/** LDAP, as an auth method and as a secrets engine. */
export async function exerciseLdap(recorder: Recorder): Promise<void> {
  await using ldap = await startLdap();
  const url = `ldap://127.0.0.1:${ldap.port}`;
  const bind = { binddn: 'cn=root', bindpass: 'demo', userdn: 'ou=people' };
  const logins = recorder.at('auth/ldap');
  await logins.write('config', { url, userdn: 'ou=people', userattr: 'cn', token_policies: ['default'] });
  await logins.write('users/{name}', { name: 'ada', policies: ['default'] });
  await logins.write('groups/{name}', { name: 'ops', policies: ['default'] });
  await logins.write('login/{username}', { username: 'ada', password: 'demo' });
  await logins.write('config', { url, ...bind });
  await logins.write('config/rotate-root');
  for (const path of ['users', 'groups']) await logins.list(path);

  const { read, write, list } = recorder.at('ldap');
  await write('config', { url, ...bind });
  await write('static-role/{name}', { name: 'ada', dn: 'cn=ada', username: 'ada', rotation_period: '24h' });
  const ldif = 'dn: cn={{.Username}}\nobjectClass: person\ncn: {{.Username}}\nuserPassword: {{.Password}}';
  const removal = 'dn: cn={{.Username}}\nchangetype: delete';
  await write('role/{name}', { name: 'app', creation_ldif: ldif, deletion_ldif: removal, default_ttl: '1h' });
  await read('creds/{name}', { name: 'app' });
  await read('static-cred/{name}', { name: 'ada' });
  const set = { name: 'set', service_account_names: ['one@example', 'two@example'] };
  await write('library/{name}', set);
  for (const path of ['static-role', 'role', 'library']) await list(path);
  const { service_account_name } = await write('library/{name}/check-out', { name: 'set' });
  await read('library/{name}/status', { name: 'set' });
  await write('library/{name}/check-in', { name: 'set', service_account_names: [service_account_name] });
  await write('library/manage/{name}/check-in', { name: 'set', service_account_names: ['two@example'] });
  await write('rotate-role/{name}', { name: 'ada' });
  await write('rotate-root');
  await readAndDelete(recorder, name => !/^(?:auth\/)?ldap/.test(name));
}

/** Finishes the workload of an engine while its stand-in still listens. */
async function readAndDelete(recorder: Recorder, leaveOut: (name: OperationName) => boolean): Promise<void> {
  await recorder.readAll(leaveOut);
  await recorder.sweep(['delete'], leaveOut);
}
