/**
 * Correct programs as code bases have them, with configuration records, spreads, class instances and narrowing.
 */
import { deepStrictEqual as same } from 'node:assert';
import type * as Engines from '../../src/engines/index.ts';
import type * as Main from '../../src/index.ts';

export interface Site {
  readonly sdk: typeof Main & typeof Engines;
  /** A root client. Each engine of {@link mounts} is at `${prefix}-TYPE`, and so is an AppRole method. */
  readonly vault: Main.VaultClient;
  readonly prefix: string;
}

export const mounts: readonly string[] = ['kv-v2', 'kv', 'pki', 'ssh', 'database'];

const cidrs = ['10.0.0.0/8'];
const sql = 'CREATE ROLE "{{name}}"';

const kv = ({ vault, prefix }: Site) => vault.kv(`${prefix}-kv-v2`);

/** Writes a role, reads it, and compares the expected fields. */
function stores(
  open: (site: Site) => { writeRole(name: string, role: never): unknown; readRole(name: string): unknown },
  role: object,
  expected: object,
): Program {
  return async (site, name) => {
    await open(site).writeRole(name, role as never);
    const stored = Object(await open(site).readRole(name));
    same(Object.fromEntries(Object.keys(expected).map(key => [key, stored[key]])), expected);
  };
}

/** Writes a role, and then writes back what was read, with one more field. */
function editsAgain(open: Parameters<typeof stores>[0], role: object, edit: object): Program {
  return async (site, name) => {
    await open(site).writeRole(name, role as never);
    await stores(open, { ...Object(await open(site).readRole(name)), ...edit }, edit)(site, name);
  };
}

const approle = ({ vault, prefix }: Site) => vault.auth.approle(`${prefix}-approle`);
const database = ({ sdk, vault, prefix }: Site) => sdk.database(vault, `${prefix}-database`);
const pki = ({ sdk, vault, prefix }: Site) => sdk.pki(vault, `${prefix}-pki`);
const ssh = ({ sdk, vault, prefix }: Site) => sdk.ssh(vault, `${prefix}-ssh`);
const tokenRoles = ({ vault: { auth } }: Site) => ({
  writeRole: (name: string, role: object) => auth.token.roles.write(name, role),
  readRole: (name: string) => auth.token.roles.read(name),
});

/** `name` is new in each run. */
type Program = (site: Site, name: string) => Promise<void>;

