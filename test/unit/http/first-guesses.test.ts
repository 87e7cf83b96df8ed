import { createWriteStream } from 'node:fs';
import { devNull } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { api } from '../../../src/api/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { failure } from '../../support/failure.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { scriptedTransport } from './scripted-transport.ts';

const own = 'hvs.CAESIJ0123456789abcdefghijklmnop';
const other = 'hvs.CAESIJponmlkjihgfedcba9876543210';

/** The calls of a script without a type check. */
// biome-ignore lint/suspicious/noExplicitAny: The tables pass what the types forbid.
type Guess = (vault: any) => Promise<unknown>;

function open(warnings?: readonly string[]) {
  const auth = { client_token: own, lease_duration: 3600, policies: [] };
  const transport = scriptedTransport({
    body: { request_id: 'a', data: { id: own, ttl: 0 }, auth, lease_id: 'a', sealed: true, warnings },
  });
  return {
    vault: new VaultClient({ address: 'http://node1:8200', transport, token: own }),
    sent: transport.sent,
  };
}

function stream() {
  const file = createWriteStream(devNull);
  onTestFinished(() => new Promise<void>(resolve => file.close(() => resolve())));
  return file;
}

it.each<[string, string, Guess]>([
  ['request', 'sys.unseal takes { key }', vault => vault.sys.unseal('01'.repeat(33))],
  ['token', 'the token itself', vault => vault.auth.token.revoke({ token: other })],
  ['token', 'the token itself', vault => vault.sys.wrapping.unwrap({ token: other })],
  ['credentials', '{ role_id, secret_id }', vault => vault.auth.approle().login('role', 'secret')],
  ['options', 'is a string', vault => vault.raft.snapshot('nightly.snap')],
  ['options', 'is a stream', vault => vault.raft.snapshot(stream())],
  ['options', 'role', vault => vault.auth.token.create({}, 'ci')],
  ['role_name', '"role"', vault => vault.auth.token.create({}, { role_name: 'ci' })],
  ['request.roleName', '"role"', vault => vault.auth.token.create({ roleName: 'ci' })],
  ['request.polices', '"policies"', vault => vault.auth.token.create({ polices: ['app'] })],
  ['request.expiresIn', '"ttl"', vault => vault.auth.token.create({ expiresIn: '1m' })],
  ['request.max_ttl', '"token_max_ttl"', vault => vault.auth.approle().writeRole('ci', { max_ttl: '1h' })],
  [
    'secret_id_ttl',
    'not an option',
    vault => vault.auth.approle().writeRole('ci', {}, { secret_id_ttl: 60 }),
  ],
  ['options', 'is a string', vault => vault.auth.token.revokeSelf(other)],
  ['fields.token', 'withToken', vault => vault.list('secret/metadata', { token: other })],
  ['clientToken', 'not an option', vault => vault.kv('secret').get('app', { clientToken: other })],
  ['paths', 'array', vault => vault.sys.capabilities.self('secret/data/app')],
  ['keyStore', 'not an option', vault => vault.sys.init({}, { keyStore: {} })],
  ['pgp_keys', 'not an option', vault => vault.sys.init({}, { pgp_keys: ['key'] })],
  ['request.pgpKeys', '"pgp_keys"', vault => vault.sys.init({ pgpKeys: ['key'] })],
  [
    'request.secretIdTtl',
    '"secret_id_ttl"',
    vault => vault.auth.approle().writeRole('ci', { secretIdTtl: '10m' }),
  ],
  [
    'request.secretIdNumUses',
    '"secret_id_num_uses"',
    vault => vault.auth.approle().writeRole('ci', { secret_id_num_uses: 0, secretIdNumUses: 1 }),
  ],
  [
    'request.allowedPolicies',
    '"allowed_policies"',
    vault => vault.auth.token.roles.write('ci', { allowedPolicies: ['a'] }),
  ],
  ['fields.version', '{ versions }', vault => vault.delete('secret/data/app', { version: 1 })],
  ['fields.versions', '{ versions }', vault => vault.delete('/v1/team/kv/metadata/app', { versions: [1] })],
  ['version', 'not an option', vault => vault.delete('secret/data/app', {}, { version: 1 })],
  ['fields', '{ versions }', vault => vault.delete('secret/data/app', [1])],
  [
    'fields.version',
    '{ versions }',
    vault => Object(api(vault, 'kv2', 'secret')).delete('data/{+path}', { path: 'app', version: 1 }),
  ],
  ['namespace', 'withNamespace', vault => vault.delete('secret/data/app', { namespace: 'team' })],
  ['token', 'not an option', vault => vault.auth.token.revoke(own, { token: other })],
  ['token', 'not an option', vault => vault.send({ route: 'GET /sys/mounts', token: other })],
  ['options', 'increment', vault => vault.auth.token.renewSelf('1h')],
  ['options', 'increment', vault => vault.sys.leases.renew('lease', 3600)],
  ['ttl', 'not an option', vault => vault.auth.approle().writeRole('ci', {}, { ttl: '5m' })],
  [
    'request.tokenPolicies',
    '"token_policies"',
    vault => vault.auth.approle().writeRole('ci', { tokenPolicies: ['a'] }),
  ],
  [
    'request.maxLeaseTtl',
    '"max_lease_ttl"',
    vault => vault.sys.mounts.enable('kv', { type: 'kv', config: { maxLeaseTtl: '1h' } }),
  ],
  ['request.version', '"options"', vault => vault.sys.mounts.enable('kv', { type: 'kv', version: 2 })],
  [
    'request.max_lease_ttl',
    '"config"',
    vault => vault.sys.mounts.enable('kv', { type: 'kv', max_lease_ttl: '1h' }),
  ],
  [
    'request.config',
    'one level up',
    vault => vault.sys.mounts.tune('kv', { config: { max_lease_ttl: '1h' } }),
  ],
  [
    'request.token_policy',
    '"token_policies"',
    vault => vault.auth.approle().writeRole('ci', { token_policy: 'a' }),
  ],
  ['fields', 'must be an object', vault => vault.read('secret/data/app', 7)],
])('rejects %s before any request, and advises %s (case %#)', async (where, advice, guess) => {
  const { vault, sent } = open();
  const error = await failure(guess(vault));
  expect(error).toMatchObject({ code: 'INVALID_INPUT', where, message: expect.stringContaining(advice) });
  expect(sent).toEqual([]);
});

