import type { Cells, Holder, HolderOptions } from './columns.ts';
import type { Scene, SceneOptions } from './scene.ts';
import { type Kind, kinds } from './tokens.ts';

type Effect = Partial<Cells>;
type Change = (scene: Scene, holders: readonly Holder[]) => Promise<unknown>;

export interface Row extends SceneOptions, HolderOptions {
  readonly when: string;
  readonly change?: Change;
  /** The kinds of token to create, and the cells in which each differs from `baseline`. */
  readonly effects: Partial<Record<Kind, Effect>>;
  /** When the short TTLs of the row have passed. The default is `defaultWaitMs`. */
  readonly waitMs?: number;
}

export const defaultWaitMs = 3000;

/** The cells of a token to which nothing has happened. */
export function baseline(kind: Kind, { inNamespace }: Row): Cells {
  const withEntity = inNamespace ? 'policy alias' : 'policy entity group alias';
  return {
    token: '8h',
    permissions: kind === 'orphan' ? 'policy' : withEntity,
    renewal: '8h',
    child: '8h',
    cubbyhole: 'ok',
    lease: '4h',
    databaseUser: 'exists',
    leaseRenewal: kind.startsWith('batch') ? '8h' : '12h',
    newLease: '4h',
    secretId: 'ok',
    wrappedData: 'ok',
    wrappedLease: 'ok',
    wrappedSecretId: 'ok',
  };
}

const unaffected: Effect = {};
const denied: Effect = {
  token: '403',
  permissions: '',
  renewal: '403',
  child: '403',
  cubbyhole: '403',
  newLease: '403',
};
const leaseRevoked: Effect = {
  lease: '400 invalid lease',
  databaseUser: 'dropped',
  leaseRenewal: '400 lease not found',
};
const revoked: Effect = { ...denied, ...leaseRevoked };
const pastMaxTtl: Effect = { renewal: '500 1 error occurred: * past the max TTL, cannot renew' };
const badSecretId: Effect = { secretId: '400 invalid role or secret ID' };
const badWrapper = '400 wrapping token is not valid or does not exist';
const tokenNotRenewed = '500 1 error occurred: * failed to renew entry:';
const leaseNotRenewed = '400 failed to renew entry: resp: (*logical.Response)(nil) err:';

const children: Kind[] = ['service child', 'batch child', 'use-limited child'];
const logins: Kind[] = ['service login', 'batch login'];

function each(some: readonly Kind[], effect: Effect): Row['effects'] {
  return Object.fromEntries(some.map(kind => [kind, effect]));
}

/** A batch token is not stored, so only the loss of its parent can revoke it. */
function authMountRevoked(more: Effect = {}): Row['effects'] {
  const common = { wrappedSecretId: badWrapper, ...more };
  return {
    ...each(['service login', 'service child', 'batch child'], { ...revoked, ...common }),
    ...each(['batch login', 'orphan'], common),
  };
}

function pathIn({ name, mounts }: Scene, template: string): string {
  const values: Record<string, string> = { name, ...mounts };
  return template.replace(/\{(\w+)\}/g, (_, key) => String(values[key]));
}

const write =
  (path: string, body?: object): Change =>
  scene =>
    scene.admin.write(pathIn(scene, path), body);
const remove =
  (path: string): Change =>
  scene =>
    scene.admin.delete(pathIn(scene, path));
const onParent =
  (action: string, body?: object): Change =>
  ({ admin, parent }) =>
    admin.write(`auth/token/${action}`, { token: parent, ...body });
const onTokens =
  (action: string, body?: object): Change =>
  ({ admin }, holders) =>
    Promise.all(holders.map(({ token }) => admin.write(`auth/token/${action}`, { token, ...body })));
const move =
  (mount: keyof Scene['mounts']): Change =>
  async ({ testbed, admin, mounts }) => {
    await testbed.move(admin, mounts[mount], `${mounts[mount]}-moved`);
    mounts[mount] += '-moved';
  };

