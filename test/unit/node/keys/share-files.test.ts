import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { shareFiles } from '../../../../src/node/keys/share-files.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'shares-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const put = (name: string, content: string | Uint8Array): string => {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
};

it('shareFiles yields one share per file, in UTF-8 or UTF-16', async () => {
  const text = `${'5a'.repeat(32)}01`;
  const paths = [put('alice', `${text}\r\n`), put('bob', Buffer.from(`\ufeff${text}`, 'utf16le'))];
  const shares = [];
  for await (const { holder, share } of shareFiles(paths))
    shares.push([holder, typeof share === 'string' ? share : share.reveal()]);
  expect(shares).toEqual([
    ['alice', text],
    ['bob', text],
  ]);
});

it('shareFiles explains how to decrypt a file that is still encrypted', async () => {
  const path = put('key-share-alice.age', '-----BEGIN AGE ENCRYPTED FILE-----\n');
  await expect(shareFiles([path]).next()).rejects.toThrow(
    `${path}: is still encrypted; its holder opens it with "age -d -i key.txt key-share-alice.age"`,
  );
  await expect(shareFiles([join(folder, 'none')]).next()).rejects.toMatchObject({ code: 'INVALID_INPUT' });
});
