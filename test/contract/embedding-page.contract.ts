// @module-tag heavy

import { expect, it } from 'vitest';
import { readSecret } from '../../examples/recipes/read-typed-path.ts';
import { sharedNode, unique } from './shared.ts';

it('the path recipe that docs/embedding.md links to reads KV in the spellings of the CLI and the API, and no other engine', async () => {
  const { root } = await sharedNode();
  const [kv2, kv1, transit] = [`${unique('team')}/kv`, unique('kv1'), unique('transit')];
  await root.sys.mounts.enable(kv2, { type: 'kv', options: { version: '2' } });
  await root.sys.mounts.enable(kv1, { type: 'kv' });
  await root.sys.mounts.enable(transit, { type: 'transit' });
  await root.write(`${transit}/keys/app`);
  for (const [n, path] of ['app', 'app', 'data/app', 'data'].entries())
    for (const mount of [kv2, kv1]) await root.secrets(mount).write(path, { n });

  for (const [input, n] of [
    [`/${kv2}//app`, 1],
    [`${kv2}/data/app`, 1],
    [`${kv2}/data/app?version=1`, 0],
    [`${kv2}/data/data/app`, 2],
    [`${kv2}/data`, 3],
    [`${kv1}/data/app`, 2],
  ] as const)
    expect(await readSecret(root, input), input).toEqual({ n });
  for (const input of [`${transit}/keys/app`, 'auth/token/lookup-self', 'sys/mounts'])
    await expect(readSecret(root, input), input).rejects.toThrow('not a KV engine');
});