/** Nothing shortens these TTLs, so they must cover the setup. They pass while the other rows are set up. */
const slowRows: Row[] = [
  {
    when: 'a batch token expires',
    tokenTtl: '8s',
    waitMs: 8000,
    effects: each(['batch login', 'batch child'], revoked),
  },
  {
    when: 'the secret ID of the login expires',
    secretIdLimits: { ttl: 8 },
    waitMs: 8000,
    effects: { 'service login': unaffected },
  },
];

const tokenRows: Row[] = [
  { when: 'nothing changes', effects: each(kinds, unaffected) },
  {
    when: 'a service token expires',
    change: onTokens('renew', { increment: 2 }),
    effects: each(['service login', 'use-limited child', 'orphan'], revoked),
  },
  {
    when: 'a token is revoked',
    change: onTokens('revoke'),
    effects: each(['service login', 'use-limited child', 'orphan'], revoked),
  },
  {
    when: 'a token is revoked without its children',
    change: onTokens('revoke-orphan'),
    effects: { 'service child': { ...revoked, child: '8h' } },
  },
  {
    when: 'a token is used 30 times',
    async change({ admin }, holders) {
      for (const { token } of holders)
        for (let use = 0; use < 30; use++) await admin.as(token).attempt('GET', 'auth/token/lookup-self');
    },
    effects: { 'use-limited child': revoked, 'service child': unaffected },
  },
  {
    when: 'the parent is revoked',
    change: onParent('revoke'),
    effects: { ...each(children, revoked), ...each(['orphan', 'batch token of a role'], unaffected) },
  },
  {
    when: 'the parent expires',
    change: onParent('renew', { increment: 2 }),
    effects: { ...each(children, revoked), orphan: unaffected },
  },
  {
    when: 'the parent is revoked without its children',
    change: onParent('revoke-orphan'),
    effects: { 'service child': unaffected, 'batch child': revoked },
  },
];

const tokenRole = 'auth/token/roles/{name}';
const tokenRoleRows: Row[] = [
  {
    when: 'the token role is deleted',
    change: remove(tokenRole),
    effects: {
      'service token of a role': {
        renewal: `${tokenNotRenewed} original token role "NAME" could not be found, not renewing`,
      },
      ...each(['batch token of a role', 'service child'], unaffected),
    },
  },
  {
    when: 'the token role gets a period',
    change: write(tokenRole, { token_period: '2h' }),
    effects: { 'service token of a role': { renewal: '2h' } },
  },
  {
    when: 'the token role gets a maximum TTL',
    change: write(tokenRole, { token_explicit_max_ttl: '2h' }),
    effects: { 'service token of a role': { renewal: '2h' } },
  },
  {
    when: 'the token role gets a maximum TTL that has passed',
    change: write(tokenRole, { token_explicit_max_ttl: 1 }),
    effects: { 'service token of a role': pastMaxTtl },
  },
  {
    when: 'the token role gets limits that apply only to new tokens',
    change: write(tokenRole, {
      renewable: false,
      allowed_policies: ['other'],
      token_bound_cidrs: ['192.0.2.0/24'],
    }),
    effects: { 'service token of a role': unaffected },
  },
  {
    when: "the token role's prefix is revoked",
    change: write('sys/leases/revoke-prefix/auth/token/create/{name}'),
    effects: { 'service token of a role': revoked, 'batch token of a role': unaffected },
  },
];

