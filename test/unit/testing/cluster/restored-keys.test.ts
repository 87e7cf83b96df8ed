// test/model/cluster/without-advice.ts compares the consequences with real servers.
import { describe, expect, it } from 'vitest';
import { snapshotEntries } from '../../../../src/raft/archive/index.ts';
import type { FakeClusterOptions } from '../../../../src/testing/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { request } from '../sys/request.ts';

function bringUp(options: FakeClusterOptions = {}) {
  const fakeOptions = { seed: 1, timing: { restoreMs: 0 }, ...options };
  const { fake: cluster, shares, token } = unsealedCluster(fakeOptions, { shares: 1, threshold: 1 });
  cluster.clock.freeze();
  const at = (id: string, method: string, path: string, body?: unknown) =>
    request(cluster.node(id).fetch, token, method, path, body);
  const raw = (path: string, more: RequestInit = {}) =>
    cluster.node('node1').fetch(`/v1/${path}`, { ...more, headers: { 'X-Vault-Token': token } });
  const take = async () => new Uint8Array(await (await raw('sys/storage/raft/snapshot')).arrayBuffer());
  const indexOf = async (id: string) => (await at(id, 'GET', 'sys/leader')).body['raft_applied_index'];
  return {
    cluster,
    at,
    take,
    async restore(body: Uint8Array<ArrayBuffer>) {
      expect((await raw('sys/storage/raft/snapshot-force', { method: 'POST', body })).status).toBe(204);
      expect(cluster.leader()?.id).toBe('node1');
    },
    async restart(id: string) {
      cluster.restart(id);
      await at(id, 'PUT', 'sys/unseal', { key: shares[0] });
    },
    async follows(id: string) {
      await at('node1', 'POST', 'cubbyhole/probe', { value: 'x' });
      cluster.clock.advance('1s');
      return (await indexOf(id)) === (await indexOf('node1'));
    },
    async tlsRecord() {
      for await (const { key, value } of snapshotEntries(await take()))
        if (key === 'core/raft/tls') return Buffer.from(value).toString('hex');
      throw new Error('the snapshot has no raft TLS key');
    },
  };
}

describe('the raft TLS key of a fake cluster', () => {
  it('is unchanged by a keyring rotation and a restart, and rotates after 24 hours', async () => {
    const { cluster, at, restart, tlsRecord } = bringUp();
    const first = await tlsRecord();
    await at('node1', 'POST', 'sys/rotate');
    await restart('node2');
    cluster.clock.advance('23h');
    expect(await tlsRecord()).toBe(first);
    cluster.clock.advance('1h');
    expect(await tlsRecord()).not.toBe(first);
  });

  it('is replaced by the key stored in the snapshot after a restore', async () => {
    const { cluster, at, take, restore, tlsRecord } = bringUp();
    await at('node1', 'POST', 'sys/rotate');
    cluster.clock.advance('25h');
    const [record, snapshot] = [await tlsRecord(), await take()];
    await at('node1', 'POST', 'sys/rotate');
    await restore(snapshot);
    expect(await tlsRecord()).toBe(record);
  });

  it('does not prevent a member that was down for days from rejoining', async () => {
    const { cluster, restart, follows } = bringUp();
    cluster.pause('node2');
    cluster.clock.advance('3d');
    cluster.resume('node2');
    await restart('node3');
    expect([await follows('node2'), await follows('node3')]).toEqual([true, true]);
  });

  it.each([
    ['23h', true],
    ['25h', false],
  ])('restored from %s ago is still accepted by a node that was down: %s', async (age, catchesUp) => {
    const { cluster, take, restore, restart, follows } = bringUp();
    const snapshot = await take();
    cluster.clock.advance(age);
    cluster.kill('node3');
    await restore(snapshot);
    await restart('node2');
    await restart('node3');
    expect([await follows('node2'), await follows('node3')]).toEqual([true, catchesUp]);
  });
});

it('a fake cluster keeps the core/leader/ entry from a restored snapshot until the next election', async () => {
  const { cluster, take, restore } = bringUp();
  async function leaderRecords() {
    let count = 0;
    for await (const { key } of snapshotEntries(await take())) if (key.startsWith('core/leader/')) count++;
    return count;
  }
  const snapshot = await take();
  await restore(snapshot);
  expect(await leaderRecords()).toBe(1);
  cluster.elect('node1');
  await restore(snapshot);
  expect(await leaderRecords()).toBe(2);
  cluster.elect('node1');
  expect(await leaderRecords()).toBe(1);
});

describe('a fake namespace with its own seal', () => {
  async function withNamespace(options?: FakeClusterOptions) {
    const rig = bringUp({ nodes: 1, ...options });
    const post = (path: string, body?: unknown) => rig.at('node1', 'POST', path, body);
    const without = await rig.take();
    const { data } = await post('sys/namespaces/team', {
      seal: 'seal "shamir" {\n shares = 1\n threshold = 1\n}',
    });
    const unseal = () => post('sys/namespaces/team/unseal', { key: (data['key_shares'] as string[])[0] });
    await unseal();
    await post('team/sys/mounts/kv', { type: 'kv' });
    return {
      ...rig,
      post,
      without,
      snapshot: await rig.take(),
      read: (path: string) => rig.at('node1', 'GET', `team/${path}`),
      async reload() {
        await post('sys/namespaces/team/seal');
        await unseal();
      },
    };
  }

  it('encrypts with a stale in-memory key after restores remove and recreate the namespace, so that sealing loses the new writes', async () => {
    const { post, without, snapshot, restore, read, reload } = await withNamespace();
    await post('team/sys/rotate/keyring');
    await restore(without);
    await restore(snapshot);
    await post('team/kv/db', { value: 'later' });
    expect((await read('sys/key-status')).data['term']).toBe(2);
    expect((await read('kv/db')).data).toEqual({ value: 'later' });
    await reload();
    expect(String((await read('kv/db')).body['errors'])).toContain('no decryption key available for term 2');
    await post('team/sys/rotate/keyring');
    expect(String((await read('kv/db')).body['errors'])).toContain('message authentication failed');
  });

  it('can decrypt new writes if it was sealed and unsealed right after a restore undid its keyring rotation', async () => {
    const { post, snapshot, restore, read, reload } = await withNamespace();
    await post('team/sys/rotate/keyring');
    await restore(snapshot);
    await reload();
    await post('team/kv/db', { value: 'later' });
    await reload();
    expect((await read('kv/db')).data).toEqual({ value: 'later' });
  });

  it('is sealed when its auto-unseal server restores a snapshot that has a different key for the current keyring term', async () => {
    const { post, snapshot, take, restore, read } = await withNamespace({ seal: { type: 'transit' } });
    await post('sys/rotate');
    const rotated = await take();
    await restore(snapshot);
    expect((await read('sys/key-status')).status).toBe(200);
    await post('sys/rotate');
    await restore(rotated);
    expect((await read('sys/key-status')).body['errors']).toEqual(['namespace is sealed']);
  });
});
