import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import {
  certificate,
  database,
  identity,
  namespaces,
  passwordPolicies,
  pki,
  plugins,
  quotas,
  remount,
  ssh,
  transit,
} from '../../../src/engines/index.ts';
import { captureWarnings } from '../../support/process-warnings.ts';

/** Returns a client whose server accepts everything, with these warnings, and the requests that it gets. */
function accepting(warnings?: readonly string[]) {
  const sent: { readonly url: string; readonly body: unknown }[] = [];
  const certified = {
    certificate: 'a',
    issuing_ca: 'a',
    serial_number: '0a',
    expiration: 1,
    private_key: 'a',
  };
  const data = { ...certified, valid: true, keys: [], batch_results: [{ ciphertext: 'a' }], username: 'a' };
  const vault = new VaultClient({
    address: 'http://127.0.0.1',
    fetch: async (url, init) => {
      sent.push({ url: String(url), body: JSON.parse(String(init?.body ?? null)) });
      return Response.json({ data, warnings, lease_id: 'a' });
    },
  });
  return { vault, sent };
}

/** The fields are untyped, as in a script. */
type Call = (vault: VaultClient, fields: never) => Promise<unknown>;

const plugin = { type: 'auth', name: 'a' } as const;
const signed = { input: 'a', signature: 'vault:v1:AA==' };
const all = (one: object, other: object): never => ({ ...one, ...other }) as never;

const calls = {
  'pki.issue': (vault, fields) => pki(vault).issue('a', fields),
  'pki.writeRole': (vault, fields) => pki(vault).writeRole('a', fields),
  'pki.revoke': (vault, fields) => pki(vault).revoke(all({ serial_number: '0a' }, fields)),
  'ssh.writeRole': (vault, fields) => ssh(vault).writeRole('a', fields),
  'database.writeRole': (vault, fields) => database(vault).writeRole('a', fields),
  'database.writeStaticRole': (vault, fields) =>
    database(vault).writeStaticRole('a', all({ last_vault_rotation: '' }, fields)),
  'database.writeConnection': (vault, fields) => database(vault).writeConnection('a', fields),
  'quotas.configure': (vault, fields) => quotas(vault).configure(fields),
  'namespaces.create': (vault, fields) => namespaces(vault).create('a', fields),
  'passwordPolicies.write': (vault, fields) =>
    passwordPolicies(vault).write('a', { length: 8, rules: [all({ charset: 'a' }, fields)] }),
  'plugins.read': (vault, fields) => plugins(vault).read(all(plugin, fields)),
  'plugins.deregister': (vault, fields) => plugins(vault).deregister(all(plugin, fields)),
  'entities.write': (vault, fields) => identity(vault).entities.write(all({ id: 'a' }, fields)),
  'entities.lookup': (vault, fields) =>
    identity(vault).entities.lookup(all({ name: 'a', mount_accessor: 'b' }, fields)),
  'transit.verify': (vault, fields) => transit(vault).verify('a', all(signed, fields)),
  'transit.encryptMany': (vault, fields) =>
    transit(vault)
      .encryptMany('a', [all({ plaintext: 'a' }, fields)])
      .next(),
  'transit.encrypt': (vault, fields) => transit(vault).encrypt('a', 'a', fields),
  'transit.keys.delete': (vault, fields) => transit(vault).keys.delete('a', fields),
  certificate: (vault, fields) => certificate(vault, fields),
  remount: (vault, fields) => remount(vault, fields),
} satisfies Record<string, Call>;

type Name = keyof typeof calls;

