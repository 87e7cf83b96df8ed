/** Compares the paths of `loadConfig` with those of the real `kv get` command. */
import { expect, it } from 'vitest';
import { z } from 'zod';
import { VaultClient } from '../../../src/index.ts';
import { loadConfig } from '../../../src/secrets/index.ts';
import { serverBinary } from '../../servers/flavors.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { run } from '../../servers/run-command.ts';

const schema = z.object({ at: z.string() });
const local = [
  '/kv/app',
  'kv/app/',
  'kv/kv/app',
  'kv/data/app',
  'kv/a%40b?c=1',
  'team/kv/kv/app',
  'one/app/',
  'cubbyhole/app',
];

it.each([
  ['vault-2.0.1', { '': local }],
  [
    'openbao-2.7.2',
    {
      '': [...local, 'dev/shop/kv/app'],
      dev: ['shop/kv/app', 'shop/one/app', 'shop/team/kv/kv/app', 'shop/kv/dev/shop/kv/app', 'dev/kv/app'],
      'dev/shop': local,
      'dev/dev': [],
    },
  ],
] as const)('loadConfig reads the same secret as kv get, on %s', async (flavor, pathsByNamespace) => {
  await using server = await startCluster({ flavor, storage: 'inmem' });
  const { address } = server.first;
  const { rootToken: token } = await initAndUnseal(server);
  const root = new VaultClient({ address, token });
  for (const namespace of Object.keys(pathsByNamespace)) {
    if (namespace !== '') await root.write(namespace.replace(/\w+$/, 'sys/namespaces/$&'));
    const vault = root.withNamespace(namespace);
    await vault.write('cubbyhole/app', { at: `${namespace}:cubbyhole` });
    for (const [mount, type] of Object.entries({ kv: 'kv-v2', 'team/kv': 'kv-v2', one: 'kv' })) {
      await vault.sys.mounts.enable(mount, { type });
      for (const name of ['app', 'kv/app', 'data/app', 'a%40b?c=1', 'dev/shop/kv/app'])
        await vault.secrets(mount).write(name, { at: `${namespace}:${mount}:${name}` });
    }
  }
  for (const [namespace, paths] of Object.entries(pathsByNamespace)) {
    const env = { HOME: server.folder, VAULT_ADDR: address, VAULT_TOKEN: token, VAULT_NAMESPACE: namespace };
    for (const from of paths) {
      const { output } = await run(serverBinary(flavor), ['kv', 'get', '-field=at', from], { env });
      const loading = loadConfig(root.withNamespace(namespace), { from, schema });
      expect
        .soft(await loading.then(({ current }) => current.at, String), `${from} in "${namespace}"`)
        .toBe(output);
    }
  }
});
