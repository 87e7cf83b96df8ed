import { readdirSync } from 'node:fs';
import { expect } from 'vitest';
import {
  askShares,
  bootstrapCluster,
  type KeyStore,
  readKeyAges,
  storedShares,
  vaultKeyStore,
} from '../../../src/lifecycle/index.ts';
import {
  holderFiles,
  keyFile,
  kubernetesKeyStore,
  readHolderList,
  shareFiles,
} from '../../../src/node/index.ts';
import { formatShare, parseShare } from '../../../src/shamir/index.ts';
import { createCertificateAuthority } from '../../servers/index.ts';
import { combineAll } from '../../support/combine-all.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { loopback } from '../../unit/node/loopback.ts';
import { rootClient, type StoredFiles, testSamples } from './samples.ts';

const keysExist = { name: 'KeysExistError' };
const secretOf = (shares: string[]) => formatShare(combineAll(shares.map(parseShare)), 'hex');

async function sharesOf(source: AsyncIterable<{ share: unknown }>) {
  return (await Array.fromAsync(source)).map(({ share }) => Object(share).reveal?.() ?? share);
}

async function expectKeys(store: KeyStore, { mark, ...keys }: ReturnType<StoredFiles['json']>) {
  expect(await store.load()).toMatchObject(keys);
  if (mark !== undefined) expect(await store.loadMark?.()).toMatchObject(mark);
  await expect(store.prepare?.()).rejects.toMatchObject(keysExist);
}

testSamples('keyFiles', 'is loaded, and is not overwritten', async ({ path, threshold }, { at, json }) => {
  const stored = json(path);
  await expectKeys(await keyFile(at(path)), stored);
  // Shares that are encrypted for PGP keys have no threshold here, since they cannot be combined.
  if (threshold === undefined) return;
  const hex = stored.recovery_keys ?? stored.keys;
  const base64 = stored.recovery_keys_base64 ?? stored.keys_base64;
  expect(await sharesOf(storedShares(await keyFile(at(path))))).toEqual(hex);
  expect(secretOf(base64.slice(-threshold))).toBe(secretOf(hex.slice(0, threshold)));
});

testSamples('cliKeyFiles', 'the output of operator init is loaded', async ({ path }, { at, json }) => {
  const { unseal_keys_hex: keys, root_token } = json(path);
  await expectKeys(await keyFile(at(path)), { keys, root_token });
});

testSamples('reservedKeyFiles', 'space that was only reserved is free', async ({ path }, { at }) => {
  const store = await keyFile(at(path));
  expect(await store.load()).toBeUndefined();
  await store.prepare();
});

testSamples('interruptedRekeys', 'keys in partial files are recovered', async (sample, { at }) => {
  const { path, keys, holders, options } = sample;
  expect(await (await keyFile(at(path, 'keys.json'))).load()).toMatchObject(keys);
  const envelopes = () => holderFiles(at(path, 'envelopes'), holders, options);
  await expect(envelopes().prepare()).rejects.toMatchObject(keysExist);
  for (const { name } of holders)
    expect(readdirSync(at(path, 'envelopes'))).toContain(`key-share-${name}.age`);
  await envelopes().save(keys);
});

testSamples('failedSaves', 'the keys of both saves are kept', async ({ path, keyFiles }, { at, json }) => {
  await expect(keyFile(at(path, 'keys.json'))).rejects.toThrow('other keys than');
  const names = readdirSync(at(path));
  expect(names).toContain('keys.json');
  expect(names.map(name => json(path, name).keys).sort()).toEqual(
    keyFiles.map((file: string) => json(file).keys).sort(),
  );
});

testSamples('markedAddresses', 'stops a bootstrap of another cluster', async (sample, { at }) => {
  const { allNodes, token } = unsealedCluster({ nodes: 1, seed: 3 });
  const plan = { init: { secret_shares: 2, secret_threshold: 2 }, keyStore: await keyFile(at(sample.path)) };
  await expect(bootstrapCluster(allNodes({ token }), plan)).rejects.toMatchObject({
    code: 'CLUSTER_MISMATCH',
    message: expect.stringContaining(`is for the cluster ${sample.clusterId} at ${sample.addresses}`),
  });
});

