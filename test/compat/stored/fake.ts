import { expect, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { openSnapshot, restoreSnapshot, unsealNode } from '../../../src/lifecycle/index.ts';
import { fileSource } from '../../../src/node/index.ts';
import { createFakeCluster, type FakeClusterOptions, type FakeFlavor } from '../../../src/testing/index.ts';
import { type UnsealedCluster, unsealedCluster } from '../../support/fake-cluster.ts';
import { testSamples } from './samples.ts';

testSamples('fakeSnapshots', 'is decrypted, and restored into a fake', async (sample, { at }) => {
  const { path, flavor, keys, rootToken, secret } = sample;
  const source = fileSource(at(path));
  await using backup = await openSnapshot(source, { shares: keys });
  expect((await backup.secrets('secret').get('app/db')).data).toEqual(secret);
  expect(await backup.prove()).toMatchObject({ ok: true });

  const cluster = createFakeCluster({ nodes: 1, seed: 3, flavor });
  const { clock, transport } = cluster;
  const { rootToken: token } = cluster.initAndUnseal();
  const vault = new VaultClient({
    address: cluster.node('node1').url,
    transport,
    token,
    clock: clock.forClient,
  });
  const hurry = setInterval(() => clock.advance('20ms'), 1);
  onTestFinished(() => clearInterval(hurry));
  await restoreSnapshot(vault, source, { force: true });
  cluster.restart('node1');
  await unsealNode(vault, keys);
  expect((await vault.withToken(rootToken).kv('secret').get('app/db')).data).toEqual(secret);
});

export const seededCluster = (options: FakeClusterOptions): UnsealedCluster =>
  unsealedCluster(
    { now: () => Date.UTC(2030, 0, 1), timing: { restoreMs: 0 }, ...options },
    { shares: 3, threshold: 2 },
  );

/** Restores a sample's snapshot into a new fake, and returns its root client. */
async function restored(
  sample: { readonly flavor: FakeFlavor; readonly keys: string[]; readonly rootToken: string },
  path: string,
): Promise<VaultClient> {
  const { fake, vault } = seededCluster({ flavor: sample.flavor, seed: 3, nodes: 1 });
  await restoreSnapshot(vault, fileSource(path), {
    force: true,
    allowDowntime: true,
    shares: sample.keys,
    restart: ({ id }) => fake.restart(id),
  });
  return vault.withToken(sample.rootToken);
}

testSamples('fakeSettingsSnapshots', 'is restored with its settings', async (sample, { at }) => {
  const root = await restored(sample, at(sample.path));
  for (const [path, data] of Object.entries<object>(sample.reads))
    expect((await root.read(path)).data, path).toMatchObject(data);
});

testSamples('fakePkiSnapshots', 'is restored with its default PKI key', async (sample, { at }) => {
  const root = await restored(sample, at(sample.path));
  const keys = Object.values<{ key_name: string; is_default: boolean }>(
    Object(await root.list('pki/keys')).data.key_info,
  );
  expect(Object.fromEntries(keys.map(key => [key.key_name, key.is_default]))).toEqual(sample.isDefaultKey);
  await root.write('pki/roles/web', { allow_any_name: true, key_type: 'ec', ttl: '1h' });
  expect(await root.write('pki/issuer/first/issue/web', { common_name: 'web' })).toMatchObject({
    data: { private_key_type: 'ec' },
  });
});

testSamples('fakeLeaseSnapshots', 'is restored with its leases', async (sample, { at }) => {
  const root = await restored(sample, at(sample.path));
  const { batchLease, namespaceLease } = sample;
  expect(await root.sys.leases.lookup(batchLease.id)).toMatchObject({ id: batchLease.id });
  await root.auth.token.revoke(batchLease.parent);
  await expect(root.sys.leases.lookup(batchLease.id)).rejects.toMatchObject({ status: 400 });
  // Only OpenBao has namespaces.
  if (sample.flavor.startsWith('openbao')) {
    const { namespace, id } = namespaceLease;
    expect(await root.withNamespace(namespace).sys.leases.lookup(id)).toMatchObject({ id });
  }
});

testSamples('fakeSecretIdSnapshots', 'is restored with its capped secret ID', async (sample, { at }) => {
  const approle = (await restored(sample, at(sample.path))).auth.approle();
  const { creation_time, expiration_time, secret_id_ttl } = Object(
    await approle.lookupSecretId('Shop', sample.login.secret_id),
  );
  expect(secret_id_ttl).toBe(86_400);
  expect(Date.parse(expiration_time) - Date.parse(creation_time)).toBe(3_600_000);
  expect(await approle.login(sample.login)).toHaveProperty('client_token');
});
