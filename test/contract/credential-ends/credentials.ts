import { database, pki, transit } from '../../../src/engines/index.ts';
import type { VaultClient } from '../../../src/index.ts';
import type { ClusterNode } from '../../../src/lifecycle/index.ts';
import { createUserSql } from '../../servers/start-postgres.ts';
import type { Users } from '../database-users.ts';
import { unique } from '../shared.ts';

/** Something that a server has issued or stored. `works` proves that with a login or a read. */
export interface Credential {
  works(): Promise<boolean>;
}

type Named<Name extends string> = Credential & Record<Name, string>;
type Pki = ReturnType<typeof pki>;

interface Role {
  readonly mount: string;
  readonly api: ReturnType<VaultClient['auth']['approle']>;
  readonly role_id: string;
  logsIn(secret_id: string): Promise<boolean>;
}

export interface Site {
  readonly root: VaultClient;
  readonly token: string;
  readonly nodes: readonly ClusterNode[];
  users(): Promise<Users>;
}

const succeeds = (work: Promise<unknown>): Promise<boolean> =>
  work.then(
    () => true,
    error => {
      if (!['PERMISSION_DENIED', 'CREDENTIALS_REJECTED', 'NOT_FOUND', 'INVALID_REQUEST'].includes(error.code))
        throw error;
      return false;
    },
  );

export const tokenWorks = (root: VaultClient, token: string): Promise<boolean> =>
  succeeds(root.withToken(token).auth.token.lookupSelf());

/** The maximum TTL of each mount is one day. */
const config = { max_lease_ttl: 86_400 };

export async function mounted(root: VaultClient, type: string): Promise<string> {
  const mount = unique(type);
  await root.sys.mounts.enable(mount, { type, config });
  return mount;
}

export async function token({ root }: Site): Promise<Named<'token' | 'accessor'>> {
  const { client_token, accessor } = await root.auth.token.create({ policies: ['default'], ttl: '1h' });
  return { token: client_token, accessor, works: () => tokenWorks(root, client_token) };
}

/** Returns the role `app` of a new AppRole mount. */
export async function appRole({ root }: Site, role: object = {}): Promise<Role> {
  const mount = unique('approle');
  await root.sys.auth.enable(mount, { type: 'approle', config });
  const api = root.auth.approle(mount);
  await api.writeRole('app', { token_ttl: '1h', ...role });
  const role_id = await api.readRoleId('app');
  return { mount, api, role_id, logsIn: (secret_id: string) => succeeds(api.login({ role_id, secret_id })) };
}

export async function secretId(site: Site, role?: object): Promise<Role & Named<'secret_id' | 'accessor'>> {
  const app = await appRole(site, role);
  const { secret_id, secret_id_accessor: accessor } = await app.api.createSecretId('app');
  return { ...app, secret_id, accessor, works: () => app.logsIn(secret_id) };
}

export async function login(site: Site): Promise<Named<'mount' | 'entity_id'>> {
  const { mount, api, role_id, secret_id } = await secretId(site);
  const { client_token, entity_id } = await api.login({ role_id, secret_id });
  return { mount, entity_id, works: () => tokenWorks(site.root, client_token) };
}

export async function databaseRole({
  root,
  users: start,
}: Site): Promise<{ mount: string; api: ReturnType<typeof database>; users: Users }> {
  const [users, mount] = [await start(), await mounted(root, 'database')];
  const api = database(root, mount);
  await api.writeConnection('db', { ...users.connection, allowed_roles: ['*'] });
  await api.writeRole('app', { db_name: 'db', creation_statements: [createUserSql], default_ttl: '1h' });
  return { mount, api, users };
}

export async function databaseUser(site: Site): Promise<Named<'mount' | 'lease_id'>> {
  const { mount, users } = await databaseRole(site);
  const { lease_id, data } = await site.root.read<{ username: string; password: string }>(
    `${mount}/creds/app`,
  );
  return { mount, lease_id, works: () => users.canLogIn(data) };
}

export async function authority({ root }: Site): Promise<Pki> {
  const api = pki(root, await mounted(root, 'pki'));
  await api.generateRoot({ common_name: 'root', key_type: 'ec', ttl: '23h' });
  await api.writeRole('web', { allow_any_name: true, key_type: 'ec', max_ttl: '12h' });
  return api;
}

export async function certificate(site: Site): Promise<Named<'serial_number'> & { api: Pki }> {
  const api = await authority(site);
  const { serial_number } = await api.issue('web', { common_name: 'a.example', ttl: '1h' });
  return {
    api,
    serial_number,
    works: async () => !(await api.readCertificate(serial_number)).revocation_time,
  };
}

export const secret =
  (type: 'kv' | 'kv-v2') =>
  async ({ root }: Site): Promise<Named<'mount'>> => {
    const mount = await mounted(root, type);
    await root.secrets(mount).write('app', { password: 'a' });
    return { mount, works: () => succeeds(root.secrets(mount).get('app')) };
  };

export async function transitKey({
  root,
}: Site): Promise<Credential & Pick<ReturnType<typeof transit>, 'keys'>> {
  const { keys } = transit(root, await mounted(root, 'transit'));
  await keys.create('app');
  await keys.configure('app', { deletion_allowed: true });
  return { keys, works: () => succeeds(keys.read('app')) };
}
