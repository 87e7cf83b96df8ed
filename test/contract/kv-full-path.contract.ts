import { expect, it } from 'vitest';
import type { VaultClient } from '../../src/index.ts';
import { patchMetadata } from '../../src/secrets/index.ts';
import { kvWith } from './kv-fixtures.ts';
import { sharedNode, unique } from './shared.ts';

type Call = (vault: VaultClient, mount: string) => Promise<unknown>;

it.each<[string, Call]>([
  ['kv.write', (vault, mount) => vault.kv(mount).write(`${mount}/data/app`, { password: 'new' })],
  [
    'secrets.write',
    (vault, mount) => vault.secrets(mount).write(`/v1/${mount}/data/app`, { password: 'new' }),
  ],
  ['kv.delete', (vault, mount) => vault.kv(mount).delete(`${mount}/data/app`)],
  ['kv.deleteMetadata', (vault, mount) => vault.kv(mount).deleteMetadata(`${mount}/metadata/app`)],
  [
    'patchMetadata',
    (vault, mount) => patchMetadata(vault, mount, `${mount}/metadata/app`, { max_versions: 1 }),
  ],
  ['kv.delete with "data/"', (vault, mount) => vault.kv(mount).delete('data/app')],
  ['kv.destroy with the mount', (vault, mount) => vault.kv(mount).destroy(`${mount}/app`, [1])],
  ['kv.delete with percent-encoding', (vault, mount) => vault.kv(mount).delete('shop%2Fdb')],
  ['vault.delete with percent-encoding', (vault, mount) => vault.delete(`${mount}/metadata/shop%2fdb`)],
  ['vault.delete with a query', (vault, mount) => vault.delete(`${mount}/data/app?version=1`)],
  ['vault.write with a query', (vault, mount) => vault.write(`${mount}/data/app?cas=1`, { data: {} })],
  [
    'a raw destroy with percent-encoding',
    (vault, mount) => vault.write(`${mount}/destroy/%61pp`, { versions: [1] }),
  ],
  ['a mount with "/data"', (vault, mount) => vault.kv(`${mount}/data`).write('app', { password: 'new' })],
  [
    'kv.write on a mount with "/data/shop"',
    (vault, mount) => vault.kv(`${mount}/data/shop`).write('db', { password: 'new' }),
  ],
  [
    'secrets.write on a mount with "/data/shop"',
    (vault, mount) => vault.secrets(`${mount}/data/shop/`).write('db', { password: 'new' }),
  ],
  ['kv.delete on a mount with "/data/shop"', (vault, mount) => vault.kv(`${mount}/data/shop`).delete('db')],
  [
    'kv.deleteMetadata on a mount with "/metadata/shop"',
    (vault, mount) => vault.kv(`${mount}/metadata/shop`).deleteMetadata('db'),
  ],
])('%s rejects a path from the HTTP API, which would miss the secret', async (_, call) => {
  const { root } = await sharedNode();
  const mount = await kvWith(2, { app: { password: 'old' }, 'shop/db': { password: 'old' } });
  await expect(call(root, mount)).rejects.toMatchObject({ code: 'INVALID_INPUT' });
  expect(await root.kv(mount).list()).toEqual(['app', 'shop/']);
  for (const path of ['app', 'shop/db'])
    expect((await root.kv(mount).get(path)).data).toEqual({ password: 'old' });
});

it.for(['data/app', 'shop%2Fdb', 'MOUNT/app', 'MOUNT/database/app', 'old/MOUNT/data/app'])(
  'a secret that is really called %s is written and deleted beside its namesake',
  async name => {
    const mount = await kvWith(2, { app: { password: 'old' }, 'shop/db': { password: 'old' } });
    const [kv, path] = [(await sharedNode()).root.kv(mount), name.replace('MOUNT', mount)];
    await kv.write(path, { password: 'new' });
    await kv.delete(path);
    await kv.deleteMetadata(path);
    expect(await kv.list()).toEqual(['app', 'shop/']);
  },
);

it('deleting what never existed succeeds under any name', async () => {
  const [{ root }, mount] = [await sharedNode(), await kvWith(2, { app: { password: 'old' } })];
  await root.kv(mount).deleteMetadata('data/never');
  await root.delete(`${mount}/metadata/never%40example.com`);
  expect(await root.kv(mount).list()).toEqual(['app']);
});

it('a delete in KV version 1 rejects a name that exists only when it is decoded', async () => {
  const [{ root }, mount] = [await sharedNode(), await kvWith(1, { 'ada@example.com': { pin: '1' } })];
  await expect(root.kv1(mount).delete('ada%40example.com')).rejects.toThrow('is taken literally');
  await expect(root.delete(`${mount}/ada%40example.com`)).rejects.toThrow('is taken literally');
});

it.for(['data', 'data/shop'])('an engine can be mounted at team/%s', async rest => {
  const [{ root }, mount] = [await sharedNode(), `${unique('team')}/${rest}`];
  await root.sys.mounts.enable(mount, { type: 'kv-v2' });
  await root.kv(mount).write('db', { password: 'new' });
  await root.kv(mount).deleteMetadata('db');
  expect(await root.kv(mount).list()).toEqual([]);
});
