import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { parseClusterKeys } from '../../../../src/lifecycle/index.ts';
import { readHolderList } from '../../../../src/node/index.ts';
import { shareFiles } from '../../../../src/node/keys/share-files.ts';
import { notUtf8, otherEncodings } from '../../../support/encodings.ts';
import { failure } from '../../../support/failure.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'shares-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const put = (name: string, content: string | Uint8Array): string => {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
};

it('shareFiles yields one share per file, with or without a byte order mark', async () => {
  const text = `${'5a'.repeat(32)}01`;
  const paths = [put('alice', `${text}\r\n`), put('bob', Buffer.from(`\ufeff${text}`))];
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

it.each([
  ['Zoë.age', 'Zoë.age'],
  ['my share $(id).age', "'my share $(id).age'"],
  ["o'neil.age", "'o'\\''neil.age'"],
  ['-o.age', './-o.age'],
])('the command that decrypts %s names it as %s', async (name, word) => {
  const path = put(name, '-----BEGIN AGE ENCRYPTED FILE-----\n');
  await expect(shareFiles([path]).next()).rejects.toThrow(`"age -d -i key.txt ${word}"`);
});

it.each<[string, (name: string) => Promise<unknown>]>([
  ['shareFiles', name => shareFiles([name]).next()],
  ['readHolderList', readHolderList],
  ['parseClusterKeys', async name => parseClusterKeys('init.txt', name)],
])('an error of %s names a file, but not a share that was passed in its place', async (_, call) => {
  const logOf = async (name: string) => inspect(await failure(call(name)), { depth: 8 });
  for (const share of [Buffer.alloc(33, 0x5a).toString('hex'), Buffer.alloc(33, 0xfb).toString('base64')])
    for (const text of [
      share,
      `${share},${share}`,
      `KEY=${share}`,
      `Unseal Key 1: ${share}`,
      JSON.stringify({ keys: [share] }),
    ])
      expect(await logOf(text)).not.toContain(share);
  expect(await logOf(join(folder, 'share-1'))).toContain('share-1');
});

it.each(otherEncodings)('shareFiles rejects a file in %s', async (_, encode) => {
  const path = put('alice', encode('Schlüssel'));
  await expect(shareFiles([path]).next()).rejects.toThrow(`${path}: ${notUtf8}`);
});