const appRole = '{approle}/role/app';
const appRoleRows: Row[] = [
  {
    when: 'the AppRole is deleted',
    change: remove(appRole),
    effects: {
      'service login': {
        ...badSecretId,
        renewal: `${tokenNotRenewed} role "app" does not exist during renewal`,
      },
      ...each(['batch login', 'service child'], badSecretId),
    },
  },
  {
    when: 'the AppRole is deleted and created again',
    async change(scene) {
      await scene.admin.delete(pathIn(scene, appRole));
      await scene.admin.write(pathIn(scene, appRole), { role_id: scene.roleId, token_ttl: '2h' });
    },
    effects: { 'service login': { ...badSecretId, renewal: '2h' } },
  },
  {
    when: 'the AppRole gets a period',
    change: write(appRole, { token_period: '2h' }),
    effects: { 'service login': { renewal: '2h' } },
  },
  {
    when: 'the AppRole gets a maximum TTL that has passed',
    change: write(appRole, { token_ttl: 1, token_max_ttl: 1 }),
    effects: { 'service login': pastMaxTtl, 'service child': unaffected },
  },
  {
    when: 'the AppRole gets limits that apply only to new tokens and secret IDs',
    change: write(appRole, { token_explicit_max_ttl: '2h', token_policies: ['other'], secret_id_ttl: 1 }),
    effects: { 'service login': unaffected },
  },
  {
    when: 'the AppRole gets another role ID',
    change: write(`${appRole}/role-id`, { role_id: 'other' }),
    effects: { 'service login': badSecretId },
  },
  {
    when: 'every secret ID is destroyed',
    async change(scene) {
      const path = pathIn(scene, `${appRole}/secret-id`);
      for (const secret_id_accessor of (await scene.admin.read(`${path}?list=true`)).data['keys'] as string[])
        await scene.admin.write(`${path}-accessor/destroy`, { secret_id_accessor });
    },
    effects: each(logins, badSecretId),
  },
  {
    when: 'the secret ID of the login is used up',
    secretIdLimits: { num_uses: 2 },
    effects: { 'service login': unaffected },
  },
];

const engineRevoked: Effect = { ...leaseRevoked, wrappedLease: badWrapper };
const mountRows: Row[] = [
  {
    when: 'the auth mount is disabled',
    change: remove('sys/{approle}'),
    effects: authMountRevoked({ secretId: '403' }),
  },
  { when: 'the auth mount is moved', change: move('approle'), effects: authMountRevoked() },
  {
    when: "the auth mount's prefix is revoked",
    change: write('sys/leases/revoke-prefix/{approle}'),
    effects: authMountRevoked(),
  },
  {
    when: 'the auth mount is tuned to a lower maximum TTL',
    change: write('sys/{approle}/tune', { max_lease_ttl: '2h' }),
    effects: { 'service login': { renewal: '2h' }, 'service child': unaffected },
  },
  {
    when: 'the auth mount is tuned to a maximum TTL that has passed',
    change: write('sys/{approle}/tune', { max_lease_ttl: '1s' }),
    effects: { 'service login': pastMaxTtl, 'batch login': unaffected },
  },
  {
    when: 'the secrets engine is disabled',
    change: remove('sys/mounts/{database}'),
    effects: each(logins, {
      ...engineRevoked,
      newLease: '404 no handler for route "NAME-database/creds/app". route entry not found.',
    }),
  },
  { when: 'the secrets engine is moved', change: move('database'), effects: each(logins, engineRevoked) },
  {
    when: "the secrets engine's prefix is revoked",
    change: write('sys/leases/revoke-prefix/{database}'),
    effects: each(logins, engineRevoked),
  },
  {
    when: 'the secrets engine is tuned to a lower maximum TTL',
    change: write('sys/mounts/{database}/tune', { max_lease_ttl: '2h' }),
    effects: each(logins, { leaseRenewal: '2h', newLease: '2h' }),
  },
  {
    when: 'the secrets engine is tuned to a maximum TTL that has passed',
    change: write('sys/mounts/{database}/tune', { max_lease_ttl: '2s' }),
    effects: {
      'service login': { leaseRenewal: `${leaseNotRenewed} past the max TTL, cannot renew`, newLease: '0h' },
    },
  },
  {
    when: 'the database role is deleted',
    change: remove('{database}/roles/app'),
    effects: {
      'service login': {
        leaseRenewal: `${leaseNotRenewed} error during renew: could not find role with name "app"`,
        newLease: '400 unknown role: app',
      },
    },
  },
  {
    when: 'mounts whose paths begin alike are disabled',
    async change({ admin, name }) {
      for (const [path, type] of [
        [`sys/auth/${name}`, 'approle'],
        [`sys/mounts/${name}`, 'database'],
      ] as const) {
        await admin.write(path, { type });
        await admin.delete(path);
      }
    },
    effects: { 'service login': unaffected },
  },
];

