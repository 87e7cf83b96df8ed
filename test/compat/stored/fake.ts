import { expect, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { openSnapshot, restoreSnapshot, unsealNode } from '../../../src/lifecycle/index.ts';
import { fileSource } from '../../../src/node/index.ts';
import { createFakeCluster, createFakeVault } from '../../../src/testing/index.ts';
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