export const programs: Readonly<Record<string, Program>> = {
  'an AppRole from a record with maxTtl': stores(
    approle,
    { maxTtl: '2h', token_max_ttl: '2h' },
    { token_max_ttl: 7200 },
  ),
  'an AppRole from a record in minutes': stores(
    approle,
    { tokenTtl: 30, token_ttl: '30m' },
    { token_ttl: 1800 },
  ),
  "an AppRole whose record's ttl is that of its secret IDs": stores(
    approle,
    { ttl: '1h', secret_id_ttl: '1h' },
    { secret_id_ttl: 3600 },
  ),
  'an AppRole from a record with allowedEnvironments': stores(
    approle,
    { allowedEnvironments: ['prod'], token_ttl: 60 },
    { token_ttl: 60 },
  ),
  'an AppRole from a record with a cacheTtl and a reviewPeriod': stores(
    approle,
    { cacheTtl: 5, reviewPeriod: '90d', token_ttl: 60 },
    { token_ttl: 60 },
  ),
  'an AppRole whose boundCidrs bind its secret IDs': stores(
    approle,
    { boundCidrs: cidrs, secret_id_bound_cidrs: cidrs },
    { secret_id_bound_cidrs: cidrs },
  ),
  'an AppRole from a record with a description and an owner': stores(
    approle,
    { description: 'CI', owner_team: 'shop', token_num_uses: 3 },
    { token_num_uses: 3 },
  ),
  'an AppRole with the older names': stores(
    approle,
    { policies: ['default'], period: 60 },
    { token_period: 60 },
  ),
  'an AppRole from a class instance': stores(
    approle,
    new (class {
      maxTtl = 600;
      token_max_ttl = this.maxTtl;
    })(),
    { token_max_ttl: 600 },
  ),
  'an AppRole from an object with toJSON': stores(
    approle,
    { maxTtl: 600, toJSON: () => ({ token_max_ttl: 600 }) },
    { token_max_ttl: 600 },
  ),
  'an AppRole that is written back': editsAgain(
    approle,
    { token_policies: ['default'], token_period: 60 },
    { secret_id_num_uses: 2 },
  ),
  'a token role from a record with maxTtl': stores(
    tokenRoles,
    { maxTtl: '8h', token_explicit_max_ttl: '8h' },
    { token_explicit_max_ttl: 28_800 },
  ),
  "a token role from a record with its tokens' tokenTtl": stores(
    tokenRoles,
    { tokenTtl: '5m', allowed_policies: ['default'] },
    { allowed_policies: ['default'] },
  ),
  'a token role from a record with allowedRegions': stores(
    tokenRoles,
    { allowedRegions: ['eu'], allowed_policies_glob: ['app-*'] },
    { allowed_policies_glob: ['app-*'] },
  ),
  "a token role with a newer server's field": stores(
    tokenRoles,
    { newer_field: true, orphan: true },
    { orphan: true },
  ),
  'a token role that is written back': editsAgain(
    tokenRoles,
    { token_bound_cidrs: cidrs, token_num_uses: 2 },
    { path_suffix: 'two' },
  ),
  'a database role from a record with leaseTtl': stores(
    database,
    { leaseTtl: '1h', db_name: 'shop', creation_statements: [sql], default_ttl: '1h' },
    { default_ttl: 3600 },
  ),
  'a database role from a record with allowedTeams and a backupPeriod': stores(
    database,
    { allowedTeams: ['shop'], backupPeriod: '1d', db_name: 'shop', creation_statements: [sql] },
    { db_name: 'shop' },
  ),
  'a database role that is written back': editsAgain(
    database,
    { db_name: 'shop', creation_statements: [sql] },
    { max_ttl: 600 },
  ),
  'a PKI role from a record with certTtl and allowedHosts': stores(
    pki,
    { certTtl: '1h', allowedHosts: ['a.example'], ttl: '1h', allowed_domains: ['a.example'] },
    { ttl: 3600 },
  ),
  'a PKI role that is written back': editsAgain(pki, { allowed_domains: ['a.example'] }, { max_ttl: 600 }),
  'an SSH role from a record with allowedLogins and a sessionTtl': stores(
    ssh,
    { allowedLogins: ['ada'], sessionTtl: 60, allow_user_certificates: true, allowed_users: 'ada', ttl: 60 },
    { allowed_users: 'ada' },
  ),
  'an SSH role that is written back': editsAgain(
    ssh,
    { allow_user_certificates: true },
    { allowed_users: 'ada' },
  ),

  async 'an entity and a group from records of a directory, which are written back'({ sdk, vault }, name) {
    const { entities, groups } = sdk.identity(vault);
    const person = { displayName: 'Ada', employee_id: 7, metadata: { team: 'shop' } };
    const entity = await entities.write(name, person);
    const team = { costCenter: 'x', member_entity_ids: [entity.id] };
    const group = await groups.write(name, team);
    same((await entities.write(name, { ...entity, disabled: true })).disabled, true);
    same((await groups.write(name, { ...group, policies: ['default'] })).member_entity_ids, [entity.id]);
  },
  async 'a job that passes itself as options, with private state'(site, name) {
    class Job {
      readonly #stop = new AbortController();
      get signal() {
        return this.#stop.signal;
      }
    }
    await kv(site).write(name, { n: 1 }, new Job());
    same((await kv(site).get(name, new Job())).data, { n: 1 });
  },
  async 'secrets in a folder that is called data'(site, name) {
    await kv(site).write(`data/${name}`, { n: 1 });
    same((await kv(site).get(`data/${name}`)).data, { n: 1 });
  },
  async 'a helper that narrows with "token" or "namespace" in'({ vault }) {
    same(['token' in vault, 'namespace' in vault], [false, false]);
  },
  async "a broker that ends each token at its job's deadline"({ vault: { auth }, prefix }) {
    const role = `${prefix}-broker`;
    await auth.token.roles.write(role, { allowed_policies: ['default'], token_explicit_max_ttl: '8h' });
    for (const explicit_max_ttl of [1800, 1801, 1802])
      same(
        (await auth.token.create({ explicit_max_ttl, renewable: false }, { role })).lease_duration,
        explicit_max_ttl,
      );
  },
};
