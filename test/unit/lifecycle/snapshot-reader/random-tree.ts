import { expect } from 'vitest';
import type { VaultClient } from '../../../../src/client.ts';
import { isVaultError } from '../../../../src/core/errors.ts';
import type { SnapshotView } from '../../../../src/lifecycle/snapshot-reader/snapshot-types.ts';
import { randomNumbers } from '../../raft/archive/archives.ts';

const names = [
  'app',
  'app-1',
  'db',
  'a|1',
  '%2F',
  '#?',
  'two words',
  'ключ',
  '🔑',
  'ｚ',
  '.x',
  '1',
  'salt',
  '__proto__',
];
const values = [
  '',
  '<a & "b">\n\0',
  '\ufeff🔑',
  0,
  -1.5,
  1e21,
  true,
  null,
  [1, [{}]],
  { deep: { er: 'x'.repeat(3000) } },
];

export async function snapshotOf(vault: VaultClient): Promise<Uint8Array> {
  return new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer());
}

export async function enableKv(
  vault: VaultClient,
  mount: string,
  version: number,
  local = false,
): Promise<void> {
  await vault.sys.mounts.enable(mount, {
    type: 'kv',
    description: 'ours',
    local,
    options: { version: `${version}` },
  });
  await vault.secrets(mount).list(); // waits until the engine is ready
}

/** Enables a KV engine, and writes, deletes and destroys in it at random. */
export async function growTree(
  vault: VaultClient,
  mount: string,
  { version, seed, steps }: Record<'version' | 'seed' | 'steps', number>,
): Promise<void> {
  const below = randomNumbers(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[below(items.length)] as Item;
  const paths = Array.from({ length: steps / 4 }, () =>
    Array.from({ length: 1 + below(3) }, () => pick(names)).join('/'),
  );
  const [any, kv] = [vault.secrets(mount), vault.kv(mount)];
  const write = (path: string) => any.write(path, { [pick(names)]: pick(values), n: below(1000) });
  const ofBoth = [write, write, write, write, write, write, (path: string) => any.delete(path)];
  const ofVersion2: ((path: string) => Promise<void>)[] = [
    path => kv.delete(path, { versions: [1 + below(2)] }),
    path => kv.destroy(path, [1 + below(2)]),
    path =>
      kv.writeMetadata(path, { max_versions: below(3), custom_metadata: { [pick(names)]: pick(names) } }),
    path => kv.writeMetadata(path, { delete_version_after: pick(['59m1s', '1000h']) }),
  ];
  await enableKv(vault, mount, version, seed % 2 === 0);
  for (let step = 0; step < steps; step++)
    await pick(version === 2 ? [...ofBoth, ...ofVersion2] : ofBoth)(pick(paths));
}

/** Compares every list, secret, version and metadata with the server's response. Counts the reads by their result. */
export async function compareTree(
  vault: VaultClient,
  backup: SnapshotView,
  mount: string,
  version: number,
): Promise<{ found: number; missing: number }> {
  const [any, kv, stored] = [vault.secrets(mount), vault.kv(mount), backup.secrets(mount)];
  const counts = { found: 0, missing: 0 };
  const missing = (error: unknown) => (isVaultError(error, 'NOT_FOUND') ? undefined : Promise.reject(error));
  const paths = [''];
  for (const path of paths) {
    if (path === '' || path.endsWith('/')) {
      const listed = await any.list(path);
      expect(await stored.list(path), path).toEqual(listed);
      paths.push(...listed.map(name => path + name));
      continue;
    }
    const metadata = version === 2 ? await kv.readMetadata(path) : undefined;
    if (metadata)
      expect(await stored.readMetadata(path), path).toEqual(
        JSON.parse(JSON.stringify(metadata), withoutExtras),
      );
    for (let number = metadata ? metadata.current_version + 1 : 0; number >= 0; number--) {
      const options = { version: number || undefined };
      const served = await (metadata ? kv.get(path, options) : any.get(path)).catch(missing);
      expect(await stored.get(path, options).catch(missing), `${path} ${number}`).toEqual(served);
      counts[served ? 'found' : 'missing']++;
    }
  }
  return counts;
}

/** Leaves out the fields of one product that a snapshot does not show. */
function withoutExtras(name: string, value: unknown): unknown {
  if (name === 'metadata_cas_required') return value || undefined;
  return name.endsWith('_by') || name === 'current_metadata_version' ? undefined : value;
}
