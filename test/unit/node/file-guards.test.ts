import { readdirSync, readFileSync, renameSync, utimesSync, writeFileSync } from 'node:fs';
import fileSystem from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { VaultError } from '../../../src/core/errors.ts';
import { backupFolder } from '../../../src/node/files/backup-folder.ts';
import { replaceFile } from '../../../src/node/files/replace-file.ts';
import { fileSink } from '../../../src/node/files/snapshot-file.ts';
import { keyFile } from '../../../src/node/keys/key-file.ts';
import { testFolder } from '../audit/logs.ts';

const { platform } = process;
afterEach(() => {
  Object.defineProperty(process, 'platform', { value: platform });
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

function writeAt(path: string, text: string, seconds = 1e9): void {
  writeFileSync(path, text);
  utimesSync(path, seconds, seconds);
}

it('backupFolder never takes an old backup for a partial file, in sweep() or in put()', async () => {
  const folder = testFolder();
  writeAt(join(folder, 'old.snap'), 'backup');
  const store = backupFolder(folder);
  expect(await store.sweep?.(60_000)).toEqual([]);
  const writing = await store.put('new.snap').open();
  await writing.discard(undefined);
  expect(readdirSync(folder)).toEqual(['old.snap']);
});

it.each([
  ['before its commit', false],
  ['after that file has made its commit fail', true],
])("fileSink keeps another run's file of the same name if it is aborted %s", async (_, commits) => {
  const path = join(testFolder(), 'raft.snap');
  const writing = await fileSink(path).open();
  writeFileSync(path, 'other snapshot');
  if (commits) await expect(writing.commit(undefined as never)).rejects.toThrow('already exists');
  await writing.discard(new VaultError('ABORTED', 'aborted by the caller'));
  expect(readFileSync(path, 'utf8')).toBe('other snapshot');
});

it('replaceFile keeps the old content if the new one reads back differently', async () => {
  const path = join(testFolder(), 'keys.json');
  writeFileSync(path, 'old');
  vi.spyOn(fileSystem, 'readFile').mockResolvedValueOnce('damaged');
  syncBuiltinESMExports();
  await expect(replaceFile(path, 'new')).rejects.toThrow('does not read back');
  expect(readFileSync(path, 'utf8')).toBe('old');
});

it.each<[string, (path: string) => void]>([
  ['size', path => writeAt(path, 'other keys')],
  ['modification time', path => writeAt(path, 'two', 1e9 + 60)],
  [
    'inode',
    path => {
      writeAt(`${path}.next`, 'two');
      renameSync(`${path}.next`, path);
    },
  ],
])(
  'replaceFile on Windows keeps a locked file of which another process has changed only the %s',
  async (_, change) => {
    const path = join(testFolder(), 'keys.json');
    writeAt(path, 'one');
    Object.defineProperty(process, 'platform', { value: 'win32' });
    vi.spyOn(fileSystem, 'rename').mockImplementationOnce(async () => {
      change(path);
      throw Object.assign(new Error('EPERM'), { code: 'EPERM' });
    });
    syncBuiltinESMExports();
    await expect(replaceFile(path, 'new')).rejects.toThrow('was changed by another process');
  },
);

it('keyFile load() throws if the file cannot be accessed, instead of reporting no keys', async () => {
  const store = await keyFile(join(testFolder(), 'keys.json'));
  vi.spyOn(fileSystem, 'lstat').mockRejectedValueOnce(Object.assign(new Error('EIO'), { code: 'EIO' }));
  syncBuiltinESMExports();
  await expect(store.load()).rejects.toThrow('cannot be accessed: EIO');
});
