import { expect, it } from 'vitest';
import type { VaultClient } from '../../src/index.ts';
import { patchMetadata } from '../../src/secrets/index.ts';
import { captureWarnings } from '../support/process-warnings.ts';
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
    (vault, mount) =>
      patchMetadata(vault, mount, `${mount}/metadata/app`, { max_versions: 1 }).catch(() => {}),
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
])('%s warns once of a path from the HTTP API, which misses the secret', async (_, call) => {
  const { root } = await sharedNode();
  const mount = await kvWith(2, { app: { password: 'old' }, 'shop/db': { password: 'old' } });
  const warnings = captureWarnings();
  for (const _ of [1, 2]) await call(root, mount);
  expect(warnings).toEqual([expect.stringContaining('wrong secret')]);
  for (const path of ['app', 'shop/db'])
    expect((await root.kv(mount).get(path)).data).toEqual({ password: 'old' });
});

it('a folder or a mount that is called "data" causes no warning, nor does a folder with the name of its mount', async () => {
  const { root } = await sharedNode();
  const [mount, nested] = [await kvWith(2), `${unique('team')}/data`];
  await root.sys.mounts.enable(nested, { type: 'kv-v2' });
  const warnings = captureWarnings();
  for (const path of ['data/app', `${mount}/app`, `${mount}/database/app`, `old/${mount}/data/app`])
    await root.kv(mount).write(path, { password: 'new' });
  await root.kv(nested).write('app', { password: 'new' });
  expect(warnings).toEqual([]);
});

it('an engine that is mounted at team/data/shop causes no warning', async () => {
  const { root } = await sharedNode();
  const mount = `${unique('team')}/data/shop`;
  await root.sys.mounts.enable(mount, { type: 'kv-v2' });
  const warnings = captureWarnings();
  await root.kv(mount).write('db', { password: 'new' });
  expect([(await root.kv(mount).get('db')).data, warnings]).toEqual([{ password: 'new' }, []]);
});
