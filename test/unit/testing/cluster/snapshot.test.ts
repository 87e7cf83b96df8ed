import { readFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { verifySnapshot } from '../../../../src/raft/archive/index.ts';
import type { FakeCluster, FakeFlavor } from '../../../../src/testing/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

interface Rig {
  readonly cluster: FakeCluster;
  readonly shares: readonly string[];
  readonly token: string;
  take(): Promise<Uint8Array<ArrayBuffer>>;
  restore(
    archive: Uint8Array<ArrayBuffer>,
    force?: boolean,
  ): Promise<readonly [number, string[] | undefined]>;
  read(path: string): Promise<unknown>;
}

function bringUp(flavor: FakeFlavor, seed = 1): Rig {
  const { fake: cluster, shares, token } = unsealedCluster({ flavor, seed }, { shares: 1, threshold: 1 });
  cluster.clock.freeze();
  cluster.seed({ mounts: { kv: 'kv' }, kv: { 'kv/a': { word: 'first' } } });
  const send = (path: string, more: RequestInit = {}): Promise<Response> =>
    cluster.node('node1').fetch(`/v1/${path}`, { ...more, headers: { 'X-Vault-Token': token } });
  return {
    cluster,
    shares,
    token,
    async take() {
      return new Uint8Array(await (await send('sys/storage/raft/snapshot')).arrayBuffer());
    },
    async restore(archive, force = false) {
      const path = force ? 'sys/storage/raft/snapshot-force' : 'sys/storage/raft/snapshot';
      const response = await send(path, { method: 'POST', body: archive });
      const text = await response.text();
      if (response.status === 204) cluster.clock.advance(5600);
      return [response.status, text === '' ? undefined : (JSON.parse(text) as { errors: string[] }).errors];
    },
    async read(path) {
      const { data } = (await (await send(path)).json()) as { data?: unknown };
      return data;
    },
  };
}

/** The archive with its tar changed. */
function changed(archive: Uint8Array, change: (tar: Buffer) => Buffer): Uint8Array<ArrayBuffer> {
  return new Uint8Array(gzipSync(change(gunzipSync(archive))));
}

/** The tar without one of its members. */
function without(tar: Buffer, name: string): Buffer {
  const kept: Buffer[] = [];
  for (let at = 0; at + 512 <= tar.length && tar[at] !== 0;) {
    const size = Number.parseInt(tar.subarray(at + 124, at + 135).toString(), 8);
    const end = at + 512 + Math.ceil(size / 512) * 512;
    if (
      tar
        .subarray(at, at + 100)
        .toString()
        .replace(/\0.*$/s, '') !== name
    )
      kept.push(tar.subarray(at, end));
    at = end;
  }
  return Buffer.concat([...kept, Buffer.alloc(1024)]);
}

describe.each(flavors)('a snapshot of %s', flavor => {
  it('passes verifySnapshot, which decrypts its sealed checksums with the unseal key', async () => {
    const rig = bringUp(flavor);
    const unsealKey = Buffer.from(rig.shares[0] as string, 'hex');
    const verdict = await verifySnapshot(await rig.take(), { unsealKey: new Uint8Array(unsealKey) });
    expect(verdict).toMatchObject({
      ok: true,
      problems: [],
      sealedSums: 'opened',
      compressed: flavor === 'vault-1.21',
    });
    expect(verdict.meta?.servers.map(({ id }) => id)).toEqual(['node1', 'node2', 'node3']);
    expect(verdict.members.map(({ name }) => name)).toEqual([
      'meta.json',
      'state.bin',
      'SHA256SUMS',
      'SHA256SUMS.sealed',
    ]);
  });

  it('has storage paths in plain text, but not the value of a secret', async () => {
    const rig = bringUp(flavor);
    const tar = gunzipSync(await rig.take());
    expect(tar.includes('core/keyring')).toBe(true);
    expect(tar.includes('first')).toBe(false);
    expect(tar.includes(rig.token.slice(2))).toBe(true);
  });

  it('restores the state it was taken from', async () => {
    const rig = bringUp(flavor);
    const before = rig.cluster.inspect.storage();
    const archive = await rig.take();
    rig.cluster.seed({
      kv: { 'kv/a': { word: 'second' }, 'kv/b': { word: 'late' } },
      policies: { p: 'path "x" { capabilities = ["read"] }' },
    });
    expect(await rig.restore(archive)).toEqual([204, undefined]);
    expect(rig.cluster.inspect.storage()).toEqual(before);
    expect(await rig.read('kv/a')).toEqual({ word: 'first' });
    expect(await rig.read('kv/b')).toBeUndefined();
  });

  it('makes autopilot show followers as unhealthy after a restore, until they report to the leader', async () => {
    const rig = bringUp(flavor);
    const autopilot = () => rig.read('sys/storage/raft/autopilot/state');
    rig.cluster.clock.advance('1m');
    expect(await autopilot()).toMatchObject({ healthy: true, failure_tolerance: 1 });
    const archive = await rig.take();
    await rig.restore(archive);
    expect(await autopilot()).toMatchObject({
      healthy: false,
      failure_tolerance: 0,
      servers: { node1: { healthy: true }, node2: { healthy: false }, node3: { healthy: false } },
    });
    rig.cluster.clock.advance('10s');
    expect(await autopilot()).toMatchObject({ healthy: true, failure_tolerance: 1 });
  });

  it('is restored even if data follows the archive', async () => {
    const rig = bringUp(flavor);
    const archive = await rig.take();
    const padded = new Uint8Array(Buffer.concat([archive, Buffer.from('trailing bytes')]));
    expect(await rig.restore(padded)).toEqual([204, undefined]);
  });

  it.each([
    ['empty', () => Buffer.alloc(0), 500, 'failed to decompress snapshot: EOF'],
    ['only a few bytes', () => Buffer.from('abc'), 500, 'failed to decompress snapshot: unexpected EOF'],
    [
      'not gzip',
      () => Buffer.from('this is not gzip at all'),
      500,
      'failed to decompress snapshot: gzip: invalid header',
    ],
    [
      'not a tar archive',
      () => gzipSync('hello'),
      500,
      'failed to read snapshot file: failed reading snapshot: unexpected EOF',
    ],
    ['truncated', (archive: Uint8Array) => archive.subarray(0, archive.length >> 1), 500, 'unexpected EOF'],
    [
      'corrupted in state.bin',
      (archive: Uint8Array) => changed(archive, flipped),
      500,
      'hash check failed for "state.bin"',
    ],
    [
      'missing SHA256SUMS',
      (archive: Uint8Array) => changed(archive, tar => without(tar, 'SHA256SUMS')),
      400,
      'could not verify hash file',
    ],
    [
      'missing SHA256SUMS.sealed',
      (archive: Uint8Array) => changed(archive, tar => without(tar, 'SHA256SUMS.sealed')),
      400,
      'could not verify hash file',
    ],
  ])('is rejected when it is %s', async (_name, damage, status, text) => {
    const rig = bringUp(flavor);
    const [actualStatus, errors] = await rig.restore(new Uint8Array(damage(await rig.take())));
    expect([actualStatus, errors?.[0]]).toEqual([status, expect.stringContaining(text)]);
    expect(await rig.read('kv/a')).toEqual({ word: 'first' });
  });

  it("from another cluster is restored only with force, and then needs that cluster's unseal shares", async () => {
    const other = bringUp(flavor, 2);
    other.cluster.seed({ kv: { 'kv/a': { word: 'foreign' } } });
    const archive = await other.take();
    const rig = bringUp(flavor, 3);
    expect(await rig.restore(archive)).toEqual([
      400,
      [expect.stringContaining('a different set of unseal keys')],
    ]);
    expect(await rig.restore(archive, true)).toEqual([204, undefined]);
    expect(rig.cluster.node('node1').sealed).toBe(true);
    rig.cluster.restart('node1');
    const unseal = { method: 'PUT', body: JSON.stringify({ key: other.shares[0] }) };
    const { sealed } = (await (await rig.cluster.node('node1').fetch('/v1/sys/unseal', unseal)).json()) as {
      sealed: boolean;
    };
    expect(sealed).toBe(false);
  });

  it("blocks the leader's responses during a restore, until it is applied", async () => {
    const rig = bringUp(flavor);
    const archive = await rig.take();
    const { cluster } = rig;
    await cluster.node('node1').fetch('/v1/sys/storage/raft/snapshot', {
      method: 'POST',
      body: archive,
      headers: { 'X-Vault-Token': rig.token },
    });
    let status: number | undefined;
    const pending = cluster
      .node('node1')
      .fetch('/v1/sys/seal-status')
      .then(response => {
        status = response.status;
      });
    await new Promise(resolve => setImmediate(resolve));
    expect(status).toBeUndefined();
    cluster.clock.advance(5600);
    await pending;
    expect(status).toBe(200);
  });
});

/** Flips one bit of the state. */
function flipped(tar: Buffer): Buffer {
  const at = tar.indexOf('state.bin') + 512 + 300;
  tar[at] = (tar[at] as number) ^ 1;
  return tar;
}

// Written by the fake before it supported auto-unseal: seed 1, one share, and the secret kv/a.
it('a snapshot of an earlier release of the fake is restored, and survives a restart', async () => {
  const { cluster, shares, restore, read } = bringUp('openbao-2.7');
  const earlier = readFileSync(new URL('earlier-fake.snap', import.meta.url));
  expect(await restore(new Uint8Array(earlier))).toEqual([204, undefined]);
  for (const { id, fetch } of cluster.nodes) {
    cluster.restart(id);
    await fetch('/v1/sys/unseal', { method: 'PUT', body: JSON.stringify({ key: shares[0] }) });
  }
  cluster.elect('node1');
  expect(await read('kv/a')).toEqual({ word: 'earlier' });
});
