import { expect, it } from 'vitest';
import type { FakeClusterOptions } from '../../../../src/testing/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { fromOpenbao26, fromVault121, type Site } from './mixed-versions.ts';

function start(options: FakeClusterOptions) {
  const fakeOptions = { seed: 3, now: () => Date.UTC(2030, 0, 1), ...options };
  const { fake: cluster, token, shares } = unsealedCluster(fakeOptions, { shares: 1, threshold: 1 });
  const site: Site = {
    token,
    key: shares[0] as string,
    fetchOf: id => cluster.node(id).fetch,
    restart: async (id, flavor) => cluster.restart(id, { flavor }),
    passTime: async ms => cluster.clock.advance(ms),
  };
  return { cluster, site };
}

it.for([
  ['openbao-2.6', fromOpenbao26],
  ['vault-1.21', fromVault121],
] as const)('a fake %s responds like real servers in an upgrade and rollback', async ([flavor, steps]) => {
  await steps(start({ flavor }).site);
});

it('an upgraded node keeps its seal configuration, and keeps its new version until the fake is reset', async () => {
  const { cluster } = start({ flavor: 'openbao-2.6', seal: { type: 'transit' } });
  const mark = cluster.mark();
  cluster.restart('node2', { flavor: 'openbao-2.7' });
  cluster.restart('node2');
  expect(cluster.node('node2')).toMatchObject({ flavor: 'openbao-2.7', sealed: false });
  cluster.wipe('node2');
  expect(cluster.node('node2').flavor).toBe('openbao-2.7');
  cluster.reset(mark);
  expect(await (await cluster.node('node2').fetch('/v1/sys/health')).json()).toMatchObject({
    version: '2.6.2',
  });
});

it('a node with an awskms seal fails to start on OpenBao 2.7 until restart({ seal }) simulates the seal plugin', () => {
  const seal = { type: 'awskms' };
  const { cluster } = start({ flavor: 'openbao-2.6', seal });
  cluster.restart('node2', { flavor: 'openbao-2.7' });
  expect(cluster.node('node2').alive).toBe(false);
  cluster.restart('node2', { seal });
  expect(cluster.node('node2')).toMatchObject({ alive: true, sealed: false });
});

it('a fake OpenBao 2.6 that restores a 2.7 snapshot has no active node until it is upgraded to 2.7', async () => {
  const { cluster, site } = start({ flavor: 'openbao-2.6', nodes: 1, seal: { type: 'transit' } });
  const node = cluster.node('node1');
  const [path, headers] = ['/v1/sys/storage/raft/snapshot', { 'X-Vault-Token': site.token }];
  function run(flavor: 'openbao-2.6' | 'openbao-2.7') {
    cluster.restart('node1', { flavor });
    cluster.clock.advance('1m');
    return node;
  }
  const before = cluster.mark();
  const body = await (await run('openbao-2.7').fetch(path, { headers })).arrayBuffer();
  cluster.reset(before);
  expect((await node.fetch(path, { method: 'POST', headers, body })).status).toBe(204);
  cluster.clock.advance('1m');
  expect(node.sealed).toBe(true);
  expect(run('openbao-2.6')).toMatchObject({ sealed: false, active: false });
  expect(run('openbao-2.7').active).toBe(true);
});

it('restart() rejects an OpenBao flavor for a node of a fake Vault cluster', () => {
  const { cluster } = start({ flavor: 'vault-1.21' });
  expect(() => cluster.restart('node1', { flavor: 'openbao-2.7' })).toThrow(
    'restart.flavor: must be one of "vault-2.0", "vault-1.21"',
  );
  expect(cluster.leader()?.id).toBe('node1');
});
