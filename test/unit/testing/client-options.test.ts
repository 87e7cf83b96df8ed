import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { createFakeCluster, createFakeVault } from '../../support/fakes.ts';

const policiesOf = async (vault: VaultClient) => (await vault.auth.token.lookupSelf()).policies;

it.each([{}, { rootToken: 'chosen' }])(
  "clientOptions has the fake's root token and clock (%j)",
  async options => {
    const fake = createFakeVault({ ...options, url: 'http://vault.invalid', now: () => 1e12 });
    const vault = new VaultClient({ ...fake.clientOptions });
    fake.clock.advance('1h');
    expect([await policiesOf(vault), vault.clock.nowMs()]).toEqual([['root'], 1e12 + 3_600_000]);
  },
);

it('clientOptions of a cluster has every node, so the client fails over', async () => {
  const cluster = createFakeCluster();
  cluster.initAndUnseal();
  const vault = new VaultClient(cluster.clientOptions);
  cluster.kill('node1');
  cluster.clock.advanceUntil(() => cluster.leader() !== undefined, '30s');
  expect(vault.nodes).toEqual(cluster.nodes.map(({ url }) => url));
  expect(await policiesOf(vault)).toEqual(['root']);
});

it('clientOptions has a token once a client has initialized the fake, and follows a reset', async () => {
  const fake = createFakeVault({ state: 'uninitialized' });
  const { root_token } = await new VaultClient(fake.clientOptions).sys.init({
    secret_shares: 1,
    secret_threshold: 1,
  });
  expect(fake.clientOptions.token).toBe(root_token);
  fake.reset();
  expect(fake.clientOptions.token).toBeUndefined();
});
