// @module-tag heavy

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Secret, type VaultClient } from '../../src/index.ts';
import { bootstrapCluster } from '../../src/lifecycle/index.ts';
import { copyFolder, patchMetadata } from '../../src/secrets/index.ts';
import { captureWarnings } from '../support/process-warnings.ts';
import { type ReadySubject, startReady, unique } from './shared.ts';
import { target } from './target.ts';

const isVault = target().id.includes('vault');
let subject: ReadySubject;
let root: VaultClient;

beforeAll(async () => {
  subject = await startReady({ allowApiAudit: true });
  ({ root } = subject);
  await root.sys.auth.enable('approle', { type: 'approle' });
  await root.sys.mounts.enable('kv', { type: 'kv-v2' });
  await root.kv('kv').write('app', {});
}, 120_000);
afterAll(() => subject?.stop());

// Some rows have fields that the request types forbid.
const engine = (more: object) => root.sys.mounts.enable(unique('m'), { type: 'kv', ...more });
const method = (more: object) => root.sys.auth.enable(unique('m'), { type: 'userpass', ...more });

async function clientWith(policy: string): Promise<VaultClient> {
  const name = unique('p');
  await root.sys.policies.write(name, policy);
  return root.withToken((await root.auth.token.create({ policies: [name] })).client_token);
}

const rows: [field: string, isIgnored: boolean, call: () => Promise<unknown>][] = [
  ['config.description', true, () => method({ config: { description: 'a' } })],
  ['config.description', false, () => method({ description: 'a', config: { description: 'a' } })],
  ['config.token_type', true, () => engine({ config: { token_type: 'batch' } })],
  ['config.token_type', false, () => method({ config: { token_type: 'batch' } })],
  ['config.force_no_cache', true, () => method({ config: { force_no_cache: true } })],
  ['config.force_no_cache', false, () => engine({ config: { force_no_cache: true } })],
  ['plugin_name', true, () => engine({ plugin_name: 'pki' })],
  ['plugin_name', false, () => engine({ type: 'plugin', plugin_name: 'kv' })],
  [
    'force_no_cache',
    true,
    async () => {
      const edited = { ...(await root.sys.mounts.readTune('kv')), force_no_cache: true };
      await root.sys.mounts.tune('kv', edited);
    },
  ],
  ['allowed_managed_keys', true, () => root.sys.auth.tune('approle', { allowed_managed_keys: ['a'] })],
  ['case_sensitive_alias', isVault, () => root.sys.auth.tune('approle', { case_sensitive_alias: true })],
  ['override_pinned_version', !isVault, () => root.sys.mounts.tune('kv', { override_pinned_version: true })],
  ['identity_token_key', !isVault, () => engine({ config: { identity_token_key: 'default' } })],
  [
    'trim_request_trailing_slashes',
    !isVault,
    () => root.sys.mounts.tune('kv', { trim_request_trailing_slashes: true }),
  ],
  [
    'allow_slashes_in_identity_templates',
    isVault,
    () => root.sys.policies.write('a', { policy: '# none', allow_slashes_in_identity_templates: true }),
  ],
  [
    'metadata_cas',
    false,
    async () => {
      await root.kv('kv').write('from/a', { user: 'a' });
      await root.kv('kv').writeMetadata('from/a', { max_versions: 2 });
      await copyFolder(root, { from: { mount: 'kv', path: 'from' }, to: { mount: 'kv', path: 'to' } });
      expect((await root.kv('kv').readMetadata('to/a')).max_versions).toBe(2);
    },
  ],
];
if (!isVault) {
  rows.push(
    ['alias_metadata', true, () => root.auth.approle().writeRole('a', { alias_metadata: { team: 'web' } })],
    [
      'disable_upgrade_migration',
      true,
      () => root.raft.autopilot.configure({ disable_upgrade_migration: true }),
    ],
  );
}

it.each(rows)(
  '"%s" causes a warning only where it is ignored (%s, row %#)',
  async (field, isIgnored, call) => {
    const warnings = captureWarnings();
    await call();
    const named = new Set(warnings.map(text => /"(.*?)" has no effect/.exec(text)?.[1]));
    expect([...named]).toEqual(isIgnored ? [field] : []);
  },
);

