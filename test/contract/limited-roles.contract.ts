import { X509Certificate } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { namespaces, pki } from '../../src/engines/index.ts';
import { patchMetadata } from '../../src/secrets/index.ts';
import { mountLogin } from '../support/logins/describe-login.ts';
import { captureWarnings } from '../support/process-warnings.ts';
import { failure } from './errors.ts';
import { fact } from './facts.ts';
import { sharedNode, unique } from './shared.ts';
import { target } from './target.ts';

const isOpenBao = target().line.startsWith('openbao');
let root: VaultClient;

beforeAll(async () => {
  ({ root } = await sharedNode());
});

/** Returns a client that may write below a path, but not read there. */
async function writerOf(path: string) {
  const policy = unique('writer');
  await root.sys.policies.write(policy, `path "${path}/*" { capabilities = ["create", "update"] }`);
  return root.withToken((await root.auth.token.create({ policies: [policy] })).client_token);
}

async function appRoles(writes: Record<string, Record<string, unknown>> = {}) {
  const mount = await mountLogin(root, 'approle', writes);
  const roles = root.auth.approle(mount);
  const logIn = async (role: string) => {
    const { secret_id } = await roles.createSecretId(role);
    return await roles.login({ role_id: await roles.readRoleId(role), secret_id });
  };
  return { mount, roles, logIn };
}

describe('a restriction that the server would ignore', () => {
  it('of an AppRole is applied, or nothing is written', async () => {
    const { roles } = await appRoles();
    const write = roles.writeRole('app', { token_strictly_bind_ip: true });
    if (isOpenBao) {
      await write;
      expect((await roles.readRole('app')).token_strictly_bind_ip).toBe(true);
    } else {
      expect((await failure(write)).code).toBe('UNSUPPORTED_BY_SERVER');
      expect(await roles.listRoles()).toEqual([]);
    }
  });

  it('leaves one script for both products working, with keys of its own', async () => {
    const { roles, logIn } = await appRoles();
    captureWarnings();
    const settings = {
      token_ttl: '1m',
      token_strictly_bind_ip: false,
      owner: 'ada',
    };
    await roles.writeRole('app', settings);
    await roles.writeRole('app', await roles.readRole('app'));
    expect((await logIn('app')).lease_duration).toBe(60);
  });

  it.for([{ secretIdTtl: 60 }, { max_ttl: 60 }, { bound_cidrs: ['10.0.0.0/8'] }, { token_polices: ['a'] }])(
    'is rejected under the name in %j',
    async settings => {
      const { roles } = await appRoles();
      expect((await failure(roles.writeRole('app', settings as object))).code).toBe('INVALID_INPUT');
      expect(await roles.listRoles()).toEqual([]);
    },
  );

  it("of a secret's metadata prevents the write on both products", async () => {
    const mount = unique('kv');
    await root.sys.mounts.enable(mount, { type: 'kv', options: { version: '2' } });
    const kv = root.kv(mount);
    await kv.writeMetadata('app', { custom_metadata: { owner: 'ada' } });
    const stale = { custom_metadata: { owner: 'bob' }, metadata_cas: 7 };
    await failure(kv.writeMetadata('app', stale));
    await failure(patchMetadata(root, mount, 'app', stale));
    await failure(kv.writeMetadata('app', { custom_metadata: {}, casRequired: true } as object));
    await kv.writeMetadata('app', await kv.readMetadata('app'));
    expect((await kv.readMetadata('app')).custom_metadata).toEqual({ owner: 'ada' });
  });

  it.for([
    { version: 2 },
    { max_lease_ttl: '1h' },
    { maxLeaseTtl: '1h' },
    { config: { maxLeaseTtl: '1h' } },
    { config: { options: { version: '2' } } },
  ])('of a mount is rejected in %j', async misplaced => {
    const mount = unique('kv');
    const error = await failure(root.sys.mounts.enable(mount, { type: 'kv', ...(misplaced as object) }));
    expect(error.code).toBe('INVALID_INPUT');
    expect(await root.sys.mounts.list()).not.toHaveProperty(`${mount}/`);
  });

  it('is applied if it is the lockout of a new auth method', async () => {
    const mount = unique('userpass');
    const config = { user_lockout_config: { lockout_threshold: '1' } };
    await root.sys.auth.enable(mount, { type: 'userpass', config });
    await root.write(`auth/${mount}/users/ada`, { password: 'right-password' });
    const logIn = (password: string) => root.write(`auth/${mount}/login/ada`, { password });
    await logIn('right-password');
    await failure(logIn('wrong-password'));
    expect((await failure(logIn('right-password'))).message).toContain('permission denied');

    const other = unique('jwt');
    await failure(root.sys.auth.enable(other, { type: 'jwt', config }));
    expect(await root.sys.auth.list()).not.toHaveProperty(`${other}/`);
  });
});

