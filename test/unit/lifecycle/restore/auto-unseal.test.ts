import { expect, it } from 'vitest';
import { restoreDrill } from '../../../../src/lifecycle/rebuild/restore-drill.ts';
import { restoreSnapshot } from '../../../../src/lifecycle/restore/restore-snapshot.ts';
import { saveSnapshot } from '../../../../src/lifecycle/snapshots/save-snapshot.ts';
import { rehearseShares } from '../../../../src/seal/shares/rehearse-shares.ts';
import { emptyCluster } from '../../../support/fake-cluster.ts';
import { MemoryStore } from '../memory-store.ts';

const server = (seed: number) =>
  emptyCluster({ seed, nodes: 1, seal: { type: 'transit' }, timing: { restoreMs: 0 } });

async function backedUp(seed: number) {
  const { vault } = server(seed).nodeOf('node1');
  const { recovery_keys: shares, root_token: token } = await vault.sys.init({
    recovery_shares: 3,
    recovery_threshold: 2,
  });
  const root = vault.withToken(token);
  const store = new MemoryStore();
  await saveSnapshot(root, store.put('a'));
  return { root, token, shares, source: () => store.read('a') };
}

it("restoreSnapshot needs no force on a new cluster with the same KMS key, and reports the snapshot's shares as valid", async () => {
  const { source, token, shares } = await backedUp(1);
  const { root } = await backedUp(2);
  const report = await restoreSnapshot(root, source, { rejectOtherCluster: false });
  expect(report).toMatchObject({
    state: 'restart-needed',
    shares: { valid: 'snapshot' },
    differences: ['shares'],
  });
  expect(report.nextSteps[0]).toMatch(/snapshot's time .2 of 3 recovery shares.* are valid now/);
  expect((await rehearseShares(root.withToken(token), shares ?? [])).proven).toHaveLength(3);
});

it('restoreSnapshot reports the valid recovery shares as "unknown" if the token may not download a snapshot to compare keys', async () => {
  const { root, source } = await backedUp(1);
  await root.sys.policies.write('restore', 'path "sys/storage/raft/snapshot" { capabilities = ["update"] }');
  const { client_token } = await root.auth.token.create({ policies: ['restore'] });
  const { shares, nextSteps } = await restoreSnapshot(root.withToken(client_token), source);
  expect(shares?.valid).toBe('unknown');
  expect(nextSteps[0]).toContain('rehearseShares');
});

it("restoreDrill with auto-unseal restarts the server, accepts the snapshot's recovery shares or none, and rejects other shares", async () => {
  const { source, token, shares } = await backedUp(1);
  const drill = (given: typeof shares) => {
    const { fake, nodeOf } = server(3);
    const nodes = [{ ...nodeOf('node1'), restart: async () => void fake.restart('node1') }];
    return restoreDrill({
      source,
      shares: given,
      start: async () => ({ nodes, stop: async () => {} }),
      login: node => node.withToken(token),
      canary: async node => (await node.auth.token.lookupSelf()).policies.includes('root'),
    });
  };
  const printed = shares?.map((share, at) => `Recovery Key ${at + 1}: ${share}`);
  const { steps, nextSteps } = await drill(printed);
  expect(steps.map(({ step }) => step)).toContain('restart');
  expect(nextSteps).toEqual([
    expect.stringContaining('keep the seal "'),
    expect.stringContaining('lastDrillAt'),
  ]);
  expect((await drill(undefined)).nextSteps).toContainEqual(expect.stringContaining('rehearseShares'));
  await expect(drill((await backedUp(2)).shares)).rejects.toMatchObject({ step: 'unseal' });
});

it('restoreDrill throws an error that names { nodes, stop } if its "start" callback returns nothing', async () => {
  const { source } = await backedUp(1);
  await expect(restoreDrill({ source, start: async () => {} } as never)).rejects.toThrow('{ nodes, stop }');
});
