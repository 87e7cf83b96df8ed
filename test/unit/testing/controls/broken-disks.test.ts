import { describe, expect, it } from 'vitest';
import type { FakeVault } from '../../../../src/testing/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { createFakeVault } from '../../../support/fakes.ts';

interface Reply {
  readonly status: number;
  readonly errors?: readonly string[];
  readonly data?: Readonly<Record<string, unknown>>;
  readonly auth?: { readonly client_token: string; readonly accessor: string };
}

const flavors = ['openbao-2.7', 'vault-1.21'] as const;

const noLeader = { status: 500, errors: ['local node not active but active cluster node not found'] };

function noLog(why: string): string {
  return `unable to store logs within log store, err: "write /vault/data/raft/raft.db: ${why}"`;
}

async function health(vault: FakeVault): Promise<number> {
  return (await vault.fetch('/v1/sys/health')).status;
}

function sender(vault: FakeVault): (method: string, path: string, body?: unknown) => Promise<Reply> {
  return async (method, path, body) => {
    const response = await vault.fetch(`/v1/${path}`, {
      method,
      headers: { 'X-Vault-Token': vault.keys.root },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    return { status: response.status, ...(text !== '' && JSON.parse(text)) };
  };
}

describe.each(flavors)('a disk fault in a fake cluster (%s)', flavor => {
  function setUp() {
    const { fake: cluster, token: rootToken } = unsealedCluster({ flavor, seed: 3 });
    cluster.clock.freeze();
    cluster.seed({ mounts: { kv: 'kv' }, kv: { 'kv/a': { n: 1 } } });
    const send = async (node: string, method: string, path: string, body?: unknown): Promise<Reply> => {
      const response = await cluster.node(node).fetch(`/v1/${path}`, {
        method,
        headers: { 'X-Vault-Token': rootToken },
        redirect: 'manual',
        ...(body !== undefined && { body: JSON.stringify(body) }),
      });
      const text = await response.text();
      return { status: response.status, ...(text !== '' && JSON.parse(text)) };
    };
    const write = (node: string): Promise<Reply> => send(node, 'POST', 'kv/new', { n: 2 });
    /** Advances the clock until a leader is elected, for at most ten minutes. */
    const nextLeader = (): string => {
      cluster.clock.advanceUntil(() => cluster.leader() !== undefined, '10m');
      return cluster.leader()?.id ?? '';
    };
    return { cluster, send, write, nextLeader };
  }

  it("causes a failover to another node if the active node's disk is full", async () => {
    const { cluster, send, write, nextLeader } = setUp();
    const fault = cluster.faults.storage('full', { node: 'node1' });
    expect(await write('node1')).toEqual({
      status: 500,
      errors: [`1 error occurred:\n\t* failed to write: ${noLog('no space left on device')}\n\n`],
    });
    expect(cluster.leader()).toBeUndefined();
    expect(await write('node1')).toEqual(noLeader);
    expect((await write('node2')).status).toBe(307);
    const read = await send('node2', 'GET', 'kv/a');
    expect(read.status).toBe(flavor === 'openbao-2.7' ? 200 : 307);
    const leader = nextLeader();
    expect(['node2', 'node3']).toContain(leader);
    expect((await send(leader, 'GET', 'kv/new')).status).toBe(404);
    expect((await write(leader)).status).toBe(204);
    expect(await write('node1')).toEqual(noLeader);
    fault.remove();
    expect((await write('node1')).status).toBe(204);
    expect((await send('node1', 'GET', 'kv/new')).status).toBe(200);
  });

  it("crashes the active node at the next election if that node's disk is read-only", async () => {
    const { cluster, write, nextLeader } = setUp();
    cluster.faults.storage('read-only', { node: 'node1' });
    expect((await write('node1')).status).toBe(500);
    cluster.clock.advance('4s');
    expect(cluster.node('node1').alive).toBe(true);
    const leader = nextLeader();
    expect(cluster.node('node1').alive).toBe(false);
    expect((await write(leader)).status).toBe(204);
  });

  it("does not affect writes or autopilot if a standby's disk is full, but that standby may serve stale reads", async () => {
    const { cluster, send, write } = setUp();
    const fault = cluster.faults.storage('full', { node: 'node2' });
    expect((await write('node1')).status).toBe(204);
    expect((await write('node2')).status).toBe(204);
    const read = (await send('node2', 'GET', 'kv/new')).status;
    expect(read).toBe(flavor === 'openbao-2.7' ? 404 : 200);
    cluster.clock.advance('1m');
    const { data } = await send('node1', 'GET', 'sys/storage/raft/autopilot/state');
    expect(data).toMatchObject({ healthy: true, failure_tolerance: 1 });
    fault.remove();
    expect((await send('node2', 'GET', 'kv/new')).status).toBe(200);
    expect(fault.struck).toBe(0);
  });

  it("leaves no active node while every node's disk is full", async () => {
    const { cluster, write, nextLeader } = setUp();
    const fault = cluster.faults.storage('full');
    expect((await write('node1')).status).toBe(500);
    cluster.clock.advance('10m');
    expect(cluster.leader()).toBeUndefined();
    fault.remove();
    expect((await write(nextLeader())).status).toBe(204);
  });

  it('makes a write throw as unsupported if too few nodes have a working disk for a quorum', async () => {
    const { cluster, write } = setUp();
    cluster.faults.storage('full', { node: 'node2' });
    cluster.faults.storage('read-only', { node: 'node3' });
    await expect(write('node1')).rejects.toThrow('without a quorum of working disks');
  });

  it("delays responses if the active node's disk is slow, but not if a standby's disk is slow", async () => {
    const { cluster, write } = setUp();
    const standby = cluster.faults.storage('slow', { node: 'node2', by: '1h' });
    expect((await write('node1')).status).toBe(204);
    expect(standby.struck).toBe(0);
    const active = cluster.faults.storage('slow', { node: 'node1', by: '3s' });
    const pending = write('node2');
    await new Promise(resolve => setImmediate(resolve));
    cluster.clock.advance('3s');
    expect((await pending).status).toBe(204);
    expect(active.struck).toBe(1);
  });
});

describe('a disk fault with file storage', () => {
  function setUp() {
    const vault = createFakeVault({ flavor: 'openbao-2.6', storage: 'file', seed: 5, rootToken: 'root' });
    vault.seed({
      mounts: { kv: 'kv', transit: 'transit' },
      kv: { 'kv/a': { n: 1 }, 'secret/a': { n: 1 } },
      policies: { old: 'path "a" { capabilities = ["read"] }' },
    });
    return { vault, send: sender(vault) };
  }

  it('fails every write if the disk is full, but allows deletes and leaves the server active', async () => {
    const { vault, send } = setUp();
    const fault = vault.faults.storage('full');
    const full = (before: string): RegExp =>
      new RegExp(
        `${before}write /vault/data/[a-z]+(/[a-z0-9-]+)?/_[a-z0-9]+\\.temp: no space left on device`,
      );
    const text = async (method: string, path: string, body: unknown): Promise<unknown> => {
      const { status, errors } = await send(method, path, body);
      return `${status} ${errors?.[0]}`;
    };
    expect(await text('POST', 'kv/b', { n: 1 })).toMatch(
      full('^500 1 error occurred:\n\t\\* failed to write: '),
    );
    expect(await text('POST', 'secret/data/a', { data: {} })).toMatch(full('^500 1 error occurred:\n\t\\* '));
    expect(await text('POST', 'transit/keys/k', {})).toMatch(full('^500 1 error occurred:\n\t\\* '));
    expect(
      await text('POST', 'sys/policies/acl/p', { policy: 'path "a" { capabilities = ["read"] }' }),
    ).toMatch(full('^400 failed to persist policy: '));
    expect(await text('POST', 'sys/mounts/more', { type: 'kv' })).toBe('400 failed to update mount table');
    expect(await text('POST', 'auth/token/create', {})).toMatch(
      full('^400 failed to persist accessor index entry: '),
    );
    expect(fault.struck).toBe(6);
    expect((await send('DELETE', 'sys/mounts/kv')).errors).toEqual([
      'failed to taint entry in mounts table: write /vault/data/core/_mounts.temp: no space left on device',
    ]);
    expect((await send('DELETE', 'kv/a')).status).toBe(204);
    expect((await send('DELETE', 'sys/policies/acl/old')).status).toBe(204);
    expect((await send('GET', 'secret/data/a')).status).toBe(200);
    expect(await health(vault)).toBe(200);
    fault.remove();
    expect((await send('POST', 'kv/b', { n: 1 })).status).toBe(204);
  });

  it('also fails deletes if the disk is read-only', async () => {
    const { vault, send } = setUp();
    vault.faults.storage('read-only');
    expect((await send('POST', 'kv/b', { n: 1 })).errors?.[0]).toMatch(
      /failed to write: open .*\.temp: read-only file system/,
    );
    expect((await send('POST', 'cubbyhole/c', { n: 1 })).errors?.[0]).toMatch(
      /failed to write: mkdir .*: read-only file system/,
    );
    expect((await send('DELETE', 'kv/a')).errors?.[0]).toMatch(
      /failed to remove "(.*)": remove \1: read-only file system/,
    );
    expect((await send('DELETE', 'sys/mounts/kv')).errors).toEqual([
      'failed to taint entry in mounts table: open /vault/data/core/_mounts.temp: read-only file system',
    ]);
    expect(await health(vault)).toBe(200);
    expect((await send('GET', 'kv/a')).status).toBe(200);
  });

  it("does not leak the token or its accessor in the server's errors for auth/token/renew and revoke", async () => {
    const { vault, send } = setUp();
    const { auth } = await send('POST', 'auth/token/create', { ttl: '1h' });
    const { client_token: token = '', accessor = '' } = auth ?? {};
    expect(token.length).toBeGreaterThan(20);
    vault.faults.storage('full');
    for (const path of ['auth/token/renew', 'auth/token/revoke']) {
      const { errors } = await send('POST', path, { token });
      expect(JSON.stringify(errors ?? [])).not.toContain(token.slice(2));
      expect(JSON.stringify(errors ?? [])).not.toContain(accessor);
    }
  });

  it('cannot be injected into a fake OpenBao 2.7 or Vault, only into OpenBao 2.6', () => {
    for (const flavor of flavors) {
      const { faults } = createFakeVault({ flavor, storage: 'file' });
      expect(() => faults.storage('full')).toThrow('file storage of OpenBao 2.6');
    }
  });
});
