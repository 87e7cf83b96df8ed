import { createHash, randomUUID } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { redactPath } from '../../../src/node/files/redact-path.ts';
import { fileSink, fileSource } from '../../../src/node/files/snapshot-file.ts';
import { spool } from '../../../src/node/files/spool.ts';
import { failure } from '../../support/failure.ts';
import { shown } from './shown.ts';

test.each([
  '/vault/secrets/db-token',
  '/token',
  join(tmpdir(), 'No Such Folder', 'Token.txt'),
  './token',
  '../conf/Secret ID.txt',
  '~/.vault-token',
  'C:\\ProgramData\\app\\token.txt',
  '\\\\server\\share\\token',
  'test/no-such-file',
  'package.json',
  'daily.snap',
  'no-such-folder/key-share-Zoë.txt',
  'vault-1.21.snap.gz',
])('redactPath returns the ordinary path %s unchanged', path => {
  expect(redactPath(path)).toBe(path);
});

test('redactPath hides a credential that was passed as a path', () => {
  for (let count = 0; count < 1000; count++) {
    // The bytes are fixed, because about one run in a thousand would draw base64 that begins with `srv/` or `tmp/`.
    const bytes = createHash('sha512').update(String(count)).digest().subarray(0, 33);
    const credentials = [
      randomUUID(),
      bytes.toString('hex'),
      bytes.toString('base64'),
      `/${bytes.toString('base64')}`,
      `hvs.${bytes.toString('base64url')}`,
      `-----BEGIN PRIVATE KEY-----\n${bytes.toString('base64')}\n-----END PRIVATE KEY-----\n`,
    ];
    for (const credential of credentials)
      expect(redactPath(credential)).toBe('(name not shown, it may be a credential)');
  }
});

test('fileSource, fileSink and spool never echo a credential that was passed as a path', async () => {
  const credential = 'CANARY/+x==';
  const empty = (async function* () {})();
  for (const work of [
    () => fileSource(credential)()[Symbol.asyncIterator]().next(),
    () => fileSink(credential).open(),
    () => spool(empty, { folder: credential }),
  ])
    expect(shown(await failure(work()))).not.toContain('CANARY');
});
