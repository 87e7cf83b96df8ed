import { beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import {
  copyFolder,
  FolderIncompleteError,
  listFolder,
  moveFolder,
  patchMetadata,
  readFolder,
  readSubkeys,
} from '../../src/secrets/index.ts';
import { failure, responseError } from './errors.ts';
import { clientWithCapabilities, clientWithHook, kvWith } from './kv-fixtures.ts';
import { RawClient } from './raw-client.ts';
import { sharedNode } from './shared.ts';

let root: VaultClient;
beforeAll(async () => {
  ({ root } = await sharedNode());
});

const tree = (top: string) => ({
  [`${top}/data`]: { password: 'canary-in-a-tree' },
  [`${top}/data/deep/er`]: { list: [1.5, null, { b: true }] },
  [`${top}/ü %2F?#`]: { n: 3 },
});
const siblings = { a: { n: 1 }, 'ab/c': { n: 2 } };
const aToB = (mount: string, other = mount) => ({
  from: { mount, path: 'a' },
  to: { mount: other, path: 'b' },
});
/** Reads from the leader, because other clients write too. */
const contentOf = async (mount: string) =>
  Object.fromEntries(
    (await Array.fromAsync(readFolder(root.withReads('leader'), mount))).map(({ path, data }) => [
      path,
      data,
    ]),
  );

async function leftBy(work: Promise<unknown>) {
  const error = await failure(work);
  if (!(error instanceof FolderIncompleteError)) throw error;
  return Object.fromEntries(error.left.map(({ path, reason, error }) => [path, error?.code ?? reason]));
}

it('readSubkeys returns field names without values to a token that cannot read the data', async () => {
  const mount = await kvWith(2, { a: { db: { password: 'canary-hidden' } } });
  const vault = await clientWithCapabilities({ [`${mount}/subkeys/*`]: ['read'] });
  expect((await readSubkeys(vault, mount, 'a')).subkeys).toEqual({ db: { password: null } });
  await root.kv(mount).write('a', { n: 2 });
  await root.kv(mount).delete('a');
  expect((await readSubkeys(vault, mount, 'a', { version: 1, depth: 1 })).subkeys).toEqual({ db: null });
  await responseError('NOT_FOUND', readSubkeys(vault, mount, 'a'));
});

it('patchMetadata changes only the given fields', async () => {
  const mount = await kvWith(2);
  await responseError('NOT_FOUND', patchMetadata(root, mount, 'a', { max_versions: 1 }));
  await root.kv(mount).writeMetadata('a', { max_versions: 3, custom_metadata: { a: '1', b: '2' } });
  await patchMetadata(root, mount, 'a', { custom_metadata: { a: null, c: '3' } });
  const { max_versions, custom_metadata } = await root.kv(mount).readMetadata('a');
  expect([max_versions, custom_metadata]).toEqual([3, { b: '2', c: '3' }]);
  expect((await failure(patchMetadata(root, await kvWith(1), 'a', {}))).code).toBe('UNSUPPORTED_BY_SERVER');
});

describe.each([1, 2])('a folder in KV version %i', version => {
  it('is listed and read recursively, and readFolder reports its progress', async () => {
    const mount = await kvWith(version, { ...tree('a'), ...siblings });
    expect(await listFolder(root, `${mount}/`, '/a/')).toEqual(Object.keys(tree('a')));
    expect(await listFolder(root, mount, 'none')).toEqual([]);
    const progress: unknown[] = [];
    const read = await Array.fromAsync(
      readFolder(root, mount, 'a', { onProgress: seen => progress.push(seen) }),
    );
    expect(read.map(({ path, data }) => [path, data])).toEqual(Object.entries(tree('a')));
    expect(progress.at(-1)).toEqual({ done: 3, total: 3 });
  });

  it.each([1, 2])('is copied and moved to an engine of KV version %i', async other => {
    const [mount, target] = [await kvWith(version, { ...tree('a'), ...siblings }), await kvWith(other)];
    const report = { done: Object.keys(tree('a')), skipped: [], nextSteps: [] };
    expect(await copyFolder(root, aToB(mount, target))).toEqual(report);
    expect(await contentOf(target)).toEqual(tree('b'));
    expect(await moveFolder(root, aToB(mount, target))).toEqual(report);
    expect([await contentOf(mount), await contentOf(target)]).toEqual([siblings, tree('b')]);
  });

  it('replaces a conflicting secret in the target folder only if it is moved with overwrite: true', async () => {
    const clash = { 'a/x': { n: 1 }, 'b/x': { n: 2 } };
    const mount = await kvWith(version, { ...clash, 'a/y': { n: 3 } });
    expect(await leftBy(moveFolder(root, aToB(mount)))).toEqual({ 'a/x': 'conflict' });
    expect(await contentOf(mount)).toEqual({ ...clash, 'b/y': { n: 3 } });
    await moveFolder(root, { ...aToB(mount), overwrite: true });
    expect(await contentOf(mount)).toEqual({ 'b/x': { n: 1 }, 'b/y': { n: 3 } });
  });

  it('keeps a source secret that is written during moveFolder, and reports it as "changed"', async () => {
    const mount = await kvWith(version, { 'a/x': { n: 1 } });
    const vault = await clientWithHook(async ({ method }) => {
      if (method === 'POST')
        for (const path of ['a/x', 'a/new']) await root.secrets(mount).write(path, { n: 2 });
    });
    expect(await leftBy(moveFolder(vault, { ...aToB(mount), purge: true }))).toEqual({
      'a/new': 'changed',
      'a/x': 'changed',
    });
    expect(await contentOf(mount)).toEqual({ 'a/new': { n: 2 }, 'a/x': { n: 2 }, 'b/x': { n: 1 } });
  });

  it('cannot be moved onto or into itself, however the target is spelled, or into an engine that is not KV', async () => {
    const mount = await kvWith(version, tree('a'));
    for (const to of [
      { mount: `/${mount}/`, path: 'a/' },
      { mount, path: 'a/in' },
      { mount, path: '' },
      { mount: `${mount}/a`, path: '' },
      { mount, path: 'a', vault: root.withNamespace('') },
      { mount: 'cubbyhole', path: '' },
    ])
      expect((await failure(moveFolder(root, { ...aToB(mount), to }))).code).toBe('INVALID_INPUT');
    expect(await contentOf(mount)).toEqual(tree('a'));
  });
});

describe('moveFolder in KV version 2', () => {
  it('copies the metadata settings, and soft-deletes the source versions so that undelete restores them', async () => {
    const mount = await kvWith(2, { 'a/x': { n: 1 }, 'a/gone': { n: 0 } });
    const kv = root.kv(mount);
    const settings = {
      max_versions: 4,
      cas_required: true,
      delete_version_after: '100h0m0s',
      custom_metadata: { owner: 'ada' },
    };
    await kv.writeMetadata('a/x', settings);
    await kv.write('a/x', { n: 2 }, { cas: 1 });
    await kv.delete('a/gone');
    expect(await moveFolder(root, aToB(mount))).toEqual({
      done: ['a/x'],
      skipped: ['a/gone'],
      nextSteps: [],
    });
    await responseError('NOT_FOUND', kv.get('a/x', { version: 1 }));
    await kv.undelete('a/x', [1, 2]);
    expect((await kv.get('a/x', { version: 1 })).data).toEqual({ n: 1 });
    await moveFolder(root, { ...aToB(mount), purge: true });
    expect(await listFolder(root, mount)).toEqual(['a/gone', 'b/x']);
    expect(await kv.readMetadata('b/x')).toMatchObject({ ...settings, current_version: 1 });
  });

  it.each([
    ['/delete/a/x', 'a/x', 'changed'],
    ['/data/b/x', 'b/x', 'conflict'],
  ])('keeps a concurrent write just before the move sends POST %s', async (request, written, reason) => {
    const mount = await kvWith(2, { 'a/x': { n: 1 } });
    const vault = await clientWithHook(
      ({ method, path }) =>
        method === 'POST' && path.endsWith(request) && root.kv(mount).write(written, { n: 2 }),
    );
    expect(await leftBy(moveFolder(vault, aToB(mount)))).toEqual({ 'a/x': reason });
    expect(await contentOf(mount)).toEqual({ 'a/x': { n: 1 }, 'b/x': { n: 1 }, [written]: { n: 2 } });
  });

  it('reports the paths that the token cannot list or read, and moves the rest', async () => {
    const mount = await kvWith(2, { 'a/closed/x': { n: 1 }, 'a/hidden': { n: 2 }, 'a/open': { n: 3 } });
    const vault = await clientWithCapabilities({
      [`${mount}/*`]: ['list', 'read', 'create', 'update'],
      [`${mount}/metadata/a/closed*`]: ['deny'],
      [`${mount}/data/a/hidden`]: ['deny'],
    });
    await responseError('PERMISSION_DENIED', listFolder(vault, mount));
    const denied: string[] = [];
    const read = await Array.fromAsync(
      readFolder(vault, mount, '', { onError: (_, path) => denied.push(path) }),
    );
    expect([read.length, denied]).toEqual([1, ['a/closed/', 'a/hidden']]);
    expect(await leftBy(moveFolder(vault, aToB(mount)))).toEqual({
      'a/closed/': 'PERMISSION_DENIED',
      'a/hidden': 'PERMISSION_DENIED',
    });
    expect(Object.keys(await contentOf(mount))).toEqual(['a/closed/x', 'a/hidden', 'b/open']);
  });

  it('does not move a KV v1 secret with a large integer that KV v2 would round', async () => {
    const secrets = { 'a/x': { n: 12345678901234567891n } };
    const mount = await kvWith(1, secrets);
    expect(await leftBy(moveFolder(root, aToB(mount, await kvWith(2))))).toEqual({ 'a/x': 'INVALID_INPUT' });
    expect(await contentOf(mount)).toEqual(secrets);
  });
});

describe('moveFolder', () => {
  it.each([1, 2] as const)(
    'throws if the source is a single secret, or the source and target folders are both empty, in KV v%i',
    async version => {
      const mount = await kvWith(version, { a: { n: 1 }, 'full/c': { n: 2 } });
      const move = (from: string, to: string) =>
        moveFolder(root, { from: { mount, path: from }, to: { mount, path: to } });
      await expect(move('a', 'full')).rejects.toThrow('from.path: is one secret');
      await expect(move('typo', 'b')).rejects.toThrow('from.path: holds no secret');
      // A finished move that is run again looks like this.
      expect(await move('typo', 'full')).toEqual({
        done: [],
        skipped: [],
        nextSteps: [expect.stringContaining('nothing was done')],
      });
    },
  );

  it('keeps a non-expiring secret from expiring, and lists in nextSteps each copy that expires at a different time than its original', async () => {
    const mount = await kvWith(2, { 'a/lasting': { n: 1 } });
    const kv = root.withReads('leader').kv(mount);
    await kv.writeMetadata('a/guest', { delete_version_after: '1h' });
    await kv.write('a/guest', { n: 2 });
    for (const path of ['a/lasting', 'a/guest'])
      await kv.writeMetadata(path, { delete_version_after: '720h' });

    const old = await copyFolder(root, aToB(mount, await kvWith(1, {})));
    expect(old.nextSteps).toContainEqual(expect.stringMatching(/^a\/guest: .* the copy never expires/));
    const brief = await kvWith(2, {});
    await root.write(`${brief}/config`, { delete_version_after: '2h' });
    expect((await copyFolder(root, aToB(mount, brief))).nextSteps).toContainEqual(
      expect.stringContaining('a/lasting: the original never expires, but'),
    );

    expect((await moveFolder(root, aToB(mount))).nextSteps).toEqual([
      expect.stringContaining('a/guest: the original expires at'),
    ]);
    expect((await kv.get('b/lasting')).metadata.deletion_time).toBe('');
    expect((await kv.readMetadata('b/lasting')).delete_version_after).toBe('720h0m0s');
  });

  it('with purge: true does not delete a source secret whose custom_metadata is missing at the target', async () => {
    const mount = await kvWith(2, { 'a/db': { n: 1 }, 'b/db': { n: 1 } });
    const labels = { custom_metadata: { owner: 'payments' } };
    const purge = () => moveFolder(root, { ...aToB(mount), purge: true });
    await root.kv(mount).writeMetadata('a/db', labels);
    expect(await leftBy(purge())).toEqual({ 'a/db': 'INVALID_INPUT' });
    await root.kv(mount).writeMetadata('b/db', labels);
    expect(await purge()).toEqual({ done: ['a/db'], skipped: [], nextSteps: [] });
  });
});

it.for([
  ['1234567890.1234567891', 1, 'moved'],
  ['1.10', 1, 'moved'],
  ['1234567890.1234567891', 2, 'left'],
] as const)(
  'moveFolder keeps the digits of %s for a target of version %i, and it is %s',
  async ([digits, version, outcome]) => {
    const [from, to, raw] = [await kvWith(1), await kvWith(version), new RawClient(await sharedNode())];
    await raw.write(`${from}/a/x`, Buffer.from(`{"values":[${digits}]}`));
    const moving = moveFolder(root, aToB(from, to));
    expect(
      await moving.then(
        () => 'moved',
        () => 'left',
      ),
    ).toBe(outcome);
    const { fetch, nodes, rootToken } = await sharedNode();
    const path = outcome === 'moved' ? `${to}/b/x` : `${from}/a/x`;
    const response = await fetch(`${nodes[0]?.address}/v1/${path}`, {
      headers: { 'X-Vault-Token': rootToken },
    });
    expect(await response.text()).toContain(`[${digits}]`);
  },
);

it.for(['1234567890.1234567891', '0.10000000000000001', '1e-400'])(
  'moveFolder writes no rounded copy of %s to KV version 2, and says why',
  async digits => {
    const [from, to] = [await kvWith(1), await kvWith(2)];
    await new RawClient(await sharedNode()).write(`${from}/a/x`, Buffer.from(`{"rate":${digits}}`));
    expect(await leftBy(moveFolder(root, aToB(from, to)))).toEqual({ 'a/x': 'INVALID_INPUT' });
    expect(await contentOf(to)).toEqual({});
  },
);

it.for(['1.10', '1.2345678901234568e-05', '0.300000000000000040'])(
  'moveFolder takes %s to KV version 2, which stores its value',
  async digits => {
    const [from, to] = [await kvWith(1), await kvWith(2)];
    await new RawClient(await sharedNode()).write(`${from}/a/x`, Buffer.from(`{"rate":${digits}}`));
    await moveFolder(root, aToB(from, to));
    expect(await contentOf(to)).toEqual({ 'b/x': { rate: Number(digits) } });
  },
);
