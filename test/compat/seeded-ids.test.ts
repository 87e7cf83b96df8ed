// @module-tag heavy

import { setTimeout } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { VaultClient } from '../../src/index.ts';
import { surveyCluster, unsealNode } from '../../src/lifecycle/index.ts';
import { createFakeCluster, createFakeVault } from '../../src/testing/index.ts';

it.each(['openbao-2.7', 'vault-1.21'] as const)(
  'a seeded %s keeps its released ids after a snapshot',
  async flavor => {
    const fake = createFakeCluster({ nodes: 1, seed: 7, flavor });
    const node = new VaultClient({ address: fake.node('node1').url, transport: fake.transport });
    const { keys, root_token } = await node.sys.init({ secret_shares: 1, secret_threshold: 1 });
    await unsealNode(node, keys);
    fake.clock.advance('30s');
    const vault = node.withToken(root_token);

    await new Response(await vault.raft.snapshot()).arrayBuffer();
    // What 0.2.0 gave for the same requests.
    expect((await vault.auth.token.create()).accessor.slice(-6)).toBe('dGfVcS');
  },
);

it('a seeded fake keeps its released ids after a snapshot that has a PKI key', async () => {
  const fake = createFakeVault({ seed: 1, storage: 'raft' });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
  await vault.write('sys/mounts/pki', { type: 'pki' });
  await vault.write('pki/root/generate/internal', { common_name: 'a', key_type: 'ec' });
  await vault.auth.token.create();
  await new Response(await vault.raft.snapshot()).arrayBuffer();
  // What 0.5.0 gave for the same requests.
  expect((await vault.auth.token.create()).accessor.slice(-6)).toBe('Wwh2I8');
});

it('the answers with which joinNode checks a node_id shift no seeded id', async () => {
  const accessorAfter = async (answers: number): Promise<string> => {
    const fake = createFakeCluster({ nodes: 1, seed: 7 });
    const { rootToken: token } = fake.initAndUnseal();
    const vault = new VaultClient({ address: fake.node('node1').url, transport: fake.transport, token });
    const body = { server_id: 'node1', answer: 'AA==', cluster_addr: 'unused' };
    for (let sent = 0; sent < answers; sent++) {
      const answer = vault.send({ route: 'POST /sys/storage/raft/bootstrap/answer', body });
      await expect(answer).rejects.toThrow('invalid answer given');
    }
    return (await vault.auth.token.create()).accessor;
  };
  expect(await accessorAfter(2)).toBe(await accessorAfter(0));
});

// What 0.4.0 gave for the same requests.
it.each([
  ['openbao-2.7', ['QjjO6H', 'ug0far', 'jGIQIo']],
  ['openbao-2.6', ['QjjO6H', 'LtmlbK', 'ug0far']],
  ['vault-2.0', ['PQu7mc', 'jp7vXj', 'KtFF4G']],
] as const)(
  'a seeded %s keeps its released ids for a client that lists a standby first',
  async (flavor, ids) => {
    const fake = createFakeCluster({ seed: 7, flavor });
    const { rootToken: token } = fake.initAndUnseal();
    fake.clock.freeze();
    const nodes = fake.nodes.map(({ url }) => url);
    const vault = new VaultClient({
      address: nodes[1]!,
      nodes,
      token,
      transport: fake.transport,
      clock: fake.clock.forClient,
    });
    for (const id of ids) {
      expect((await vault.auth.token.create()).accessor.slice(-6)).toBe(id);
      fake.clock.advance('10s');
    }
  },
);

it.each(['openbao-2.7', 'vault-2.0'] as const)(
  'the probes of a %s leader that pauses shift no seeded id',
  async flavor => {
    const accessorAfter = async (addresses: number): Promise<string> => {
      const fake = createFakeCluster({ seed: 7, flavor });
      const { rootToken: token } = fake.initAndUnseal();
      fake.clock.freeze();
      const nodes = fake.nodes.slice(0, addresses).map(({ url }) => url);
      const vault = new VaultClient({ address: nodes[0]!, nodes, token, transport: fake.transport });
      await vault.auth.token.create();
      fake.pause('node1');
      const reading = vault.sys.mounts.list();
      await setTimeout(1000);
      fake.resume('node1');
      await reading;
      await setTimeout(0);
      return (await vault.auth.token.create()).accessor;
    };
    expect(await accessorAfter(3)).toBe(await accessorAfter(1));
  },
);

it("a survey's check for ha_storage does not change the ids of a seeded fake", async () => {
  const fake = createFakeVault({ seed: 1, storage: 'file', flavor: 'vault-1.21' });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
  await surveyCluster(vault, { depth: 'status' });
  // What a survey without that check gives.
  expect((await vault.auth.token.create()).accessor.slice(-6)).toBe('XVbV2C');
});
