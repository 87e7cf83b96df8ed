import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import fileSystem from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { holderFiles } from '../../../../src/node/keys/holder-files.ts';
import { testFolder } from '../../audit/logs.ts';
import vectors from '../../testing/pgp/vectors.json' with { type: 'json' };

const holders = [
  { name: 'Alice', age: 'age1ffnu458dfkhrunv3x9cjrtmhq5dhdj3x5yj23y87tmxfr7l7ne2s0f3tws' },
  { name: 'Bob', age: 'age12zu3jnlclnfmg3hjuxsylvaxejln42mrlg5wexu7tyddddd68ass67mhsk' },
];

function sharesOf(seed: string): string[] {
  return [1, 2].map(at => `${createHash('sha256').update(`${seed}${at}`).digest('hex')}0${at}`);
}

const keys = { keys: sharesOf('first') };
const newFolder = (): string => join(testFolder(), 'envelopes');
const storeIn = (folder: string, rootTokenTo = 'nobody') =>
  holderFiles(folder, holders, { threshold: 2, rootTokenTo });

it.each<[string, (path: string) => void]>([
  ['missing', path => rmSync(path)],
  ['truncated', path => writeFileSync(path, readFileSync(path).subarray(0, 100))],
])('holderFiles save() does not report the keys as saved if the file of a share is %s', async (_, damage) => {
  const folder = newFolder();
  await storeIn(folder).save(keys);
  damage(join(folder, 'key-share-Bob.age'));
  await expect(storeIn(folder).save(keys)).rejects.toThrow('the files are complete in');
});

it('holderFiles save() keeps each set in a folder of its own if one store is given three sets of keys', async () => {
  const folder = newFolder();
  const store = storeIn(folder);
  await store.save(keys);
  for (const seed of ['second', 'third'])
    await expect(store.save({ keys: sharesOf(seed) })).rejects.toThrow('the files are complete in');
  expect(readdirSync(dirname(folder))).toHaveLength(3);
});

it('holderFiles save() writes the files again if the temporary folder of a failed save was deleted', async () => {
  const folder = newFolder();
  const store = storeIn(folder);
  mkdirSync(join(folder, 'in the way'), { recursive: true });
  await expect(store.save(keys)).rejects.toThrow('the files are complete in');
  for (const name of readdirSync(dirname(folder))) rmSync(join(dirname(folder), name), { recursive: true });
  await store.save(keys);
  expect(readdirSync(folder)).toContain('key-share-Bob.age');
});

it('holderFiles load() does not rename the temporary folder of a killed process if a file is truncated', async () => {
  const folder = newFolder();
  await storeIn(folder).save(keys);
  // The text is cut after the brace that closes the check codes, so only its end shows the damage.
  const list = join(folder, 'holders.json');
  writeFileSync(
    list,
    readFileSync(list, 'utf8')
      .replace(/\}\s*$/, '')
      .concat(', "mark'),
  );
  renameSync(folder, `${folder}.killed.partial`);
  await storeIn(folder).load();
  expect(existsSync(folder)).toBe(false);
});

it('holderFiles saves the recovery keys of a cluster with auto-unseal', async () => {
  const folder = newFolder();
  await storeIn(folder).save({ recovery_keys: keys.keys });
  expect(readdirSync(folder)).toContain('key-share-Bob.age');
});

it('holderFiles says that it keeps the root token only if somebody receives it', () => {
  const folder = newFolder();
  expect([storeIn(folder, 'Alice').keepsRootToken, storeIn(folder).keepsRootToken]).toEqual([true, false]);
});

it('holderFiles save() tells one set of PGP-encrypted shares from another, although they have no check codes', async () => {
  const folder = newFolder();
  const pgpHolders = [
    { name: 'Alice', pgp: vectors.keys['ed25519 with cv25519'].key },
    { name: 'Bob', pgp: vectors.keys.nistp256.key },
  ];
  const save = (seed: string) =>
    holderFiles(folder, pgpHolders, { threshold: 2, rootTokenTo: 'nobody' }).save({
      keys: sharesOf(seed).map(share => share.repeat(3)),
    });
  await save('first');
  await save('first');
  await expect(save('second')).rejects.toThrow('the files are complete in');
});

it('holderFiles save() writes every file again if an earlier attempt failed to write one', async () => {
  const [folder, other] = [newFolder(), newFolder()];
  const store = storeIn(folder);
  const { open: openFile } = fileSystem;
  const open = vi.spyOn(fileSystem, 'open');
  onTestFinished(() => {
    open.mockRestore();
    syncBuiltinESMExports();
  });
  open.mockImplementation((path, flags, mode) =>
    flags === 'w' ? Promise.reject(new Error('disk full')) : openFile(path, flags, mode),
  );
  syncBuiltinESMExports();
  await expect(store.save(keys)).rejects.toThrow('disk full');
  open.mockImplementation(openFile);
  await store.save(keys);
  await storeIn(other).save(keys);
  expect(readdirSync(folder)).toEqual(readdirSync(other));
});

it('holderFiles writes no file for a root token if the keys have none, as after a rekey', async () => {
  const folder = newFolder();
  await storeIn(folder, 'Alice').save(keys);
  expect(readdirSync(folder).filter(name => name.startsWith('root-token'))).toEqual([]);
});
