import {
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import fileSystem from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { keyFile } from '../../../../src/node/keys/key-file.ts';
import { keyStores } from '../../../../src/seal/stores/key-stores.ts';
import { needsPosix, needsSymlinks } from '../../../support/needs-program.ts';
import { killedAfter } from './killed-disk.ts';

const keysOf = (byte: string) => ({ keys: [1, 2].map(x => `${byte.repeat(32)}0${x}`) });
const mark = { seal: 'shamir', shares: 2, threshold: 2, generation: 'g1' };

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'marks-'));
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  rmSync(folder, { recursive: true });
});

async function saved(name: string, byte = '5a') {
  const store = await keyFile(join(folder, name));
  await store.save(keysOf(byte));
  return store;
}

it('keyFile keeps the keys if the process is killed at any point while saveMark writes key metadata', async context => {
  const store = await saved('keys');
  for (let limit = 0; (await store.loadMark?.()) === undefined; limit++) {
    await killedAfter(limit, async () => await store.saveMark?.(mark));
    expect(await (await keyFile(store.name)).load()).toMatchObject(keysOf('5a'));
    expect(readdirSync(folder)).toEqual(['keys']);
  }
  needsPosix(context, 'file modes');
  expect(statSync(store.name).mode & 0o777).toBe(0o600);
});

it('keyFile writes key metadata (saveMark) through a symlink without replacing the link', async context => {
  needsSymlinks(context);
  const store = await saved('keys');
  const link = join(folder, 'link');
  symlinkSync(store.name, link);
  await (await keyFile(link)).saveMark?.(mark);
  expect([lstatSync(link).isSymbolicLink(), await store.loadMark?.()]).toEqual([true, mark]);
});

it('a keyStores group writes metadata about the keys only to the stores that hold them, not to a store with different keys', async () => {
  const outdated = await saved('c', '11');
  const all = keyStores([await saved('a'), await saved('b'), outdated], { atLeast: 2 });
  await all.saveMark?.(mark);
  expect([await all.loadMark?.(), await outdated.loadMark?.()]).toEqual([mark, undefined]);
});

it('keyFile saves keys on a file system without hard links, but throws on opening if link() returns EIO', async () => {
  const link = vi.spyOn(fileSystem, 'link').mockRejectedValue({ code: 'EISDIR' });
  syncBuiltinESMExports();
  expect(await (await saved('keys')).load()).toMatchObject(keysOf('5a'));
  link.mockRejectedValue({ code: 'EIO' });
  await expect(keyFile(join(folder, 'other'))).rejects.toThrow('cannot be written: EIO');
  expect(readdirSync(folder)).toEqual(['keys']);
});

it.each<[string, (text: string) => string]>([
  ['a comment above', text => `# production\n${text}`],
  ['a comment inside', text => text.replace('{', '{\n  // production')],
  ['a note below', text => `${text}Rekeyed in March.\n`],
])('keyFile reads the mark of a file with %s, and fails rather than overwrite that text', async (_, edit) => {
  const store = await saved('keys');
  await store.saveMark?.(mark);
  const text = edit(readFileSync(store.name, 'utf8'));
  writeFileSync(store.name, text);
  expect(await store.loadMark?.()).toEqual(mark);
  await expect(store.saveMark?.({ ...mark, generation: 'g2' })).rejects.toThrow('has comments');
  expect(readFileSync(store.name, 'utf8')).toBe(text);
});