describe('a role that was written with older names', () => {
  const old = { 'role/app': { policies: ['a', 'b'], period: 600 } };

  it('is narrowed by the same write twice, and copied under a new name without a warning', async () => {
    const { roles, logIn } = await appRoles(old);
    const narrowed = { ...(await roles.readRole('app')), token_policies: ['a'], token_period: 60 };
    for (const name of ['app', 'app', 'copy']) {
      await roles.writeRole(name, narrowed);
      expect(await logIn(name)).toMatchObject({ policies: ['a', 'default'], lease_duration: 60 });
    }
  });

  it('takes an edit of the newer name in a raw read, and never gets its old policies back', async () => {
    const { mount, logIn } = await appRoles(old);
    const path = `auth/${mount}/role/app`;
    const { local_secret_ids: _, ...read } = (await root.read<Record<string, unknown>>(path)).data;
    await root.write(path, { ...read, token_policies: ['a'] });
    expect((await failure(root.write(path, { ...read, token_policies: ['a'] }))).code).toBe('INVALID_INPUT');
    expect((await logIn('app')).policies).toEqual(['a', 'default']);
  });

  it('rejects an edit of the older name beside the newer one, and applies that name alone', async () => {
    const mount = await mountLogin(root, 'userpass', {
      'users/ada': { password: 'user-password', ttl: 600 },
    });
    const path = `auth/${mount}/users/ada`;
    const { data } = await root.read<object>(path);
    expect((await failure(root.write(path, { ...data, ttl: 60 }))).message).toContain('only "token_ttl"');
    await root.write(path, { ...data, ttl: '10m' });
    await root.write(path, { ttl: 60 });
    const { auth } = await root.write(`auth/${mount}/login/ada`, { password: 'user-password' });
    expect(auth?.lease_duration).toBe(60);
  });

  it.for([
    ['auth/jwt/config', { ttl: '1h', token_ttl: '15m' }],
    ['auth/approle/role/app/secret-id', { secret_id: 'abc', secret_id_ttl: 600 }],
    ['ssh/sign/app', { public_key: 'abc', principals: 'ada' }],
  ] as const)('is not a secret at %s, which is stored as it is', async ([name, data]) => {
    const mount = unique('kv');
    await root.sys.mounts.enable(mount, { type: 'kv' });
    await root.write(`${mount}/${name}`, data);
    expect((await root.read(`${mount}/${name}`)).data).toEqual(data);
  });

  it.runIf(fact('hasNamespaces'))('is checked behind the namespace in its path', async () => {
    const team = unique('team');
    await namespaces(root).create(team);
    await root.withNamespace(team).sys.auth.enable('userpass', { type: 'userpass' });
    const user = { password: 'user-password', ttl: 60, token_ttl: 600 };
    const { message } = await failure(root.write(`${team}/auth/userpass/users/ada`, user));
    expect(message).toContain('only "token_ttl"');
  });

  it('is a token role whose copy has the edited limit', async () => {
    const { token } = root.auth;
    const [role, copy] = [unique('role'), unique('copy')];
    await root.write(`auth/token/roles/${role}`, { explicit_max_ttl: 600, allowed_policies: ['default'] });
    await token.roles.write(copy, { ...(await token.roles.read(role)), token_explicit_max_ttl: 60 });
    expect((await token.create({}, { role: copy })).lease_duration).toBe(60);
  });
});

