import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { appRoleFields, tokenRoleFields } from '../../../src/auth/role-fields.ts';
import * as databaseFields from '../../../src/engines/database/role-fields.ts';
import { entityFields, groupFields } from '../../../src/engines/identity/record-fields.ts';
import { database, identity, pki, ssh } from '../../../src/engines/index.ts';
import { roleLimits } from '../../../src/engines/pki/role-fields.ts';
import { roleFields as sshFields } from '../../../src/engines/ssh/role-fields.ts';
import type { AnyList } from '../../../src/http/request/field-list.ts';
import { VaultClient } from '../../../src/index.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { failure } from '../../support/failure.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { scriptedTransport } from './scripted-transport.ts';

const folder = new URL('../../../scripts/api/recorded/', import.meta.url);
const recorded = (name: string) => JSON.parse(readFileSync(new URL(name, folder), 'utf8'));
const documents = readdirSync(folder)
  .filter(name => /^(openbao|vault)-[\d.]+\.json$/.test(name))
  .map(name => recorded(name).operations);
const responses = recorded('responses.json');

const documented = (operation: string, part: 'takes' | 'gives'): string[] =>
  documents.flatMap(one => Object.keys(one[operation]?.[part] ?? {})).map(name => name.replace('?', ''));

/** Fields in the API reference of Vault Enterprise that the recorded servers do not list. */
const ofEnterprise: Readonly<Record<string, readonly string[]>> = {
  'database write static-roles/{name}': ['password'],
};

describe.each<[string, string, AnyList]>([
  ['auth/approle', 'role/{role_name}', appRoleFields],
  ['auth/token', 'roles/{role_name}', tokenRoleFields],
  ['database', 'roles/{name}', databaseFields.roleFields],
  ['database', 'static-roles/{name}', databaseFields.staticRoleFields],
  ['ssh', 'roles/{role}', sshFields],
  ['identity', 'entity/id/{id}', entityFields],
  ['identity', 'group/id/{id}', groupFields],
])('the list for %s %s', (engine, path, { fields, others }) => {
  it('has exactly the fields that the servers take or return', () => {
    const read = `${engine} read ${path}`;
    const known = [
      ...documented(`${engine} write ${path}`, 'takes'),
      ...(ofEnterprise[`${engine} write ${path}`] ?? []),
      ...documented(read, 'gives'),
      ...(responses[read] ?? []).flatMap(Object.keys),
    ];
    expect(new Set(Object.keys({ ...fields, ...others }))).toEqual(new Set(known));
  });
});

it('the servers take each limit of a PKI role', () => {
  expect(documented('pki write roles/{name}', 'takes')).toEqual(
    expect.arrayContaining(Object.keys(roleLimits.fields)),
  );
});

const writes = {
  approle: (vault, role) => vault.auth.approle().writeRole('a', role),
  token: (vault, role) => vault.auth.token.roles.write('a', role),
  database: (vault, role) => database(vault).writeRole('a', role),
  static: (vault, role) => database(vault).writeStaticRole('a', role),
  pki: (vault, role) => pki(vault).writeRole('a', role),
  ssh: (vault, role) => ssh(vault).writeRole('a', role),
  entity: (vault, record) => identity(vault).entities.write('a', record),
  group: (vault, record) => identity(vault).groups.write('a', record),
  init: (vault, keys) => vault.sys.init({ secret_shares: 1, secret_threshold: 1, ...(keys as object) }),
  generateRoot: (vault, request) => sysKeys(vault).generateRoot.start(request),
  rekey: (vault, request) => sysKeys(vault).rekey.start(request),
} satisfies Record<string, (vault: VaultClient, request: never) => Promise<unknown>>;

type Kind = keyof typeof writes;

function write(kind: Kind, request: object) {
  const transport = scriptedTransport({ body: { request_id: 'a', data: { id: 'a' } } });
  const vault = new VaultClient({ address: 'http://node1:8200', transport, token: 'root' });
  return { sent: transport.sent, written: writes[kind](vault, request as never) };
}

const cidrs = ['10.0.0.0/8'];

