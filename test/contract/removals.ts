/** Each kind of removal, for a standby that does not know what is removed. */
import type { VaultClient } from '../../src/client.ts';
import { identity } from '../../src/engines/index.ts';

export interface Removal {
  remove(vault: VaultClient): Promise<unknown>;
  /** The same request, for a client that does nothing about standbys. */
  readonly raw: readonly [method: string, path: string, body?: object];
  /** Rejects, or returns nothing, once it is gone. */
  find(): Promise<unknown>;
}

type Create = (leader: VaultClient, name: string) => Promise<Removal>;

const secret =
  (
    remove: (kv: ReturnType<VaultClient['kv']>, name: string) => Promise<unknown>,
    method: string,
    kind: string,
  ): Create =>
  async (leader, name) => {
    await leader.kv('secret').write(name, { password: 'example' });
    return {
      remove: vault => remove(vault.kv('secret'), name),
      raw:
        method === 'POST'
          ? [method, `secret/${kind}/${name}`, { versions: [1] }]
          : [method, `secret/${kind}/${name}`],
      find: () => leader.kv('secret').get(name),
    };
  };

const atPath =
  (
    pathOf: (name: string) => string,
    fields: object,
    remove?: (vault: VaultClient, name: string) => Promise<unknown>,
  ): Create =>
  async (leader, name) => {
    const path = pathOf(name);
    await leader.write(path, fields);
    return {
      remove: vault => (remove ? remove(vault, name) : vault.delete(path)),
      raw: ['DELETE', path],
      find: () => leader.read(/^sys\/(?:mounts|auth)\//.test(path) ? `${path}/tune` : path),
    };
  };

const token =
  (operation: 'revoke' | 'revoke-accessor'): Create =>
  async leader => {
    const { client_token: token, accessor } = await leader.auth.token.create({ policies: ['default'] });
    const byToken = operation === 'revoke';
    return {
      remove: ({ auth }) => (byToken ? auth.token.revoke(token) : auth.token.revokeAccessor(accessor)),
      raw: ['POST', `auth/token/${operation}`, byToken ? { token } : { accessor }],
      find: () => leader.auth.token.lookup(token),
    };
  };

/** The second value says whether a standby confirms the raw request without applying it. */
export const removals: readonly (readonly [string, boolean, Create])[] = [
  ['kv.delete', true, secret((kv, name) => kv.delete(name), 'DELETE', 'data')],
  [
    'kv.delete of a version',
    true,
    secret((kv, name) => kv.delete(name, { versions: [1] }), 'POST', 'delete'),
  ],
  ['kv.destroy', true, secret((kv, name) => kv.destroy(name, [1]), 'POST', 'destroy')],
  ['kv.deleteMetadata', true, secret((kv, name) => kv.deleteMetadata(name), 'DELETE', 'metadata')],
  [
    'approle.destroySecretId',
    true,
    async leader => {
      const { secret_id } = await leader.auth.approle().createSecretId('app');
      return {
        remove: vault => vault.auth.approle().destroySecretId('app', secret_id),
        raw: ['POST', 'auth/approle/role/app/secret-id/destroy', { secret_id }],
        find: () => leader.auth.approle().lookupSecretId('app', secret_id),
      };
    },
  ],
  [
    'approle.deleteRole',
    true,
    atPath(
      name => `auth/approle/role/${name}`,
      { token_ttl: 60 },
      (vault, name) => vault.auth.approle().deleteRole(name),
    ),
  ],
  ['token.revoke', true, token('revoke')],
  ['token.revokeAccessor', true, token('revoke-accessor')],
  [
    'entities.delete',
    true,
    atPath(
      name => `identity/entity/name/${name}`,
      {},
      (vault, name) => identity(vault).entities.delete(name),
    ),
  ],
  ['vault.delete of a group', true, atPath(name => `identity/group/name/${name}`, {})],
  [
    'sys.mounts.disable',
    true,
    atPath(
      name => `sys/mounts/${name}`,
      { type: 'kv' },
      (vault, name) => vault.sys.mounts.disable(name),
    ),
  ],
  [
    'sys.auth.disable',
    true,
    atPath(
      name => `sys/auth/${name}`,
      { type: 'userpass' },
      (vault, name) => vault.sys.auth.disable(name),
    ),
  ],
  [
    'sys.policies.delete',
    false,
    atPath(
      name => `sys/policies/acl/${name}`,
      { policy: '# none' },
      (vault, name) => vault.sys.policies.delete(name),
    ),
  ],
  [
    'sys.leases.revoke',
    false,
    async leader => {
      const { lease_id } = await leader.write('pki/issue/app', { common_name: 'app' });
      return {
        remove: vault => vault.sys.leases.revoke(lease_id),
        raw: ['POST', 'sys/leases/revoke', { lease_id }],
        find: () => leader.sys.leases.lookup(lease_id),
      };
    },
  ],
];