describe('pki.writeRole', () => {
  const mount = unique('pki');
  const names = { allowed_domains: ['a.example'], allow_subdomains: true, key_type: 'ec' } as const;
  const limited = { ...names, max_ttl: '1h', allow_wildcard_certificates: false };
  const more = { allowed_domains: ['a.example', 'b.example'] };

  beforeAll(async () => {
    await root.sys.mounts.enable(mount, { type: 'pki', config: { max_lease_ttl: '8760h' } });
    await pki(root, mount).generateRoot({ common_name: 'Root', ttl: '8000h', key_type: 'ec' });
  });

  async function hoursOf(role: string, common_name: string) {
    const { certificate } = await pki(root, mount).issue(role, { common_name, ttl: '48h' });
    const { validFrom, validTo } = new X509Certificate(certificate);
    return Math.round((Date.parse(validTo) - Date.parse(validFrom)) / 3_600_000);
  }

  it('rejects a write that omits limits, and takes a repeated or complete one', async () => {
    const [ca, role] = [pki(root, mount), unique('web')];
    await ca.writeRole(role, limited);
    await ca.writeRole(role, limited);
    const { message } = await failure(ca.writeRole(role, { ...names, ...more }));
    expect(message).toContain('omits max_ttl, allow_wildcard_certificates,');
    await failure(hoursOf(role, 'www.b.example'));
    await ca.writeRole(role, { ...(await ca.readRole(role)), ...more });
    expect(await hoursOf(role, 'www.b.example')).toBe(1);
    await failure(hoursOf(role, '*.b.example'));
  });

  it('lifts a limit that is named, and drops a permission that is omitted', async () => {
    const [ca, role] = [pki(root, mount), unique('web')];
    await ca.writeRole(role, { ...limited, allow_any_name: true });
    await ca.writeRole(role, { ...limited, max_ttl: 0 });
    expect(await hoursOf(role, 'www.a.example')).toBe(48);
    await failure(hoursOf(role, 'other.example'));
  });

  it('creates no role or root without a restriction of the other product', async () => {
    const [ca, role] = [pki(root, mount), unique('web')];
    const calls = isOpenBao
      ? [
          () => ca.writeRole(role, { serial_number_source: 'json' }),
          () => ca.generateRoot({ common_name: 'Other', excluded_dns_domains: ['b.example'] }),
        ]
      : [
          () => ca.writeRole(role, { not_after_bound: 'forbid' }),
          () => ca.generateRoot({ common_name: 'Other', ext_key_usage: ['ClientAuth'] }),
        ];
    for (const call of calls) expect((await failure(call)).code).toBe('UNSUPPORTED_BY_SERVER');
    expect(await ca.listRoles()).not.toContain(role);
    captureWarnings();
    await ca.writeRole(role, { ...limited, serial_number_source: 'json-csr', not_after_bound: 'permit' });
    expect(await hoursOf(role, 'www.a.example')).toBe(1);
  });

  it("returns no certificate whose not_after the role's own has replaced", async () => {
    const [ca, role] = [pki(root, mount), unique('web')];
    const { expiration } = await ca
      .writeRole(role, limited)
      .then(() => ca.issue(role, { common_name: 'www.a.example' }));
    const inDays = (days: number) =>
      new Date((expiration + days * 86_400) * 1000).toISOString().replace('.000', '');
    await ca.writeRole(role, { ...limited, max_ttl: 0, not_after: inDays(9) });
    const request = { common_name: 'www.a.example', not_after: inDays(1) };
    expect((await failure(ca.issue(role, request))).message).toContain('expires after "not_after"');
    await ca.issue(role, { ...request, not_after: inDays(9) });
  });

  it('writes with a token that may not read the role', async () => {
    const role = unique('web');
    await pki(root, mount).writeRole(role, limited);
    await pki(await writerOf(mount), mount).writeRole(role, { ...limited, ...more });
    expect(await hoursOf(role, 'www.b.example')).toBe(1);
  });
});
