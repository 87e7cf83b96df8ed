import { expect, it } from 'vitest';
import { copyFolder, moveFolder } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';

const at = (path: string) => ({ mount: 'kv', path });

async function clusterWith(paths: readonly string[]) {
  const cluster = unsealedCluster({ nodes: 1, seed: 1, now: () => Date.UTC(2030, 0, 1) });
  await cluster.vault.sys.mounts.enable('kv', { type: 'kv', options: { version: '2' } });
  for (const path of paths) await cluster.vault.kv('kv').write(path, { path });
  return cluster;
}

it('moveFolder fails if it may not list the only subfolder, instead of reporting an empty source', async () => {
  const { fake, vault } = await clusterWith(['a/sub/x', 'b/y']);
  fake.faults.on({ path: 'kv/metadata/a/sub/' }).respond(403);
  await expect(moveFolder(vault, { from: at('a'), to: at('b') })).rejects.toMatchObject({
    left: [{ path: 'a/sub/', reason: 'failed' }],
  });
});

it('moveFolder rejects a target that contains the source', async () => {
  const { vault } = await clusterWith(['a/b/x', 'a/b/b/x']);
  const error = await failure(moveFolder(vault, { from: at('a/b'), to: at('a'), overwrite: true }));
  expect(error.code).toBe('INVALID_INPUT');
});

it('copyFolder rejects a target inside the source, also through another client', async () => {
  const { vault, connect } = await clusterWith(['a/x', 'a/b/x']);
  const to = { ...at('a/b'), vault: connect() };
  expect((await failure(copyFolder(vault, { from: at('a'), to, overwrite: true }))).code).toBe(
    'INVALID_INPUT',
  );
});

it('copyFolder keeps the settings and older versions of a secret that it overwrites', async () => {
  const { vault } = await clusterWith(['a/x', 'b/x']);
  const kv = vault.kv('kv');
  await kv.writeMetadata('a/x', { max_versions: 1 });
  await copyFolder(vault, { from: at('a'), to: at('b'), overwrite: true });
  const { max_versions, versions } = await kv.readMetadata('b/x');
  expect([max_versions, Object.keys(versions)]).toEqual([0, ['1', '2']]);
});

it('moveFolder rejects a mount that includes a folder, which would hide that the target is the source', async () => {
  const { vault } = await clusterWith([]);
  await vault.sys.mounts.enable('old', { type: 'kv', options: { version: '1' } });
  await vault.kv1('old').write('a/b/x', { only: 'copy' });
  const moved = moveFolder(vault, { from: { mount: 'old/a', path: 'b' }, to: { mount: 'old', path: 'a/b' } });
  expect((await failure(moved)).code).toBe('INVALID_INPUT');
});