it.each<[Kind, object, string]>([
  ['approle', { secretIdTtl: '1h' }, 'secret_id_ttl'],
  ['approle', { secretIdTtl: '1h', token_ttl: '1h' }, 'secret_id_ttl'],
  ['approle', { secretIdTtlMs: 1000, secret_id_ttl: 0 }, 'secret_id_ttl'],
  ['approle', { secret_id_tll: '1h' }, 'secret_id_ttl'],
  ['approle', { secretIdNumUses: 1, token_num_uses: 1 }, 'secret_id_num_uses'],
  ['approle', { num_uses: 1 }, 'secret_id_num_uses'],
  ['approle', { ttl: '1h' }, 'token_ttl'],
  ['approle', { ttl: '1h', secret_id_ttl: '24h' }, 'token_ttl'],
  ['approle', { maxTtl: '1h', token_max_ttl: 0 }, 'token_max_ttl'],
  ['approle', { maxTtl: '1h', token_ttl: '1h' }, 'token_max_ttl'],
  ['database', { maxLeaseTtl: '1h', default_ttl: '1h' }, 'max_ttl'],
  ['init', { sharePgpKeys: ['key'] }, 'pgp_keys'],
  ['rekey', { newPgpKeys: ['key'] }, 'pgp_keys'],
  ['generateRoot', { tokenPgpKey: 'key' }, 'pgp_key'],
  ['approle', { explicitMaxTtl: '1h' }, 'token_explicit_max_ttl'],
  ['approle', { periodSeconds: 60 }, 'token_period'],
  ['approle', { boundCidrs: cidrs }, 'secret_id_bound_cidrs'],
  ['approle', { noDefaultPolicy: true, token_strictly_bind_ip: true }, 'token_no_default_policy'],
  ['token', { allowedPolicies: ['a'] }, 'allowed_policies'],
  ['token', { maxTtl: '1h' }, 'token_explicit_max_ttl'],
  ['token', { explicitMaxTtl: '1h' }, 'token_explicit_max_ttl'],
  ['token', { boundCidrs: cidrs }, 'token_bound_cidrs'],
  ['token', { numUses: 1 }, 'token_num_uses'],
  ['database', { defaultTtl: '1h' }, 'default_ttl'],
  ['database', { maxLeaseTtl: '1h' }, 'max_ttl'],
  ['approle', { ttl: '1h', token_ttl: 0 }, 'token_ttl'],
  ['token', { token_policies: ['a'] }, 'allowed_policies'],
  ['token', { policies: ['a'] }, 'allowed_policies'],
  ['token', { tokenPolicies: ['a'] }, 'allowed_policies'],
  ['approle', { bound_cidrs: cidrs }, 'secret_id_bound_cidrs'],
  ['database', { ttl: '1h' }, 'default_ttl'],
  ['static', { rotationPeriod: '1h' }, 'rotation_period'],
  ['pki', { maxTtl: '1h', ttl: '1h' }, 'max_ttl'],
  ['pki', { allowedDomains: ['a.example'] }, 'allowed_domains'],
  ['pki', { allowLocalhost: false }, 'allow_localhost'],
  ['pki', { allowIpSans: false, allow_ip_sans: true }, 'allow_ip_sans'],
  ['ssh', { allowedUsers: 'ada', default_user: 'ada' }, 'allowed_users'],
  ['ssh', { criticalOptions: { 'force-command': 'ls' } }, 'default_critical_options'],
  ['init', { pgpKey: 'key' }, 'pgp_keys'],
  ['init', { recoveryPgpKeys: ['key'] }, 'recovery_pgp_keys'],
  ['init', { rootTokenPgpKey: 'key' }, 'root_token_pgp_key'],
  ['generateRoot', { pgpKey: 'key' }, 'pgp_key'],
  ['rekey', { pgpKeys: ['key'] }, 'pgp_keys'],
])('a write of the kind %s rejects %j, and names %s', async (kind, request, field) => {
  const { sent, written } = write(kind, request);
  expect(await failure(written)).toMatchObject({
    code: 'INVALID_INPUT',
    where: `request.${Object.keys(request)[0]}`,
    message: expect.stringContaining(`"${field}"`),
  });
  expect(sent).toEqual([]);
});

it.each<[Kind, object, string | undefined]>([
  // The request sets that limit, or uses the value.
  ['approle', { maxTtl: 7200, token_max_ttl: '2h' }, 'token_max_ttl'],
  ['approle', { ttl: '1h', secret_id_ttl: '1h' }, 'token_ttl'],
  ['approle', { ttl: 60, secret_id_ttl: '60m' }, 'token_ttl'],
  ['approle', { _version: 1 }, undefined],
  ['approle', { num_uses: 1, token_num_uses: 5 }, 'secret_id_num_uses'],
  ['approle', { tokenPeriod: '1h', period: '1h' }, 'token_period'],
  ['approle', { boundCidrs: cidrs, token_bound_cidrs: [...cidrs, '::1/128'] }, 'secret_id_bound_cidrs'],
  ['token', { maxTtl: 3600, token_period: '3600' }, 'token_explicit_max_ttl'],
  ['pki', { allowLocalhost: false, allow_localhost: false }, 'allow_localhost'],
  // The value limits nothing.
  ['approle', { secretIdTtl: 0 }, 'secret_id_ttl'],
  ['pki', { allowLocalhost: true }, 'allow_localhost'],
  // The key is no limit of this kind of role.
  ['approle', { allowedEnvironments: ['production'] }, undefined],
  ['approle', { cacheTtl: 60 }, undefined],
  ['token', { reviewPeriod: '90d' }, undefined],
  ['token', { secretIdTtl: '1h' }, undefined],
  ['database', { allowedTeams: ['shop'] }, undefined],
  ['ssh', { officeCidr: '10.0.0.0/8' }, undefined],
  ['pki', { gracePeriod: '1h' }, undefined],
  ['entity', { pgpKey: 'key' }, undefined],
  // A newer server may know a name in snake_case.
  ['entity', { enabled: false }, 'disabled'],
  ['group', { member_emails: ['a'] }, undefined],
  ['static', { newer_field: 1 }, undefined],
])('a write of the kind %s sends %j, and warns once with the field %s', async (kind, request, field) => {
  const warnings = captureWarnings();
  const { sent, written } = write(kind, request);
  await written;
  await write(kind, request).written;
  expect(JSON.parse(String(sent.find(({ body }) => body)?.body))).toMatchObject(request);
  const quoted = warnings.map(text => [...text.matchAll(/"(\w+)"/g)].map(([, name]) => name));
  expect(quoted).toEqual([[Object.keys(request)[0], ...(field ? [field] : [])]]);
});

it('a static role sends the password of Vault Enterprise without a warning', async () => {
  const warnings = captureWarnings();
  const role = { db_name: 'shop', username: 'app', password: 'initial' };
  const { sent, written } = write('static', role);
  await written;
  expect([JSON.parse(String(sent.at(-1)?.body)), warnings]).toEqual([role, []]);
});

it('a PKI role leaves an unknown field in snake_case to the warning of the server', async () => {
  const warnings = captureWarnings();
  await write('pki', { newer_field: 1 }).written;
  expect(warnings).toEqual([]);
});