const entity = 'identity/entity/name/{name}';
const group = 'identity/group/name/{name}';
const policy = 'sys/policies/acl/{name}';
const permissionRows: Row[] = [
  {
    when: 'the entity is disabled',
    change: write(entity, { disabled: true }),
    effects: {
      ...each([...logins, 'service token of a role'], { ...denied, secretId: '403' }),
      orphan: { secretId: '403' },
    },
  },
  {
    when: 'the entity is deleted',
    change: remove(entity),
    effects: { ...each(logins, denied), orphan: unaffected },
  },
  {
    when: 'the entity loses its policy',
    change: write(entity, { policies: [] }),
    effects: each(logins, { permissions: 'policy group alias' }),
  },
  {
    when: 'the entity is merged into another',
    async change({ admin, entityId }) {
      const { id } = (await admin.write('identity/entity')).data;
      await admin.write('identity/entity/merge', { from_entity_ids: [entityId], to_entity_id: id });
    },
    effects: { 'service login': { permissions: 'policy group alias' } },
  },
  {
    when: 'the aliases are deleted',
    async change({ admin, entityId }) {
      const { aliases } = (await admin.read(`identity/entity/id/${entityId}`)).data;
      for (const { id } of aliases as { id: string }[]) await admin.delete(`identity/entity-alias/id/${id}`);
    },
    effects: each(logins, { permissions: 'policy entity group' }),
  },
  {
    when: 'the group is deleted',
    change: remove(group),
    effects: each(logins, { permissions: 'policy entity alias' }),
  },
  {
    when: 'the entity leaves the group',
    change: write(group, { member_entity_ids: [] }),
    effects: { 'service child': { permissions: 'policy entity alias' } },
  },
  {
    when: 'the policy is deleted',
    change: remove(policy),
    effects: each(logins, { permissions: 'entity group', newLease: '403' }),
  },
  {
    when: 'the policy is replaced by one that denies renewals',
    change: write(policy, { policy: 'path "auth/token/renew-self" { capabilities = ["deny"] }' }),
    effects: { 'service login': { permissions: 'entity group', newLease: '403', renewal: '403' } },
  },
];

const namespaceDeleted: Effect = {
  ...revoked,
  secretId: '403',
  wrappedLease: badWrapper,
  wrappedSecretId: badWrapper,
};
const internalError = '500 1 error occurred: * internal error';
const namespaceRows: Row[] = [
  {
    when: 'the namespace is deleted and created again',
    // OpenBao never finishes deleting a namespace that has a token from `sys/wrapping/wrap`.
    without: 'wrappedData',
    async change({ testbed: { root, subject }, name }) {
      const path = `sys/namespaces/${name}`;
      await root.delete(path);
      await subject.eventually(
        `${name} is deleted`,
        async () => (await root.attempt('GET', path)).status === 404,
      );
      await root.write(path);
    },
    effects: {
      'service login': namespaceDeleted,
      // The server revokes the leases of the namespace's stored tokens, and forgets the others.
      'batch login': {
        ...namespaceDeleted,
        token: internalError,
        newLease: internalError,
        databaseUser: 'exists',
      },
    },
  },
  {
    when: 'the namespace is locked and unlocked',
    async change({ admin }) {
      await admin.write(
        'sys/namespaces/api-lock/unlock',
        (await admin.write('sys/namespaces/api-lock/lock')).data,
      );
    },
    effects: each(logins, unaffected),
  },
  {
    when: 'the auth mount of a namespace is disabled',
    change: remove('sys/{approle}'),
    effects: authMountRevoked({ secretId: '403' }),
  },
  {
    when: 'an auth mount with the same path is disabled in another namespace',
    async change({ testbed: { root }, mounts }) {
      await root.write(`sys/${mounts.approle}`, { type: 'approle' });
      await root.delete(`sys/${mounts.approle}`);
    },
    effects: { 'service login': unaffected },
  },
];

export const rows: readonly Row[] = [
  ...slowRows,
  ...tokenRows,
  ...tokenRoleRows,
  ...appRoleRows,
  ...mountRows,
  ...permissionRows,
  ...namespaceRows.map(row => ({ ...row, inNamespace: true })),
];
