import fs, { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { fromEnv, holderFiles, keyFile, secretIdFile } from '../../../src/node/index.ts';
import { needsSymlinks } from '../../support/needs-program.ts';

const keys = JSON.stringify({ keys: [`${'5a'.repeat(32)}01`] });
let folder: string;
let path: string;
let warnings: unknown[];
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'file-errors-'));
  path = join(folder, 'file');
  warnings = [];
  vi.spyOn(process, 'emitWarning').mockImplementation(warning => void warnings.push(warning));
});
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  rmSync(folder, { recursive: true });
});

function failWith(method: 'readdir' | 'link' | 'unlink', code: string): void {
  vi.spyOn(fs.promises, method).mockRejectedValue(Object.assign(new Error(code), { code }));
  syncBuiltinESMExports();
}

it('keyFile does not call the target of a link missing if it cannot be accessed', async context => {
  needsSymlinks(context);
  symlinkSync(path, path);
  await expect(keyFile(path)).rejects.toThrow('ELOOP');
});

it('keyFile fails if it cannot search for leftover keys, unless the key file exists', async () => {
  failWith('readdir', 'EIO');
  await expect(keyFile(path)).rejects.toThrow('EIO');
  writeFileSync(path, keys);
  expect(await (await keyFile(path)).load()).toMatchObject(JSON.parse(keys));
});

it('keyFile accepts a folder that it may write but not list', async () => {
  failWith('readdir', 'EACCES');
  expect(await (await keyFile(path)).load()).toBeUndefined();
});

it('keyFile does not blame other keys if leftover keys cannot be renamed', async () => {
  writeFileSync(`${path}.1-0123456789ab.partial`, keys);
  failWith('link', 'EROFS');
  await expect(keyFile(path)).rejects.toThrow('EROFS');
});

it('holderFiles reports a damaged holders.json, but not a missing one', async () => {
  const holders = ['Alice', 'Bob'].map(name => ({ name, passphrase: true }));
  const store = holderFiles(path, holders, { threshold: 2, rootTokenTo: 'nobody' });
  const mark = { seal: 'shamir', shares: 2, threshold: 2 };
  await store.saveMark?.(mark);
  expect([await store.loadMark?.(), warnings]).toEqual([undefined, []]);
  mkdirSync(path);
  writeFileSync(join(path, 'holders.json'), '# a note\n{}');
  expect(await store.loadMark?.()).toBeUndefined();
  expect(warnings).toEqual([expect.stringContaining('is damaged')]);
  await expect(store.saveMark?.(mark)).rejects.toThrow('is damaged');
});

it('removeAfterLogin warns if the file cannot be deleted, but not if it is deleted already', async () => {
  const source = secretIdFile(path, { removeAfterLogin: true });
  await source.accepted?.();
  expect(warnings).toEqual([]);
  failWith('unlink', 'EROFS');
  await source.accepted?.();
  expect(warnings).toEqual([expect.stringContaining('EROFS')]);
});

it('fromEnv says why it cannot read a file in VAULT_CAPATH', () => {
  writeFileSync(path, '');
  vi.spyOn(fs, 'openSync').mockImplementation(() => {
    throw Object.assign(new Error('EACCES'), { code: 'EACCES' });
  });
  syncBuiltinESMExports();
  expect(() => fromEnv({ VAULT_ADDR: 'https://vault.invalid', VAULT_CAPATH: folder })).toThrow(
    'VAULT_CAPATH: permission denied',
  );
});

it.each([
  ['VAULT_CACERT', 'openSync'],
  ['VAULT_CAPATH', 'readdirSync'],
] as const)(
  'fromEnv names the quotes around %s if Node reports an absolute path, as on Windows',
  (name, method) => {
    vi.spyOn(fs, method).mockImplementation((given: unknown) => {
      throw Object.assign(new Error('ENOENT'), { code: 'ENOENT', path: resolve(String(given)) });
    });
    syncBuiltinESMExports();
    const read = (value: string) => () => fromEnv({ VAULT_ADDR: 'https://vault.invalid', [name]: value });
    expect(read('"ca"')).toThrow('quotes');
    expect(read('ca')).toThrow(/no such file$/);
  },
);

it('keyFile warns of a damaged mark, but not of a missing one', async () => {
  writeFileSync(path, keys);
  const store = await keyFile(path);
  expect([await store.loadMark?.(), warnings]).toEqual([undefined, []]);
  writeFileSync(path, keys.replace('{', '{"mark":{"seal":"shamir","shares":"5"},'));
  expect([await store.loadMark?.(), warnings]).toEqual([undefined, [expect.stringContaining('damaged')]]);
});
