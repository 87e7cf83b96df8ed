/**
 * Tests a restore and a node's removal on a fake cluster. Elections take as long as on real servers, so these
 * tests use fake timers that advance by themselves, which need Vitest 4.1 or later.
 */
import { buffer } from 'node:stream/consumers';
import { VaultClient } from '@org/vault-lifecycle';
import { removeNode, restoreSnapshot } from '@org/vault-lifecycle/lifecycle';
import { createFakeCluster } from '@org/vault-lifecycle/testing';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

beforeEach(() => {
  vi.useFakeTimers();
  vi.setTimerTickMode('nextTimerAsync');
});
afterEach(() => vi.useRealTimers());

function startCluster() {
  const cluster = createFakeCluster({ nodes: 3 });
  const { keys } = cluster.initAndUnseal();
  const vault = new VaultClient(cluster.clientOptions);
  return { cluster, keys, vault };
}

test('a restore rolls back the data and restarts every node', async () => {
  const { cluster, keys, vault } = startCluster();
  await vault.sys.mounts.enable('kv', { type: 'kv' });
  await vault.write('kv/app', { mode: 'good' });
  const snapshot = await buffer(await vault.raft.snapshot());
  await vault.write('kv/app', { mode: 'damaged' });

  const report = await restoreSnapshot(vault, snapshot, {
    restart: ({ id }) => cluster.restart(id),
    shares: keys,
  });

  expect(report.state).toBe('applied');
  expect(await vault.read('kv/app')).toMatchObject({ data: { mode: 'good' } });
  const restarts = cluster.trace().filter(({ kind }) => kind === 'restarted');
  expect(restarts).toHaveLength(3);
});

test('a node is removed in spite of a short lag', async () => {
  const { cluster, vault } = startCluster();
  cluster.lag('node2', '2s');

  await removeNode(vault, 'node3');
  expect(cluster.node('node3').voter).toBe(false);
});

test('a healthy voter is not removed while another is stuck', async () => {
  const { cluster, vault } = startCluster();
  cluster.lag('node2', Infinity);

  await expect(removeNode(vault, 'node3')).rejects.toMatchObject({
    code: 'QUORUM_AT_RISK',
  });
  expect(cluster.node('node3').voter).toBe(true);
});
