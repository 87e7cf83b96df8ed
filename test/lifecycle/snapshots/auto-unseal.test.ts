import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { restoreDrill } from '../../../src/lifecycle/snapshots/restore-drill.ts';
import { restoreSnapshot } from '../../../src/lifecycle/snapshots/restore-snapshot.ts';
import { saveSnapshot } from '../../../src/lifecycle/snapshots/save-snapshot.ts';
import { createFakeCluster } from '../../../src/testing/index.ts';
import { movingClock } from '../../moving-clock.ts';
import { MemoryStore } from '../memory-store.ts';

function server(seed: number) {
  const fake = createFakeCluster({ seed, nodes: 1, seal: { type: 'transit' } });
  const vault = new VaultClient({
    address: fake.node('node1').url,
    transport: fake.transport,
    clock: movingClock(fake),
  });
  return { fake, vault };
}

async function backedUp(seed: number) {
  const { vault } = server(seed);
  const { recovery_keys: shares, root_token: token } = await vault.sys.init({
    recovery_shares: 3,
    recovery_threshold: 2,
  });
  const root = vault.withToken(token);
  const store = new MemoryStore();
  await saveSnapshot(root, store.put('a'));
  return { root, token, shares, source: () => store.read('a') };
}

it('a snapshot of another cluster with the same KMS key needs force, since it replaces the recovery shares', async () => {
  const { source } = await backedUp(1);
  const { root } = await backedUp(2);
  await expect(restoreSnapshot(root, source)).rejects.toThrow('made under other recovery keys');
  expect((await restoreSnapshot(root, source, { force: true })).shares?.valid).toBe('snapshot');
});

it('a token that may not read a snapshot restores one, and is told that the shares are unknown', async () => {
  const { root, source } = await backedUp(1);
  await root.sys.policies.write('restore', 'path "sys/storage/raft/snapshot" { capabilities = ["update"] }');
  const { client_token } = await root.auth.token.create({ policies: ['restore'] });
  const { shares, nextSteps } = await restoreSnapshot(root.withToken(client_token), source);
  expect(shares?.valid).toBe('unknown');
  expect(nextSteps[0]).toContain('rehearseShares');
});

it("a drill restarts the server, and passes only with the snapshot's recovery shares", async () => {
  const { source, token, shares } = await backedUp(1);
  const drill = (given: typeof shares) => {
    const { fake, vault } = server(3);
    const nodes = [{ id: 'node1', vault, restart: async () => void fake.restart('node1') }];
    return restoreDrill({
      source,
      shares: given,
      start: async () => ({ nodes, stop: async () => {} }),
      login: node => node.withToken(token),
      canary: async node => (await node.auth.token.lookupSelf()).policies.includes('root'),
    });
  };
  expect((await drill(shares)).steps.map(({ step }) => step)).toContain('restart');
  await expect(drill((await backedUp(2)).shares)).rejects.toMatchObject({ step: 'unseal' });
});