it.each<[string, Guess]>([
  ['"token_ttl"', vault => vault.auth.approle().writeRole('ci', { token_ttl: 60, tokenTtl: 60 })],
  ['withNamespace', vault => vault.delete('plugin/app', { namespace: 'team' })],
])('sends the request, and advises %s in one warning (case %#)', async (advice, guess) => {
  const { vault, sent } = open();
  const warnings = captureWarnings();
  await guess(vault);
  expect(warnings).toEqual([expect.stringContaining(advice)]);
  expect(sent.filter(({ method }) => method !== 'GET')).toHaveLength(1);
});

it.each<Guess>([
  vault => vault.read('auth/token/lookup', { token: other }),
  vault => vault.sys.mounts.enable('kv', { type: 'kv', version: 2, options: { version: '2' } }),
  vault => vault.delete('plugin/release', { version: 'v1.2.0' }),
  vault => vault.delete('sys/plugins/catalog/secret/data/a', { version: 'v1.2.0' }),
  vault => vault.delete('secret/data/app', { namespace: '' }),
  vault => vault.write('plugin/config', { clientId: 'a', policies: 'a', token_policies: 'b' }),
  vault => vault.write('auth/jwt/role/ci', { policies: 'b, A', token_policies: ['a', 'b'] }),
  vault => vault.auth.token.roles.write('ci', { period: 0, token_period: '1h', name: 'ci' }),
  vault => vault.sys.wrapping.wrap({ clientSecret: 'a' }, { ttl: 60 }).catch(() => {}),
])('a correct call that looks alike causes no warning (case %#)', async guess => {
  const { vault, sent } = open();
  const warnings = captureWarnings();
  await guess(vault);
  expect(warnings).toEqual([]);
  expect(sent).not.toEqual([]);
});

it("a server's warning is emitted once, without the secrets of the request", async () => {
  const { vault } = open([`${other} is odd`]);
  const warnings = captureWarnings();
  for (const _ of [1, 2]) await vault.auth.token.lookup(other);
  expect(warnings).toEqual(['token.lookup: the server warns: [not shown] is odd']);
});

it.each<Guess>([
  vault => vault.read('plugin/config'),
  vault => vault.request('GET /sys/mounts'),
  vault => vault.sys.wrapping.unwrap(other),
  vault => vault.sys.leases.renew('lease'),
])("a result that has the server's warnings causes no process warning (case %#)", async guess => {
  const warnings = captureWarnings();
  expect(await guess(open(['odd']).vault)).toMatchObject({ warnings: ['odd'] });
  expect(warnings).toEqual([]);
});

it("warnings that differ only in a name leave room for a server's other warnings", async () => {
  const warnings = captureWarnings();
  const warnOf = (text: string) => open([text]).vault.auth.token.lookupSelf();
  for (let tenant = 0; tenant < 250; tenant++) await warnOf(`Policy "tenant-${tenant}" does not exist`);
  await warnOf('the mount is deprecated');
  expect(warnings).toHaveLength(21);
  expect(warnings.slice(-2)).toEqual([
    expect.stringMatching(/tenant-19.*suppressed/),
    expect.stringContaining('deprecated'),
  ]);
});
