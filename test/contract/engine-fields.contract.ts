// @module-tag heavy

import { X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { identity, pki, quotas, ssh, type TransitKeyRequest, transit } from '../../src/engines/index.ts';
import { captureWarnings } from '../support/process-warnings.ts';
import { sharedNode, unique } from './shared.ts';
import { target } from './target.ts';

const isOpenBao = target().line.startsWith('openbao');

async function mounted<Engine>(
  type: string,
  open: (vault: VaultClient, mount: string) => Engine,
): Promise<Engine> {
  const { root } = await sharedNode();
  const mount = unique(type);
  await root.sys.mounts.enable(mount, { type });
  return open(root, mount);
}

/** Returns the fields that the warnings of a call name. */
async function warnedOf(call: () => Promise<unknown>): Promise<unknown[]> {
  const warnings = captureWarnings();
  await call();
  return warnings.map(text => /"(\w+)"/.exec(text)?.[1]);
}

it.each([
  [
    'allow_commas_in_identity_templates',
    { allow_user_certificates: true, allow_commas_in_identity_templates: true },
    isOpenBao,
  ],
  ['allow_empty_principals', { allow_user_certificates: true, allow_empty_principals: true }, true],
] as const)('ssh.writeRole stores %s, or warns of it', async (field, role, isStored) => {
  const engine = await mounted('ssh', ssh);
  const warned = await warnedOf(() => engine.writeRole('a', { default_user: 'ada', ...role }));
  expect(Boolean((await engine.readRole('a'))[field])).toBe(isStored);
  expect(warned).toEqual(isStored ? [] : [field]);
});

it.each([
  { key_type: 'otp', ttl: 60 },
  { allow_user_certificates: true, cidr_list: '127.0.0.0/8' },
] as const)('ssh.writeRole rejects %j, which has a limit of the other kind of role', async role => {
  const engine = await mounted('ssh', ssh);
  await expect(engine.writeRole('a', { default_user: 'ada', ...role })).rejects.toThrow('needs the key_type');
  expect(await engine.listRoles()).toEqual([]);
});

it.each([true, false])(
  'pki.writeRole with no_store %s stores generate_lease, or warns of it',
  async no_store => {
    const engine = await mounted('pki', pki);
    const warned = await warnedOf(() => engine.writeRole('a', { no_store, generate_lease: true }));
    expect((await engine.readRole('a')).generate_lease).toBe(!no_store);
    expect(warned).toEqual(no_store ? ['generate_lease'] : []);
  },
);

it("pki returns the id and name of a root's key, and on OpenBao the start of a certificate", async () => {
  const engine = await mounted('pki', pki);
  const root = await engine.generateRoot({
    common_name: 'Root',
    key_type: 'ec',
    key_name: 'first',
    locality: ['Oslo'],
    alt_names: ['ca.example.com'],
  });
  expect([root.key_id?.length, root.key_name, root.issuer_name]).toEqual([36, 'first', '']);
  const { subject, subjectAltName } = new X509Certificate(root.certificate);
  expect(`${subject} ${subjectAltName}`).toMatch(/L=Oslo.*ca\.example\.com/s);
  await engine.writeRole('a', { allow_any_name: true, key_type: 'ec', ttl: '1h' });
  const { certificate, not_before } = await engine.issue('a', { common_name: 'a' });
  expect(not_before).toBe(
    isOpenBao ? Date.parse(new X509Certificate(certificate).validFrom) / 1000 : undefined,
  );
});

it('transit keys warn of settings that an existing key does not take', async () => {
  const { keys } = await mounted('transit', transit);
  const request: TransitKeyRequest = { exportable: true, auto_rotate_period: '2h' };
  await keys.create('a', request);
  expect(await warnedOf(() => keys.create('a', request))).toEqual([]);
  expect(await warnedOf(() => keys.create('a', { auto_rotate_period: '3h' }))).toEqual([
    'auto_rotate_period',
  ]);
  await keys.configure('a', { deletion_allowed: true });
  expect(await warnedOf(async () => await keys.create('b', await keys.read('a')))).toEqual([
    'deletion_allowed',
  ]);
});

it('transit exports the public key of a key that is not exportable', async () => {
  const { keys } = await mounted('transit', transit);
  await keys.create('a', { type: 'ecdsa-p256' });
  expect((await keys.export('a', 'public-key'))['1']?.reveal()).toContain('BEGIN PUBLIC KEY');
});

it('quotas.configure stores absolute_rate_limit_exempt_paths, or warns of it', async () => {
  const limits = quotas((await sharedNode()).root);
  const warned = await warnedOf(() => limits.configure({ absolute_rate_limit_exempt_paths: ['a'] }));
  expect((await limits.readConfig()).absolute_rate_limit_exempt_paths).toEqual(isOpenBao ? undefined : ['a']);
  expect(warned).toEqual(isOpenBao ? ['absolute_rate_limit_exempt_paths'] : []);
  expect(await warnedOf(() => limits.configure({ absolute_rate_limit_exempt_paths: [] }))).toEqual([]);
});

it('an alias stores its external_id for good on Vault 2, and warns of it elsewhere', async () => {
  const { root } = await sharedNode();
  const { entities, entityAliases } = identity(root);
  const { id: canonical_id, name } = await entities.write(unique('ada'));
  const mount_accessor = (await root.sys.auth.list())['token/']?.accessor ?? '';
  const alias = { name, canonical_id, mount_accessor, external_id: 'first' };
  if (target().id === 'fake-vault-2.0') {
    await expect(entityAliases.write(alias)).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_FAKE' });
    return;
  }
  const warnings = captureWarnings();
  const id = await entityAliases.write(alias);
  if (target().id.includes('vault-2.')) {
    expect([(await entityAliases.read(id)).external_id, warnings]).toEqual(['first', []]);
    await expect(entityAliases.update(id, { ...alias, external_id: 'second' })).rejects.toThrow('prohibited');
  } else {
    expect(warnings).toEqual([expect.stringContaining('"external_id"')]);
    if (isOpenBao) expect(await warnedOf(() => entityAliases.update(id, alias))).toEqual(['external_id']);
  }
});
