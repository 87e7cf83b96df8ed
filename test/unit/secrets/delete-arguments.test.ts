import { describe, expect, it } from 'vitest';
import { transit } from '../../../src/engines/index.ts';
import type { VaultClient } from '../../../src/index.ts';
import { secretCache } from '../../../src/secrets/index.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { failure } from '../../support/failure.ts';
import { hookedFake } from '../engines/hooked-fake.ts';

type Delete = (name: string, ...more: unknown[]) => Promise<unknown>;

/** Has the secrets and the transit keys `a` and `b`. */
async function filled(): Promise<VaultClient> {
  const { root } = hookedFake();
  await root.sys.mounts.enable('one', { type: 'kv' });
  await root.sys.mounts.enable('transit', { type: 'transit' });
  for (const name of ['a', 'b']) {
    for (const mount of ['secret', 'one']) await root.secrets(mount).write(name, { key: 'in use' });
    await transit(root).keys.create(name);
    await transit(root).keys.configure(name, { deletion_allowed: true });
  }
  return root;
}

const method = (owner: object, name: string): Delete => Reflect.get(owner, name).bind(owner);

describe.each<[string, string, (vault: VaultClient) => Delete]>([
  ['kv.delete', 'secret/data', vault => method(vault.kv('secret'), 'delete')],
  ['kv.deleteMetadata', 'secret/data', vault => method(vault.kv('secret'), 'deleteMetadata')],
  ['kv1.delete', 'one', vault => method(vault.kv1('one'), 'delete')],
  ['secrets.delete', 'one', vault => method(vault.secrets('one'), 'delete')],
  ['the delete of a KV v2 cache', 'secret/data', vault => method(secretCache(vault).kv('secret'), 'delete')],
  ['the delete of a KV v1 cache', 'one', vault => method(secretCache(vault).kv1('one'), 'delete')],
  ['transit.keys.delete', 'transit/keys', vault => method(transit(vault).keys, 'delete')],
])('%s', (_, folder, open) => {
  const remaining = async (vault: VaultClient) => {
    const reads = await Promise.allSettled(['a', 'b'].map(name => vault.read(`${folder}/${name}`)));
    return reads.filter(({ status }) => status === 'fulfilled').length;
  };

  it.each([[[1]], [['1']], [[[1]]], [['old_key']], [['1', { timeoutMs: 1000 }]]])(
    'rejects %j after its name, and deletes nothing',
    async more => {
      const vault = await filled();
      expect(await failure(open(vault)('a', ...more))).toMatchObject({
        code: 'INVALID_INPUT',
        message: expect.stringMatching(/^options: |one argument too many/),
      });
      expect(await remaining(vault)).toBe(2);
    },
  );
});

it.each<[string, (vault: VaultClient, text: never) => Promise<unknown>]>([
  ['kv.destroy', (vault, text) => vault.kv('secret').destroy('a', [1], text)],
  ['transit.keys.trim', (vault, text) => transit(vault).keys.trim('a', 1, text)],
  ['rekey.deleteBackup', (vault, text) => sysKeys(vault).rekey.deleteBackup(text)],
])('%s rejects text in place of its options', async (_, call) => {
  expect(await failure(call(await filled(), '2' as never))).toMatchObject({ where: 'options' });
});

it('vault.delete rejects a version as its fields', async () => {
  const vault = await filled();
  expect(await failure(vault.delete('secret/metadata/a', 1 as never))).toMatchObject({ where: 'fields' });
  expect(await vault.kv('secret').list()).toEqual(['a', 'b']);
});
