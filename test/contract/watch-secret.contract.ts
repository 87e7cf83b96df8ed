// @module-tag heavy

import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { type WatchSecretOptions, watchSecret } from '../../src/secrets/index.ts';
import { failure, responseError } from './errors.ts';
import { clientWithCapabilities, clientWithHook, kvWith } from './kv-fixtures.ts';
import { sharedNode, unique } from './shared.ts';

let root: VaultClient;
beforeAll(async () => {
  ({ root } = await sharedNode());
});

/** `changes` polls twice, so that a change that is reported twice fails the test. */
async function watching(vault: VaultClient, mount: string, options?: WatchSecretOptions) {
  const seen: unknown[] = [];
  const watch = await watchSecret<{ n: number }>(
    vault,
    { mount, path: 'a', onChange: secret => seen.push(secret?.data.n ?? 'deleted') },
    { intervalMs: 3_600_000, ...options },
  );
  onTestFinished(watch.close);
  const changes = async () => {
    await Promise.all([watch.check(), watch.check()]);
    return seen.splice(0);
  };
  const write = async (...numbers: number[]) => {
    for (const n of numbers) await root.secrets(mount).write('a', { n, z: 0, b: { y: 1, c: 2 } });
  };
  return { watch, changes, write };
}

describe('watchSecret', () => {
  it.each([1, 2, 'cubbyhole'])('follows a secret that is named like a dynamic role, in KV %s', async kind => {
    const mount = typeof kind === 'number' ? await kvWith(kind) : kind;
    const path = `creds/${unique('app')}`;
    await using watch = await watchSecret(root, { mount, path, onChange() {} });
    await root.secrets(mount).write(path, { n: 1 });
    await watch.check();
    expect(watch.current?.data).toEqual({ n: 1 });
    await root.secrets(mount).delete(path);
  });

  it.each([1, 2])('reports creation, change and deletion once each on KV v%i', async version => {
    const mount = await kvWith(version);
    const { watch, changes, write } = await watching(root, mount);
    expect([watch.current, await changes()]).toEqual([undefined, []]);
    for (const n of [1, 2]) {
      await write(n);
      expect([await changes(), watch.current?.data.n]).toEqual([[n], n]);
    }
    await root.secrets(mount).delete('a');
    expect(await changes()).toEqual(['deleted']);
  });

  it('reads only metadata while the data stays the same', async () => {
    const mount = await kvWith(2, { a: { n: 1 } });
    const paths: string[] = [];
    const { changes } = await watching(await clientWithHook(({ path }) => paths.push(path)), mount);
    await root.kv(mount).writeMetadata('a', { max_versions: 5 });
    paths.length = 0;
    expect(await changes()).toEqual([]);
    expect(paths.filter(path => path.includes(mount))).toEqual(Array(2).fill(`/v1/${mount}/metadata/a`));
  });

  it('reports each version written between two polls in order, even if a network error interrupts fetching them', async () => {
    const mount = await kvWith(2, { a: { n: 1 } });
    let down = true;
    const vault = await clientWithHook(({ path }) => {
      if (down && path.endsWith('version=4')) throw new Error('connection lost');
    });
    const { watch, changes, write } = await watching(vault, mount);
    const latest = await watching(root, mount, { latestOnly: true });
    await write(2, 3, 4, 5);
    await root.kv(mount).destroy('a', [3]);
    expect((await failure(watch.check())).code).toBe('NETWORK');
    down = false;
    expect([await changes(), await latest.changes()]).toEqual([[2, 4, 5], [5]]);
  });

  it('reports an undelete, and a deleted and recreated secret that has the same version number as before', async () => {
    const mount = await kvWith(2, { a: { n: 1 } });
    const { changes, write } = await watching(root, mount);
    await write(2, 3);
    await root.kv(mount).delete('a');
    expect(await changes()).toEqual([2, 'deleted']);
    await root.kv(mount).undelete('a', [3]);
    expect(await changes()).toEqual([3]);
    await root.kv(mount).deleteMetadata('a');
    await (await sharedNode()).passTime(1);
    await write(7, 8, 9);
    expect(await changes()).toEqual([7, 8, 9]);
  });

  it('needs only the read capability on the data/ path, and throws PERMISSION_DENIED at startup without it', async () => {
    const mount = await kvWith(2, { a: { n: 1 } });
    const { changes, write } = await watching(
      await clientWithCapabilities({ [`${mount}/data/a`]: ['read'] }),
      mount,
    );
    await write(2);
    expect(await changes()).toEqual([2]);
    await responseError(
      'PERMISSION_DENIED',
      watching(await clientWithCapabilities({ [`${mount}/metadata/a`]: ['read'] }), mount),
    );
  });

  it('reports every version while the token is denied the metadata/ path, and after access returns', async () => {
    const mount = await kvWith(2, { a: { n: 1 } });
    const policy = unique('watch');
    const allow = (...kinds: string[]) =>
      root.sys.policies.write(
        policy,
        kinds.map(kind => `path "${mount}/${kind}/a" { capabilities = ["read"] }`).join('\n'),
      );
    await allow('data', 'metadata');
    const { client_token } = await root.auth.token.create({ policies: [policy] });
    const paths: string[] = [];
    const vault = await clientWithHook(({ path }) => paths.push(path));
    const { changes, write } = await watching(vault.withToken(client_token), mount);
    await allow('data');
    await write(2, 3);
    expect(await changes()).toEqual([2, 3]);
    await allow('data', 'metadata');
    await write(4, 5);
    expect(await changes()).toEqual([4, 5]);
    expect(paths.at(-1)).toBe(`/v1/${mount}/metadata/a`);
  });

  it('keeps reporting changes after the engine is upgraded from KV v1 to v2', async () => {
    const mount = await kvWith(1, { a: { n: 1 } });
    const { changes, write } = await watching(root, mount);
    await root.sys.mounts.tune(mount, { options: { version: '2' } });
    await vi.waitFor(() => root.read(`${mount}/data/a`), 30_000);
    expect(await changes()).toEqual([]);
    await write(2, 3);
    expect(await changes()).toEqual([2, 3]);
  });
});
