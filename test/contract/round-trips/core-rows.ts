import { expect } from 'vitest';
import type { VaultClient } from '../../../src/index.ts';
import { sysKeys } from '../../../src/lifecycle/index.ts';
import { patchMetadata } from '../../../src/secrets/index.ts';
import { type ReadySubject, unique } from '../shared.ts';
import { type RoundTrip, roundTrip } from './round-trip.ts';

const rule = (path: string): string => `path "${path}" { capabilities = ["read"] }`;
const metadataTimes = ['updated_time', 'current_metadata_version', 'last_updated_by'];

/** A raw write stores a number with more digits than KV version 2 keeps. */
async function withSecret({ root }: ReadySubject, name: string) {
  const mount = unique('kv');
  await root.sys.mounts.enable(mount, { type: 'kv-v2' });
  const kv = root.kv(mount);
  await kv.writeMetadata(name, { max_versions: 4, delete_version_after: '1h' });
  await root.write(`${mount}/data/${name}`, { data: { id: 1234567890123456789n, user: 'a' } });
  return { root, mount, kv };
}

async function withLockout({ root }: ReadySubject, name: string): Promise<VaultClient['sys']['auth']> {
  await root.sys.auth.enable(name, { type: 'userpass', config: { token_type: 'batch' } });
  await root.sys.auth.tune(name, { user_lockout_config: { lockout_threshold: 3, lockout_duration: '5m' } });
  return root.sys.auth;
}