it.for<[Name, unknown, string]>([
  ['pki.writeRole', { maxTtl: '1h' }, 'request.maxTtl: has no effect here; use the field "max_ttl"'],
  ['pki.writeRole', { allowLocalhost: false }, '"allow_localhost"'],
  ['ssh.writeRole', { defaultCriticalOptions: { 'force-command': 'true' } }, '"default_critical_options"'],
  ['database.writeRole', { defaultTtl: '1h' }, '"default_ttl"'],
  ['database.writeStaticRole', { rotationPeriod: '1h' }, '"rotation_period"'],
  ['passwordPolicies.write', { min_chars: 1 }, '"minChars"'],
  ['plugins.deregister', { plugin_version: 'v1.0.0' }, '{ type, name, version }'],
  ['transit.keys.delete', { version: 1 }, 'version: is not an option'],
  ['transit.encrypt', { keyVersion: 1 }, 'did you mean "key_version"?'],
  ['transit.encrypt', 'tenant', 'options: must be an object'],
  ['entities.write', { id: undefined, name: 'ada' }, 'a name as a string'],
  ['certificate', 'web', 'options: must be an object'],
  ['remount', 'secret', 'options: must be an object'],
  ['pki.revoke', { reason: 'a' }, 'reason: is not an option'],
  ['plugins.read', { plugin_version: 'v1.0.0' }, 'plugin_version: is not an option'],
  ['entities.write', { policies: ['a'] }, 'as the second argument'],
  ['entities.lookup', { mountPath: 'a' }, 'mountPath: is not an option'],
  ['transit.verify', { hash_algorithm: 'sha2-512' }, 'hash_algorithm: is not an option'],
])('%s rejects %j before any request', async ([name, fields, advice]) => {
  const { vault, sent } = accepting();
  const message = expect.stringContaining(advice);
  await expect(calls[name](vault, fields as never)).rejects.toMatchObject({ code: 'INVALID_INPUT', message });
  expect(sent).toEqual([]);
});

it.for<[Name, object]>([
  ['pki.revoke', { issuing_ca: 'a', expiration: 1 }],
  ['plugins.read', { builtin: true, deprecation_status: 'supported' }],
  ['plugins.deregister', { command: 'a', sha256: 'a' }],
  ['entities.write', { email: 'a' }],
  ['entities.lookup', { canonical_id: 'a' }],
  ['transit.verify', { context: 'a', key_version: 1 }],
])("%s accepts %j, which is part of another call's request or result", async ([name, fields]) => {
  const { vault, sent } = accepting();
  await calls[name](vault, fields as never);
  expect(sent).not.toEqual([]);
});

it.for<[Name, object, object]>([
  ['pki.issue', { altNames: ['a'] }, { alt_names: ['a'], newer_field: 1 }],
  ['pki.writeRole', { maxTtl: '1h', max_ttl: '1h' }, { max_ttl: '1h' }],
  ['database.writeConnection', { allowedRoles: ['a'] }, { authSource: 'admin' }],
  ['quotas.configure', { rateLimitExemptPaths: [] }, { rate_limit_exempt_paths: [] }],
  ['namespaces.create', { customMetadata: {} }, { custom_metadata: { costCenter: 'a' } }],
])('%s warns once of %j, and not of %j', async ([name, dropped, harmless]) => {
  const warnings = captureWarnings();
  const { vault } = accepting();
  await calls[name](vault, harmless as never);
  expect(warnings).toEqual([]);
  await calls[name](vault, dropped as never);
  expect(warnings).toEqual([expect.stringMatching(`^${name}: .*"${Object.keys(dropped)[0]}" has no effect`)]);
});

it('entities.write rejects a changed read as its only argument', async () => {
  const { entities } = identity(accepting().vault);
  const read = { id: 'a', creation_time: '', policies: ['a'] };
  await entities.write(read, { policies: ['b'] });
  await expect(entities.write(read)).rejects.toThrow('as the second');
});

it("a server's warning is emitted only if the result has no place for it", async () => {
  const warnings = captureWarnings();
  const { vault } = accepting(['mind this']);
  expect((await pki(vault).issue('a', {})).warnings).toEqual(['mind this']);
  expect((await database(vault).credentials('a')).warnings).toEqual(['mind this']);
  await pki(vault).writeRole('a', {});
  expect(warnings).toEqual(['pki.writeRole: the server warns: mind this']);
});
