import { describe, expect, it, vi } from 'vitest';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';
import { patiently } from '../../node/loopback.ts';
import { send } from '../send.ts';

describe('resetting a fake to a checkpoint from mark()', () => {
  it('restores an earlier checkpoint, even from before initialization, and then a later checkpoint', async () => {
    const cluster = createFakeCluster({ seed: 1 });
    const empty = cluster.mark();
    const { rootToken } = cluster.initAndUnseal();
    const unsealed = cluster.mark();
    cluster.reset(empty);
    expect(cluster.leader()).toBeUndefined();
    cluster.reset(unsealed);
    expect(cluster.leader()?.id).toBe('node1');
    const self = { headers: { 'X-Vault-Token': rootToken } };
    expect((await cluster.lb()('/v1/auth/token/lookup-self', self)).status).toBe(200);
  });

  it('restores the cluster of the checkpoint, not one that was initialized later', async () => {
    const cluster = createFakeCluster({ seed: 1 });
    const first = cluster.initAndUnseal();
    const mark = cluster.mark();
    cluster.reset();
    const second = cluster.initAndUnseal();
    cluster.reset(mark);
    const statusFor = async (token: string): Promise<number> => {
      const self = { headers: { 'X-Vault-Token': token } };
      return (await cluster.lb()('/v1/auth/token/lookup-self', self)).status;
    };
    expect(await statusFor(first.rootToken)).toBe(200);
    expect(await statusFor(second.rootToken)).toBe(403);
  });

  it('removes nodes that were added later, and restores the nodes of the checkpoint', async () => {
    const cluster = createFakeCluster({ seed: 1 });
    cluster.initAndUnseal();
    const three = cluster.mark();
    const added = cluster.add();
    const four = cluster.mark();
    const health = `${added.url}/v1/sys/health`;
    cluster.reset(three);
    expect(cluster.nodes.map(node => node.id)).toEqual(['node1', 'node2', 'node3']);
    await expect(cluster.node('node1').fetch(health)).rejects.toMatchObject({
      cause: { code: 'ECONNREFUSED' },
    });
    expect(cluster.add()).not.toBe(added);
    expect((await cluster.node('node1').fetch(health)).status).toBe(501);
    cluster.reset(four);
    expect(cluster.node('node4')).toBe(added);
    expect((await cluster.node('node1').fetch(health)).status).toBe(501);
  });

  it('reopens the port of a node that was alive at the checkpoint, and closes the port of one that was dead', async () => {
    await using cluster = createFakeCluster({ seed: 1 });
    cluster.initAndUnseal();
    const { urls } = await cluster.listen();
    const alive = cluster.mark();
    cluster.kill('node1');
    const dead = cluster.mark();
    const health = `${urls[0]}/v1/sys/health`;
    await expect(fetch(health)).rejects.toThrow('fetch failed');
    cluster.reset(alive);
    await expect.poll(() => fetch(health).then(({ status }) => status), patiently).toBe(200);
    cluster.reset(dead);
    await expect(fetch(health)).rejects.toThrow('fetch failed');
  });

  it('stops writing to an audit device that was enabled after the checkpoint', async () => {
    const vault = createFakeVault({ flavor: 'vault-1.21', rootToken: 'root' });
    const enable = (name: string): Promise<unknown> =>
      send(vault, `PUT sys/audit/${name}`, { type: 'file', options: { file_path: 'discard' } });
    await enable('first');
    const mark = vault.mark();
    await enable('second');
    await send(vault, 'GET sys/mounts');
    vault.reset();
    vault.reset(mark);
    vault.audit.clear();
    await send(vault, 'GET sys/mounts');
    expect(vault.audit.lines({ device: 'first' })).toHaveLength(2);
    vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
    expect(vault.audit.lines({ device: 'second' })).toEqual([]);
  });
});
