import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { bootstrapCluster, type KeyStore, storedShares, unsealNode } from '../../../src/lifecycle/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { allowWarnings } from '../../support/process-warnings.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';

allowWarnings(/the safe does not say which cluster it is for/);

function setUp(hasKeys: boolean) {
  const fake = createFakeVault({ rootToken: 'root' });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport });
  const load = async () => (hasKeys ? { keys: fake.keys.unseal } : undefined);
  const keyStore = {
    name: 'the safe',
    load,
    loadMark: async () => undefined,
    save: async () => {},
    prepare: async () => {},
  } as unknown as KeyStore;
  return { vault, keyStore };
}

it('unsealNode throws if it is given a storedShares() iterator that an earlier call has consumed', async () => {
  const { vault, keyStore } = setUp(true);
  const shares = storedShares(keyStore);
  await vault.withToken('root').sys.seal();
  await unsealNode(vault, shares);
  await vault.withToken('root').sys.seal();
  await expect(unsealNode(vault, shares)).rejects.toThrow('yields its shares only once');
});

it('bootstrapCluster names an empty key store: in nextSteps if the cluster is unsealed, and in its error if sealed', async () => {
  const { vault, keyStore } = setUp(false);
  const run = () =>
    bootstrapCluster(
      [{ id: 'node1', vault }],
      { init: { secret_shares: 1, secret_threshold: 1 }, keyStore },
      { token: 'root' },
    );
  expect((await run()).nextSteps).toContainEqual(
    expect.stringContaining('no keys could be read from the safe'),
  );
  await vault.withToken('root').sys.seal();
  await expect(run()).rejects.toThrow('no shares could be read from the safe');
});

it('unsealNode throws if a node accepts the shares and then reports that it was removed from the cluster', async () => {
  const fake = createFakeVault({ state: 'sealed' });
  let hasAccepted = false;
  const vault = new VaultClient({
    address: fake.url,
    async transport(request) {
      const response = await fake.transport(request);
      const status = JSON.parse(await response.text());
      const removed = { removed_from_cluster: hasAccepted };
      hasAccepted ||= status.sealed === false;
      return await scriptedTransport({ status: 200, body: { ...status, ...removed, sealed: true } })(request);
    },
  });
  await expect(unsealNode(vault, fake.keys.unseal, { timeoutMs: 2000 })).rejects.toThrow(
    'was removed from its cluster',
  );
});
