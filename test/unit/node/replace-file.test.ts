import { fstatSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { replaceFile } from '../../../src/node/files/replace-file.ts';
import { testFolder } from '../audit/logs.ts';

/** Creates a file with the text `old`, and calls `sync` in place of each fsync. */
async function fileWith(sync: (handle: FileHandle) => void): Promise<string> {
  const path = join(testFolder(), 'keys.json');
  writeFileSync(path, 'old');
  await using handle = await open(path);
  vi.spyOn(Object.getPrototypeOf(handle), 'sync').mockImplementation(async function (this: unknown) {
    sync(this as FileHandle);
  });
  return path;
}

it('replaceFile flushes the complete new content before the rename, and the folder after it', async () => {
  const flushes: object[] = [];
  const path = await fileWith(({ fd }) => {
    const stats = fstatSync(fd);
    flushes.push({ flushed: stats.isDirectory() ? 'folder' : stats.size, text: readFileSync(path, 'utf8') });
  });
  await replaceFile(path, 'newer');
  expect(flushes).toEqual([
    { flushed: 5, text: 'old' },
    { flushed: 'folder', text: 'newer' },
  ]);
});

it('replaceFile keeps the old content if the new one cannot be flushed', async () => {
  const path = await fileWith(() => {
    throw Object.assign(new Error('EIO: i/o error, fsync'), { code: 'EIO' });
  });
  await expect(replaceFile(path, 'newer')).rejects.toThrow('EIO');
  expect([readFileSync(path, 'utf8'), readdirSync(join(path, '..'))]).toEqual(['old', ['keys.json']]);
});
