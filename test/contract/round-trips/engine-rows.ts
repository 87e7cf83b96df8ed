import {
  namespaces,
  passwordPolicies,
  pki,
  plugins,
  quotas,
  type SshRoleInput,
  ssh,
  transit,
} from '../../../src/engines/index.ts';
import { flavors } from '../../servers/flavors.ts';
import { databaseRows } from './database-rows.ts';
import { identityRows } from './identity-rows.ts';
import { type RoundTrip, roundTrip } from './round-trip.ts';

const pin = (length: number): string => `length = ${length}\nrule "charset" { charset = "0123456789" }`;

const sshRoles: Readonly<Record<string, SshRoleInput>> = {
  'a role that signs keys': {
    allow_user_certificates: true,
    allow_empty_principals: true,
    allowed_user_key_lengths: { rsa: [2048, 4096] },
    default_extensions: { 'permit-pty': '' },
    ttl: '1h',
  },
  'a role of one-time passwords': {
    key_type: 'otp',
    default_user: 'ada',
    cidr_list: '127.0.0.0/8',
    port: 2222,
  },
};

/** The round trips of `./engines`. */
export const engineRows: readonly RoundTrip[] = [
  ...databaseRows,
  ...identityRows,
  roundTrip({
    method: 'Pki.writeRole',
    what: 'a role',
    async create({ root }, name) {
      await root.sys.mounts.enable(name, { type: 'pki' });
      const engine = pki(root, name);
      await engine.writeRole(name, {
        allowed_domains: ['example.com'],
        allow_localhost: false,
        key_type: 'ec',
        key_usage: [],
        organization: ['Example, Inc.'],
        max_ttl: '2h',
      });
      return engine;
    },
    read: (engine, name) => engine.readRole(name),
    write: (engine, name, read) => engine.writeRole(name, { ...read, ttl: '1h' }),
    changed: { ttl: 3600 },
    copy: { except: [] },
  }),
  ...Object.entries(sshRoles).map(([what, role]) =>
    roundTrip({
      method: 'Ssh.writeRole',
      what,
      async create({ root }, name) {
        await root.sys.mounts.enable(name, { type: 'ssh' });
        await ssh(root, name).writeRole(name, role);
        return ssh(root, name);
      },
      read: (engine, name) => engine.readRole(name),
      write: (engine, name, read) => engine.writeRole(name, { ...read, allowed_users: 'ada,bob' }),
      changed: { allowed_users: 'ada,bob' },
      copy: { except: [] },
    }),
  ),
  ...[
    { derived: true, convergent_encryption: true },
    { type: 'hmac', key_size: 40 },
  ].map(request =>
    roundTrip({
      method: 'TransitKeys.configure',
      what: request.derived ? 'a derived key' : 'an HMAC key',
      async create({ root }, name) {
        await root.sys.mounts.enable(name, { type: 'transit' });
        const { keys } = transit(root, name);
        await keys.create(name, { ...request, exportable: true, auto_rotate_period: '24h' });
        return keys;
      },
      read: (keys, name) => keys.read(name),
      async write(keys, name, read) {
        await keys.create(name, read);
        await keys.configure(name, { ...read, deletion_allowed: true });
      },
      changed: { deletion_allowed: true },
      copy: { except: ['name', 'keys'] },
    }),
  ),
  roundTrip({
    method: 'Quotas.writeRateLimit',
    what: 'a rate limit',
    async create({ root }, name) {
      await root.sys.mounts.enable(name, { type: 'transit' });
      await quotas(root).writeRateLimit(name, { path: name, rate: 10, interval: '1m', block_interval: 5 });
      return quotas(root);
    },
    read: (limits, name) => limits.readRateLimit(name),
    write: (limits, name, read) => limits.writeRateLimit(name, { ...read, rate: 20.5 }),
    changed: { rate: 20.5 },
    // A path can have only one limit.
    copy: { fails: /similar properties/ },
  }),
  roundTrip({
    method: 'Quotas.configure',
    what: 'the configuration',
    async create({ root }) {
      await quotas(root).configure({ enable_rate_limit_audit_logging: true });
      return quotas(root);
    },
    read: limits => limits.readConfig(),
    write: (limits, _, read) => limits.configure({ ...read, enable_rate_limit_response_headers: true }),
    changed: { enable_rate_limit_response_headers: true },
    copy: false,
  }),
  ...(['create', 'patch'] as const).map(method =>
    roundTrip({
      method: `Namespaces.${method}`,
      what: 'a namespace',
      on: ({ line }) => line.startsWith('openbao'),
      async create({ root }, name) {
        await namespaces(root).create(name, { custom_metadata: { owner: 'ada' } });
        return namespaces(root);
      },
      read: (children, name) => children.read(name),
      write: (children, name, read) => children[method](name, { ...read, custom_metadata: { owner: 'bob' } }),
      changed: { custom_metadata: { owner: 'bob' } },
      copy: method === 'create' && { except: ['id', 'uuid', 'path'] },
    }),
  ),
  roundTrip({
    method: 'Plugins.register',
    what: 'a plugin',
    // The fake has no plugin directory, and a server that is built from source uses it for PostgreSQL.
    on: ({ flavor }) => flavor !== undefined && flavors[flavor].source !== 'go',
    async create({ root }, name) {
      await plugins(root).register({
        type: 'secret',
        name,
        version: 'v1.0.0',
        command: 'stand-in',
        sha256: 'a'.repeat(64),
        args: ['-v'],
      });
      return plugins(root);
    },
    read: (catalog, name) => catalog.read({ type: 'secret', name, version: 'v1.0.0' }),
    write: (catalog, name, read) =>
      catalog.register({ ...read, type: 'secret', name, sha256: 'b'.repeat(64), env: [] }),
    changed: { sha256: 'b'.repeat(64) },
    copy: { except: ['name'] },
  }),
  roundTrip({
    method: 'PasswordPolicies.write',
    what: 'a password policy',
    async create({ root }, name) {
      await passwordPolicies(root).write(name, pin(8));
      return passwordPolicies(root);
    },
    read: async (policies, name) => ({ policy: await policies.read(name) }),
    write: (policies, name, read) => policies.write(name, read.policy.replace('= 8', '= 9')),
    changed: { policy: pin(9) },
    copy: { except: [] },
  }),
];
