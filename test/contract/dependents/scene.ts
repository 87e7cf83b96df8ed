import type { RawClient } from '../raw-client.ts';
import { unique } from '../shared.ts';
import type { Testbed } from './testbed.ts';

/** Everything that one row of the table may change. Rows share nothing but the server. */
export interface Scene {
  readonly testbed: Testbed;
  /** The root token, in the scene's namespace. */
  readonly admin: RawClient;
  /** The name of its policy, token role, entity, group and namespace. */
  readonly name: string;
  /** The paths of its mounts, which a move changes. */
  readonly mounts: { approle: string; database: string };
  readonly roleId: string;
  /** The secret ID of every login. */
  readonly secretId: string;
  readonly entityId: string;
  /** A token from an AppRole login, which creates the tokens that do not log in. */
  readonly parent: string;
}

export interface SceneOptions {
  readonly inNamespace?: boolean;
  /** The limits of the secret ID with which the parent and the other tokens log in. */
  readonly secretIdLimits?: { readonly ttl?: number; readonly num_uses?: number };
}

/** The ways in which a token gets a permission. Each lets it read the policy `<name>-<source>`. */
export const sources = ['policy', 'entity', 'group', 'alias'] as const;

export async function createScene(
  testbed: Testbed,
  { inNamespace, secretIdLimits }: SceneOptions,
): Promise<Scene> {
  const name = unique('scene');
  if (inNamespace) await testbed.root.write(`sys/namespaces/${name}`);
  const admin = inNamespace ? testbed.root.in(name) : testbed.root;
  const mounts = { approle: `auth/${name}-approle`, database: `${name}-database` };
  const roleId = `${name}-alias`;

  await testbed.mountDatabase(admin, mounts.database);
  await admin.write(`sys/${mounts.approle}`, { type: 'approle' });
  // A row tries many secret IDs, and a lockout would hide why each is rejected.
  await admin.write(`sys/${mounts.approle}/tune`, { user_lockout_config: { lockout_disable: true } });
  await admin.write(`${mounts.approle}/role/app`, {
    role_id: roleId,
    token_policies: [name],
    token_ttl: '8h',
  });
  const { accessor } = (await admin.read(`sys/${mounts.approle}`)).data;

  const writePolicy = (policy: string, paths: string[]) =>
    admin.write(`sys/policies/acl/${policy}`, {
      policy: paths.map(path => `path "${path}" { capabilities = ["read", "update"] }`).join('\n'),
    });
  for (const source of sources)
    await writePolicy(`${name}-${source}`, [`sys/policies/acl/${name}-${source}`]);
  await writePolicy(name, [
    `${name}-*`,
    `auth/${name}-*`,
    'auth/token/create*',
    `sys/policies/acl/${name}-policy`,
    `sys/policies/acl/{{identity.entity.aliases.${accessor}.name}}`,
  ]);

  const secretId = String(
    (await admin.write(`${mounts.approle}/role/app/secret-id`, secretIdLimits)).data['secret_id'],
  );
  const { auth } = await admin.write(`${mounts.approle}/login`, { role_id: roleId, secret_id: secretId });
  const scene = {
    testbed,
    admin,
    name,
    mounts,
    roleId,
    secretId,
    entityId: auth.entity_id,
    parent: auth.client_token,
  };
  // The fake has no identity endpoints in a namespace.
  if (!inNamespace) await setUpEntity(scene);
  return scene;
}

async function setUpEntity({ admin, name, entityId, roleId }: Scene): Promise<void> {
  await admin.write(`identity/entity/id/${entityId}`, { name, policies: [`${name}-entity`] });
  await admin.write('identity/group', { name, policies: [`${name}-group`], member_entity_ids: [entityId] });
  const { accessor } = (await admin.read('sys/auth/token')).data;
  await admin.write('identity/entity-alias', {
    name: roleId,
    canonical_id: entityId,
    mount_accessor: accessor,
  });
}