testSamples('envelopes', 'are recognized, and are not overwritten', async (sample, { at, json }) => {
  const list = json(sample.path, 'holders.json');
  expect(await readHolderList(at(sample.path, 'holders.json'))).toMatchObject(list);
  const holders = sample.holders.map(({ passphrase, ...holder }: { passphrase?: string }) =>
    passphrase === undefined ? holder : { ...holder, passphrase: () => passphrase },
  );
  const envelopes = () => holderFiles(at(sample.path), holders, sample.options);
  await expect(envelopes().prepare()).rejects.toMatchObject(keysExist);
  if (sample.keyFile === undefined) return;
  const { mark, ...keys } = json(sample.keyFile);
  expect(await envelopes().loadMark?.()).toEqual(mark);
  // Saving the same keys again succeeds only if the store recognizes its envelopes.
  await envelopes().save(keys);
});

testSamples('checkCodes', 'accepts the right shares and no other', async (sample, { at, json }) => {
  const { keys } = json(sample.keyFile);
  const typed = [json(sample.otherKeyFile).keys[0], ...keys];
  const list = await readHolderList(at(sample.path));
  expect(await sharesOf(askShares({ ...list, ask: async () => typed.shift() }))).toEqual(keys);
});

testSamples('shareFiles', 'what age decrypted is read as shares', async (sample, { at, json }) => {
  const files = readdirSync(at(sample.path)).map(name => at(sample.path, name));
  expect(await sharesOf(shareFiles(files.sort()))).toEqual(json(sample.keyFile).keys);
});

testSamples('closedEnvelopes', 'is rejected with the command that decrypts it', async ({ path }, { at }) => {
  await expect(Array.fromAsync(shareFiles([at(path)]))).rejects.toThrow('age -d');
});

testSamples('vaultKeyStores', 'is loaded, and is not overwritten', async (sample, { json }) => {
  const vault = rootClient();
  await vault.kv('secret').write('keys', json(sample.path));
  await expectKeys(vaultKeyStore(vault, 'secret', 'keys'), json(sample.keyFile));
});

testSamples('reservedVaultKeyStores', 'is empty, and accepts keys', async (sample, { json }) => {
  const vault = rootClient();
  await vault.kv('secret').write('keys', json(sample.path));
  const store = vaultKeyStore(vault, 'secret', 'keys');
  expect(await store.load()).toBeUndefined();
  await store.save(json(sample.keyFile));
  expect(await store.load()).toMatchObject(json(sample.keyFile));
});

testSamples('kubernetesSecrets', 'is loaded, and is not overwritten', async (sample, { text, json }) => {
  const { name, namespace } = json(sample.path).metadata;
  const authority = createCertificateAuthority();
  const { certificatePem: cert, keyPem: key } = authority.issue();
  const { origin: address } = await loopback(
    ({ method, url }, response) => {
      const found = `${method} ${url}` === `GET /api/v1/namespaces/${namespace}/secrets/${name}`;
      response.writeHead(found ? 200 : 403).end(found ? text(sample.path) : '{}');
    },
    { tls: { cert, key } },
  );
  const store = kubernetesKeyStore(name, {
    address,
    namespace,
    token: 'sample',
    tls: { ca: authority.caPem },
  });
  await expectKeys(store, json(sample.keyFile));
});

testSamples('shareDates', 'gives the date of the shares', async ({ path, madeAt }, { text }) => {
  const vault = rootClient();
  await vault.sys.policies.write('key-shares', text(path));
  expect(await readKeyAges(vault, { datePolicy: 'key-shares' })).toMatchObject({
    shares: { madeAt: new Date(madeAt) },
  });
});

testSamples('shares', 'shares combine to their secret', ({ shares, secret }) => {
  expect([secretOf(shares.slice(1, 4)), secretOf(shares.slice(2))]).toEqual([secret, secret]);
});