describe('what was read', () => {
  it.each([
    ['mounts', 'kv/'],
    ['auth', 'approle/'],
  ] as const)('from sys.%s.list can be enabled at another path', async (table, path) => {
    const mounts = root.sys[table];
    const original = (await mounts.list())[path]!;
    const warnings = captureWarnings();
    await mounts.enable('copy', { ...original, description: 'copy' });
    const { type, options, config } = original;
    expect(await mounts.list()).toMatchObject({
      [path]: original,
      'copy/': { type, config, description: 'copy', ...(options && { options }) },
    });
    expect(warnings).toEqual([]);
  });

  it('from sys.audit.list can be enabled at another path', async () => {
    const { audit } = root.sys;
    await audit.enable('first', { type: 'file', description: 'log', options: { file_path: 'discard' } });
    const first = (await audit.list())['first/']!;
    await audit.disable('first');
    await audit.enable('second', { ...first, local: true });
    expect(await audit.list()).toEqual({ 'second/': { ...first, path: 'second/', local: true } });
  });

  it('is rejected with a changed local_secret_ids, and nothing is written', async () => {
    const approle = root.auth.approle();
    await approle.writeRole('local', { local_secret_ids: true });
    const role = await approle.readRole('local');
    await expect(
      approle.writeRole('local', { ...role, local_secret_ids: false, token_ttl: 5 }),
    ).rejects.toThrow('local_secret_ids can only be modified');
    expect(await approle.readRole('local')).toEqual(role);
  });

  it('can be tuned by a token that may not read it', async () => {
    const writer = await clientWith('path "sys/mounts/kv/tune" { capabilities = ["update"] }');
    const edited = { ...(await root.sys.mounts.readTune('kv')), description: 'new' };
    await writer.sys.mounts.tune('kv', edited);
    expect(await root.sys.mounts.readTune('kv')).toEqual(edited);
  });

  if (isVault) return;

  it('from a policy with cas_required replaces neither a newer version nor another policy', async () => {
    const { policies } = root.sys;
    for (const name of ['one', 'two'])
      await policies.write(name, { policy: '# none', cas: -1, cas_required: true, ttl: '1h' });
    const read = await policies.read('one');
    await policies.write('ONE', { ...read, ttl: '2h' });
    for (const name of ['one', 'two'])
      await expect(policies.write(name, read)).rejects.toMatchObject({ code: 'CHECK_AND_SET_FAILED' });
  });
});

it('wrap accepts data of an interface type, and a TTL in seconds', async () => {
  interface Login {
    readonly user: string;
  }
  const login: Login = { user: 'a' };
  const { token, ttl } = await root.sys.wrapping.wrap(login, { ttl: 90 });
  expect([ttl, (await root.sys.wrapping.unwrap(token)).data]).toEqual([90, login]);
  expect((await root.auth.token.createWrapped({}, { ttl: 90 })).ttl).toBe(90);
  expect((await root.read('kv/data/app', {}, { wrapTtl: 90 })).wrap_info?.ttl).toBe(90);
});

it('a batch token without policies of its own has an empty list, and can plan a bootstrap', async () => {
  const approle = root.auth.approle();
  const [role_id, secret_id] = [new Secret('batch-role'), new Secret('batch-secret-id')];
  const role = { role_id, token_type: 'batch', token_no_default_policy: true } as const;
  await approle.writeRole('batch', role);
  await approle.createCustomSecretId('batch', { secret_id });
  const { client_token: token, entity_id } = await approle.login({ role_id, secret_id });
  const admin = 'path "*" { capabilities = ["create", "read", "update", "list", "sudo"] }';
  await root.sys.policies.write('admin', admin);
  await root.write(`identity/entity/id/${entity_id}`, { policies: ['admin'] });
  const vault = root.withToken(token);
  expect((await vault.read('auth/token/lookup-self')).data).toMatchObject({ policies: null });
  expect((await vault.auth.token.lookupSelf()).policies).toEqual([]);
  expect((await root.auth.token.lookup(token)).policies).toEqual([]);

  const plan = {
    init: { secret_shares: 1, secret_threshold: 1 },
    onKeys() {},
    policies: { admin: `${admin} # edited` },
    appRoles: { approle: { batch: role } },
  };
  const id = (await root.raft.configuration()).servers[0]!.node_id;
  const { changes } = await bootstrapCluster([{ id, vault }], plan, { token, planOnly: true });
  expect(changes.filter(({ action }) => action === 'update')).toMatchObject([
    { kind: 'policy', name: 'admin' },
  ]);
});

it.each(['token', 'approle'])('sys/internal/ui/mounts names the %s mount without "auth/"', async type => {
  const { data } = await root.read(`sys/internal/ui/mounts/auth/${type}/any`);
  expect(data).toMatchObject({ type, path: `${type}/` });
});

it('patchMetadata with null removes all custom metadata', async () => {
  const kv = root.kv('kv');
  await kv.writeMetadata('labelled', { custom_metadata: { team: 'web' } });
  await patchMetadata(root, 'kv', 'labelled', { custom_metadata: null });
  expect((await kv.readMetadata('labelled')).custom_metadata).toBeNull();
});

it('a plugin_version beside config is not dropped', async () => {
  await expect(method({ plugin_version: 'v9.9.9' })).rejects.toThrow('plugin not found in the catalog');
});