/** The round trips of the client's own methods. */
export const coreRows: readonly RoundTrip[] = [
  ...[false, true].map(local_secret_ids =>
    roundTrip({
      method: 'AppRoleApi.writeRole',
      what: `a role with local_secret_ids: ${local_secret_ids}`,
      async create({ root }, name) {
        await root.sys.auth.enable(name, { type: 'approle' });
        const approle = root.auth.approle(name);
        const secret_id_bound_cidrs = local_secret_ids ? ['10.0.0.0/8'] : undefined;
        await approle.writeRole(name, {
          role_id: name,
          local_secret_ids,
          secret_id_bound_cidrs,
          token_policies: ['a'],
          token_type: 'batch',
        });
        return approle;
      },
      read: (approle, name) => approle.readRole(name),
      write: (approle, name, read) => approle.writeRole(name, { ...read, token_ttl: '1m' }),
      changed: { token_ttl: 60 },
      // Servers store `null` as an empty list, which means the same.
      copy: { except: local_secret_ids ? [] : ['secret_id_bound_cidrs'] },
      verify: async (approle, name) => expect(await approle.readRoleId(name)).toBe(name),
    }),
  ),
  ...[undefined, ['web']].map(allowed_entity_aliases =>
    roundTrip({
      method: 'TokenRolesApi.write',
      what: `a token role ${allowed_entity_aliases ? 'with' : 'without'} entity aliases`,
      async create({ root }, name) {
        await root.auth.token.roles.write(name, {
          allowed_entity_aliases,
          allowed_policies: ['a'],
          token_period: 90,
          token_bound_cidrs: ['10.0.0.0/8'],
        });
        return root.auth.token.roles;
      },
      read: (roles, name) => roles.read(name),
      write: (roles, name, read) => roles.write(name, { ...read, token_period: '1m' }),
      // Servers store `null` as an empty list, which means the same.
      changed: { token_period: 60, allowed_entity_aliases: allowed_entity_aliases ?? [] },
      copy: { except: ['name'] },
    }),
  ),
  roundTrip({
    method: 'MountsApi.tune',
    what: 'a secrets engine with inherited TTLs',
    async create({ root }, name) {
      const config = { force_no_cache: true, audit_non_hmac_request_keys: ['a'] };
      await root.sys.mounts.enable(name, { type: 'kv-v2', description: 'team', config });
      return root.sys.mounts;
    },
    read: (mounts, name) => mounts.readTune(name),
    write: (mounts, name, read) => mounts.tune(name, { ...read, max_lease_ttl: '1h' }),
    changed: { max_lease_ttl: 3600 },
    copy: false,
    verify: async (mounts, name) =>
      expect((await mounts.list())[`${name}/`]?.config).toMatchObject({
        default_lease_ttl: 0,
        force_no_cache: true,
      }),
  }),
  roundTrip({
    method: 'AuthMethodsApi.tune',
    what: 'a lockout',
    create: withLockout,
    read: (auth, name) => auth.readTune(name),
    write: (auth, name, read) => auth.tune(name, { ...read, user_lockout_threshold: 2 }),
    changed: { user_lockout_threshold: 2, user_lockout_duration: 300 },
    copy: false,
  }),
  roundTrip({
    method: 'AuthMethodsApi.tune',
    what: 'the config in a list',
    create: withLockout,
    read: async (auth, name) => (await auth.list())[`${name}/`]!.config,
    write: (auth, name, read) =>
      auth.tune(name, {
        ...read,
        user_lockout_config: { ...read.user_lockout_config, user_lockout_duration: 60, lockout_threshold: 2 },
      }),
    changed: {
      user_lockout_config: {
        user_lockout_threshold: 2,
        user_lockout_duration: 60,
        user_lockout_counter_reset_duration: 0,
        user_lockout_disable: false,
      },
    },
    copy: false,
  }),
  roundTrip({
    method: 'AuthMethodsApi.tune',
    what: 'the token store',
    create: async ({ root }) => root.sys.auth,
    read: auth => auth.readTune('token'),
    write: (auth, _, read) => auth.tune('token', { ...read, description: 'ours' }),
    changed: { description: 'ours' },
    copy: false,
  }),
  roundTrip({
    method: 'AutopilotApi.configure',
    what: 'the configuration',
    async create({ root }) {
      await root.raft.autopilot.configure({ last_contact_threshold: '20s' });
      return root.raft.autopilot;
    },
    read: async autopilot => (await autopilot.configuration())!,
    write: (autopilot, _, read) => autopilot.configure({ ...read, max_trailing_logs: 500 }),
    changed: { max_trailing_logs: 500 },
    copy: false,
  }),
  roundTrip({
    method: 'RotateApi.writeConfig',
    what: 'the configuration',
    async create({ root }) {
      await sysKeys(root).rotate.writeConfig({ interval: '48h' });
      return sysKeys(root).rotate;
    },
    read: rotate => rotate.readConfig(),
    write: (rotate, _, read) => rotate.writeConfig({ ...read, max_operations: 2_000_000 }),
    changed: { max_operations: 2_000_000 },
    copy: false,
  }),
  ...[false, true].map(isGuarded =>
    roundTrip({
      method: 'PoliciesApi.write',
      what: isGuarded ? 'an expiring policy with cas_required' : 'a policy',
      on: ({ id }) => !isGuarded || !id.includes('vault'),
      async create({ root }, name) {
        await root.sys.policies.write(name, {
          policy: rule('a'),
          ...(isGuarded && { cas: -1, cas_required: true, ttl: '1h' }),
        });
        return root.sys.policies;
      },
      read: (policies, name) => policies.read(name),
      write: (policies, name, read) => policies.write(name, { ...read, policy: rule('b') }),
      changed: { policy: rule('b') },
      volatile: ['modified', 'version'],
      copy: { except: ['name'] },
    }),
  ),
  roundTrip({
    method: 'Kv1.write',
    what: 'a secret with a 19-digit number',
    async create({ root }, name) {
      await root.sys.mounts.enable(name, { type: 'kv' });
      await root.kv1(name).write(name, { id: 1234567890123456789n, user: 'a' });
      return root.kv1(name);
    },
    read: (kv, name) => kv.read(name),
    write: (kv, name, read) => kv.write(name, { ...read, user: 'b' }),
    changed: { user: 'b' },
    copy: { except: [] },
  }),
  ...(['write', 'patch'] as const).map(method =>
    roundTrip({
      method: `Kv2.${method}`,
      what: 'a secret with a rounded 19-digit number',
      create: withSecret,
      read: async ({ kv }, name) => (await kv.get(name)).data,
      write: ({ kv }, name, read) => kv[method](name, { ...read, user: 'b' }),
      changed: { user: 'b' },
      copy: method === 'write' ? { except: [] } : { fails: /404/ },
    }),
  ),
  roundTrip({
    method: 'Kv2.writeConfig',
    what: 'the configuration',
    async create(subject, name) {
      const { kv } = await withSecret(subject, name);
      await kv.writeConfig({ cas_required: true, delete_version_after: '2h' });
      return kv;
    },
    read: kv => kv.readConfig(),
    write: (kv, _, read) => kv.writeConfig({ ...read, max_versions: 2 }),
    changed: { max_versions: 2 },
    copy: false,
  }),
  roundTrip({
    method: 'Kv2.writeMetadata',
    what: 'the metadata',
    async create(subject, name) {
      const { kv } = await withSecret(subject, name);
      // With this setting the response has a body, in which servers name the fields that they ignore.
      await kv.writeConfig({ cas_required: true });
      return kv;
    },
    read: (kv, name) => kv.readMetadata(name),
    write: (kv, name, read) => kv.writeMetadata(name, { ...read, max_versions: 2 }),
    changed: { max_versions: 2 },
    volatile: metadataTimes,
    copy: { except: ['created_time', 'current_version', 'versions'] },
  }),
  roundTrip({
    method: 'patchMetadata',
    what: 'the metadata',
    create: withSecret,
    read: ({ kv }, name) => kv.readMetadata(name),
    write: ({ root, mount }, name, read) => patchMetadata(root, mount, name, { ...read, max_versions: 2 }),
    changed: { max_versions: 2 },
    volatile: metadataTimes,
    copy: { fails: /404/ },
  }),
];
