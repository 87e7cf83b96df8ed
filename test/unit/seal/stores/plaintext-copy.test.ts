import { expect, it } from 'vitest';
import { bootstrapCluster, type KeyStore, keyStores, rekeyCluster } from '../../../../src/lifecycle/index.ts';
import { emptyCluster, unsealedCluster } from '../../../support/fake-cluster.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';
import { envelopeStore, memoryStore, savedIn } from '../memory-store.ts';

const init = { secret_shares: 3, secret_threshold: 2 };
const file = (): KeyStore => Object.assign(memoryStore(), { name: 'keys.json' });
const envelopes = (): KeyStore => Object.assign(envelopeStore(), { name: 'envelopes', init });
const warning = expect.stringMatching(/keys\.json has key shares in plaintext.*holders of envelopes/);

it.each<[string, () => Parameters<typeof keyStores>[0]]>([
  ['a plaintext store', () => [envelopes(), file()]],
  ['the promise of a plaintext store', () => [Promise.resolve(file()), envelopes()]],
  ['a plaintext store in nested keyStores', () => [keyStores([envelopes(), keyStores([file()])])]],
])('keyStores warns of %s beside encrypted shares, and so does each bootstrap', async (_, create) => {
  const [warnings, stores, nodes] = [captureWarnings(), create(), emptyCluster({ nodes: 1 }).allNodes()];
  for (let run = 0; run < 2; run++) {
    const plan = { init, keyStore: keyStores(stores), revokeRootToken: false };
    expect((await bootstrapCluster(nodes, plan)).nextSteps).toEqual([warning]);
  }
  expect(warnings).toEqual([warning]);
});

it('rekeyCluster lists a plaintext copy of encrypted shares in nextSteps', async () => {
  captureWarnings();
  const { vault, shares } = unsealedCluster({ nodes: 1 });
  const keyStore = keyStores([envelopes(), file()]);
  const { nextSteps } = await rekeyCluster(vault, {
    backup: false,
    ...init,
    shares,
    keyStore,
    newShares: savedIn(keyStore),
  });
  expect(nextSteps).toContainEqual(warning);
});

it.each<[string, KeyStore[]]>([
  ['no store encrypts the shares', [file(), memoryStore()]],
  [
    'the server encrypts them with PGP',
    [{ ...envelopes(), init: { ...init, pgp_keys: ['a', 'b', 'c'] } }, file()],
  ],
  ['reading the other store would prompt', [envelopes(), Object.assign(file(), { asksPeople: true })]],
  ['the other store cannot be read', [envelopes(), envelopeStore()]],
  [
    'the other store keeps only the root token',
    [envelopes(), { ...file(), load: async () => ({ root_token: 'root' }) }],
  ],
])('keyStores does not warn of plaintext if %s', async (_, stores) => {
  const warnings = captureWarnings();
  await keyStores(stores).save({ keys: ['aa', 'bb', 'cc'] });
  expect(warnings).toEqual([]);
});
