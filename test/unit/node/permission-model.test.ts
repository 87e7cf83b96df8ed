import fs, { readdirSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { dirname } from 'node:path';
import { expect, type MockInstance, onTestFinished, test, vi } from 'vitest';
import { Secret } from '../../../src/core/secret.ts';
import type { CertificateVersion } from '../../../src/engines/pki/certificate-types.ts';
import { writePosition } from '../../../src/node/audit/position-file.ts';
import { writeVersion } from '../../../src/node/certificates/write-version.ts';
import { backupFolder } from '../../../src/node/files/backup-folder.ts';
import { unreadable } from '../../../src/node/files/read-small-file.ts';
import { replaceFile } from '../../../src/node/files/replace-file.ts';
import { spool } from '../../../src/node/files/spool.ts';
import { EnvelopeFolder } from '../../../src/node/keys/envelope-folder.ts';
import { keyFile } from '../../../src/node/keys/key-file.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { temporaryFile } from '../../support/logins/temporary-file.ts';

const code = 'ERR_ACCESS_DENIED';
const remedy = 'denies fsync, and no --allow flag permits it; run this program without --permission';
const { certificatePem: cert, keyPem } = createCertificateAuthority().issue();
const version = { cert, ca: cert, key: new Secret(keyPem) } as CertificateVersion;

/** Fails as Node does with `--permission`. */
async function denyFsync(): Promise<MockInstance> {
  const handle = await open(temporaryFile(''));
  await handle.close();
  const error = new Error('fsync API is disabled when Permission Model is enabled.');
  const spy = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync');
  onTestFinished(() => spy.mockRestore());
  return spy.mockRejectedValue(Object.assign(error, { code, permission: '' }));
}

test.each<[string, (file: string) => Promise<unknown>]>([
  ['keyFile', file => keyFile(`${file}.json`)],
  ['holderFiles', file => new EnvelopeFolder(`${file}s`).prepare(['alice'], [])],
  ['a replaced file', file => replaceFile(file, 'new')],
  ['a deleted backup', file => backupFolder(dirname(file)).delete('file')],
  ['spool', () => spool(new Blob(['bytes']).stream())],
  ['certificateFiles', file => writeVersion(dirname(file), version)],
  ['positionFile', file => writePosition(file, { firstEntry: '', firstEntryMs: 0, offset: 0, line: 0 })],
])('the error of %s names a denied fsync and the remedy', async (_what, write) => {
  await denyFsync();
  await expect(write(temporaryFile(''))).rejects.toThrow(remedy);
});

test('a run without --permission recovers all letters that were saved without prepare', async () => {
  const denial = await denyFsync();
  const path = `${temporaryFile('')}s`;
  const names = ['alice', 'bob'];
  const letters = new Map(names.map(name => [name, '{}']));
  await expect(new EnvelopeFolder(path).publish(letters, crypto.randomUUID())).rejects.toThrow(remedy);
  denial.mockRestore();
  await new EnvelopeFolder(path).recoverLeftover(names);
  expect(readdirSync(path)).toEqual(names);
});

test('a folder is accepted although its parents cannot be read', () => {
  const spy = vi.spyOn(fs, 'existsSync').mockImplementation(() => {
    throw Object.assign(new Error(), { code });
  });
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
  syncBuiltinESMExports();
  expect(() => backupFolder('/srv/Backups')).not.toThrow();
});

test('the error for a denied path names the flags that allow it', () => {
  const { message } = unreadable('ca.pem', 'VAULT_CACERT', { code, permission: 'FileSystemRead' });
  expect(message).toMatch(/denies this path; pass its folder to --allow-fs-read and --allow-fs-write$/);
});
