import { expect, onTestFinished } from 'vitest';
import { openSession, tokenMethod, VaultClient } from '../../../src/index.ts';
import { openSnapshot, rekeyCluster, restoreSnapshot, unsealNode } from '../../../src/lifecycle/index.ts';
import { fileSource } from '../../../src/node/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import {
  createFakeCluster,
  createFakeVault,
  type FakeClusterOptions,
  type FakeVault,
  type Flavor,
} from '../../../src/testing/index.ts';
import { type UnsealedCluster, unsealedCluster } from '../../support/fake-cluster.ts';
import { testSamples } from './samples.ts';

testSamples('seededKeys', 'the fake gives the same keys for a seed', ({ name: flavor, keys }) => {
  const { root, unseal } = createFakeVault({ flavor, seed: 7 }).keys;
  expect({ root, unseal }).toEqual(keys);
});

testSamples('seededIds', 'the fake gives the same ids for a seed', async ({ name: flavor, accessor }) => {
  const { url: address, transport, keys } = createFakeVault({ flavor, seed: 7 });
  const root = new VaultClient({ address, transport, token: keys.root });
  await root.kv('secret').write('a', {});
  const { client_token } = await root.auth.token.create({});
  await root.withToken(client_token).kv('secret').write('b', {});
  await root.list('secret/metadata');
  expect((await root.auth.token.create({})).accessor).toBe(accessor);
});

/** The client adds requests of its own to each of these tasks, and a change in them could shift the ids. */
const tasks: Readonly<Record<string, (root: VaultClient, fake: FakeVault) => Promise<void>>> = {
  'a KV patch': async root => {
    await root.kv('secret').write('a', { x: 1 });
    await root.kv('secret').patch('a', { y: 2 });
  },
  'a KV write whose response is lost': async (root, fake) => {
    fake.faults.on({ path: 'secret/data/a', method: 'POST' }).reset('after-commit').times(1);
    await root.kv('secret').write('a', { x: 1 });
  },
  'a session that revokes its lease': async (root, fake) => {
    fake.stubEngine('queue', () => ({ data: { user: 'app' }, lease: { ttl: '1h' } }));
    const { client_token } = await root.auth.token.create({ ttl: '1h' });
    await using session = await openSession(root, tokenMethod(client_token));
    await new LeaseSet(session).issue('queue/creds/app');
  },
  'a rekey': async (root, { keys }) => {
    await rekeyCluster(root, { secret_shares: 3, secret_threshold: 2, shares: keys.unseal, onKeys() {} });
  },
};

testSamples(
  'seededIdsAfterTasks',
  'the fake gives the same id for a seed after each task',
  async ({ name: flavor, accessors }) => {
    for (const [name, accessor] of Object.entries(accessors)) {
      const fake = createFakeVault({ flavor, seed: 7, now: () => Date.UTC(2030, 0, 1) });
      const root = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
      await tasks[name]!(root, fake);
      expect((await root.auth.token.create({})).accessor, `after ${name}`).toBe(accessor);
    }
  },
);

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

const snapshotOf = async (vault: VaultClient) =>
  new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer());

async function createTwoIssuers({ vault }: UnsealedCluster) {
  await vault.sys.mounts.enable('pki', { type: 'pki' });
  for (const name of ['first', 'second']) {
    const names = { common_name: name, issuer_name: name, key_name: name };
    await vault.write('pki/root/generate/internal', { ...names, key_type: 'ec', ttl: '700h' });
  }
  await vault.write('pki/config/issuers', { default: 'second' });
}

export async function restoreWithRestart({ vault, fake, shares }: UnsealedCluster): Promise<void> {
  await restoreSnapshot(vault, await snapshotOf(vault), { shares, restart: ({ id }) => fake.restart(id) });
}

const clusterTasks: Readonly<Record<string, (cluster: UnsealedCluster) => Promise<void>>> = {
  'two PKI keys': createTwoIssuers,
  'the new PKI routes': async cluster => {
    const { vault } = cluster;
    await createTwoIssuers(cluster);
    await vault.list('pki/keys');
    await vault.read('pki/crl/rotate');
    await vault.delete('pki/root');
    await snapshotOf(vault);
  },
  'a restore with restart': restoreWithRestart,
  'a tuned lockout, and an OTP role that is written back': async ({ vault }) => {
    await vault.sys.auth.enable('userpass', { type: 'userpass' });
    const user_lockout_config = { lockout_threshold: '3', lockout_duration: '10m' };
    await vault.write('sys/auth/userpass/tune', { user_lockout_config });
    await vault.sys.mounts.enable('ssh', { type: 'ssh' });
    await vault.write('ssh/roles/otp', { key_type: 'otp', default_user: 'app', cidr_list: '10.0.0.0/8' });
    await vault.write('ssh/roles/otp', { ...Object(await vault.read('ssh/roles/otp')).data, port: 2222 });
  },
};

testSamples(
  'seededClusterIds',
  'a fake cluster gives the same id for a seed after each task',
  async ({ name: flavor, accessors }) => {
    for (const [name, accessor] of Object.entries(accessors)) {
      const cluster = seededCluster({ flavor, seed: 7 });
      await clusterTasks[name]!(cluster);
      expect((await cluster.vault.auth.token.create({})).accessor, `after ${name}`).toBe(accessor);
    }
  },
);

/** Restores a sample's snapshot into a new fake, and returns its root client. */
async function restored(
  sample: { readonly flavor: Flavor; readonly keys: string[]; readonly rootToken: string },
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
