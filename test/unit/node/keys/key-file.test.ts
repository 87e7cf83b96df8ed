import {
  existsSync,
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
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { keyFile } from '../../../../src/node/keys/key-file.ts';
import { notUtf8, otherEncodings } from '../../../support/encodings.ts';
import { failure } from '../../../support/failure.ts';
import { needsPosix, needsSymlinks } from '../../../support/needs-program.ts';
import { withoutLinks } from '../without-links.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'key-file-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const keys = { keys: ['aa', 'bb'], keys_base64: ['qg==', 'uw=='], root_token: 'r' };
const others = { ...keys, root_token: 'other' };

it('keyFile writes the full init response atomically with mode 0600', async context => {
  const path = join(folder, 'keys.json');
  const store = await keyFile(path);
  expect(readdirSync(folder)).toEqual([]);
  await store.prepare();
  expect(readdirSync(folder)).toEqual([expect.stringMatching(/^keys\.json\..+\.partial$/)]);
  await store(keys);
  expect(readdirSync(folder)).toEqual(['keys.json']);
  expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual(keys);
  needsPosix(context, 'file modes');
  expect(statSync(path).mode & 0o777).toBe(0o600);
});

it('keyFile flushes the keys to disk before the file gets its name', async () => {
  const path = join(folder, 'keys.json');
  const store = await keyFile(path);
  const handle = await fileSystem.open(import.meta.filename);
  await handle.close();
  const flushed: unknown[] = [];
  vi.spyOn(Object.getPrototypeOf(handle), 'sync').mockImplementation(async function (this: typeof handle) {
    if (!existsSync(path)) flushed.push(JSON.parse(await this.readFile('utf8')));
  });
  await store(keys);
  expect(flushed).toEqual([keys]);
});

it('keyFile loads the keys in a later run, and does not overwrite them with different keys', async () => {
  const path = join(folder, 'keys.json');
  const first = await keyFile(path);
  expect(first.name).toBe(path);
  expect(await first.load()).toBeUndefined();
  await first.prepare();
  await first.save(keys);
  const later = await keyFile(path);
  expect(await later.load()).toEqual(keys);
  await later.save(keys); // saving the same keys is idempotent
  await expect(later.prepare()).rejects.toMatchObject({
    name: 'KeysExistError',
    message: `keyFile: ${path} already exists; keys are never written over other keys. For another cluster use another file`,
  });
  await expect(later(others)).rejects.toThrow(/already exists .* the keys are in /);
  expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual(keys);
});

it('keyFile reads a file that an editor saved with a byte order mark and CRLF', async () => {
  const path = join(folder, 'keys.json');
  const text = JSON.stringify(keys, undefined, 2).replaceAll('\n', '\r\n');
  writeFileSync(path, `\ufeff${text}`);
  expect(await (await keyFile(path)).load()).toEqual(keys);
});

it.each(otherEncodings)('keyFile rejects a file in %s', async (_, encode) => {
  const path = join(folder, 'keys.json');
  writeFileSync(path, encode(JSON.stringify({ ...keys, root_token: 'grüße' })));
  await expect(keyFile(path).then(store => store.load())).rejects.toThrow(`${path}: ${notUtf8}`);
});

it("keyFile's error for a damaged file gives the path and the problem, but never the content", async () => {
  const path = join(folder, 'keys.json');
  const text = JSON.stringify({ ...keys, root_token: 'canary' }, undefined, 2);
  for (const [content, problem] of [
    [text.slice(0, -5), 'is cut off: its end is missing'],
    [Buffer.from(text.replace('canary', 'canary\u00e9'), 'latin1'), 'is not UTF-8'],
  ] as const) {
    writeFileSync(path, content);
    const store = await keyFile(path);
    const error = await failure(store.load());
    expect(error.message).toContain(`${path}: ${problem}`);
    expect(`${error.stack} ${JSON.stringify(error)}`).not.toContain('canary');
    await expect(store.prepare()).rejects.toThrow('already exists');
  }
});

it('keyFile throws on opening if its folder does not exist', async () => {
  await expect(keyFile(join(folder, 'none', 'keys.json'))).rejects.toThrow('cannot be written: ENOENT');
});

it('keyFile throws on opening if the path is a dangling symlink or not a file', async context => {
  needsSymlinks(context);
  const path = join(folder, 'keys.json');
  symlinkSync(join(folder, 'stick', 'keys.json'), path);
  await expect(keyFile(path)).rejects.toThrow('is a link whose target does not exist; is its disk mounted?');
  await expect(keyFile(folder)).rejects.toThrow('already exists and is not a file');
  for (const none of ['', join(folder, 'keys/')])
    await expect(keyFile(none)).rejects.toThrow('keyFile: must name a file');
  expect(readdirSync(folder)).toEqual(['keys.json']);
});

it('keyFile does not overwrite a file that appeared after it was opened', async () => {
  const path = join(folder, 'keys.json');
  const store = await keyFile(path);
  writeFileSync(path, 'other keys');
  await expect(store(keys)).rejects.toThrow(/already exists .* the keys are in /);
  expect(readFileSync(path, 'utf8')).toBe('other keys');
  const kept = readdirSync(folder).find(name => name.endsWith('.partial')) ?? '';
  expect(JSON.parse(readFileSync(join(folder, kept), 'utf8'))).toEqual(keys);
});

it('keyFile throws if its temporary file reads back differently, keeps that file, and gives its path', async () => {
  const path = join(folder, 'keys.json');
  const store = await keyFile(path);
  const { readFile } = fileSystem;
  const replace = (by: typeof readFile): void => {
    fileSystem.readFile = by;
    syncBuiltinESMExports();
  };
  onTestFinished(() => replace(readFile));
  replace((async () => '{}') as unknown as typeof readFile);
  await expect(store(keys)).rejects.toThrow(/partial does not read back as it was written/);
  expect(readdirSync(folder)).toEqual([expect.stringMatching(/\.partial$/)]);
});

it('keyFile saves keys on a file system without hard links, and still does not overwrite different keys', async () => {
  withoutLinks('EPERM');
  const path = join(folder, 'keys.json');
  const [first, second] = [await keyFile(path), await keyFile(path)];
  await first(keys);
  await expect(second(others)).rejects.toThrow(/the keys are in /);
  expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual(keys);
});

it('if two keyFile stores save to one path, the second throws and keeps its keys in a temporary file', async () => {
  const path = join(folder, 'keys.json');
  const [first, second] = [await keyFile(path), await keyFile(path)];
  await first(keys);
  await expect(second(others)).rejects.toThrow(/the keys are in /);
  expect(JSON.parse(readFileSync(path, 'utf8'))).toEqual(keys);
  const kept = readdirSync(folder).find(name => name.endsWith('.partial')) ?? '';
  expect(JSON.parse(readFileSync(join(folder, kept), 'utf8'))).toEqual(others);
});

it('keyFile saves the keys and leaves no temporary file if an earlier process exited after prepare()', async () => {
  const path = join(folder, 'keys.json');
  await (await keyFile(path)).prepare();
  await (await keyFile(path))(keys);
  expect(readdirSync(folder)).toEqual(['keys.json']);
});

it('keyFile does not truncate a non-empty temporary file of an earlier process', async () => {
  const partial = join(folder, 'keys.json.partial');
  writeFileSync(partial, 'the only copy');
  await expect(keyFile(join(folder, 'keys.json'))).rejects.toMatchObject({ code: 'INVALID_INPUT' });
  expect(readFileSync(partial, 'utf8')).toBe('the only copy');
});

it('keyFile renames the temporary file of a killed process to the key file if it is complete', async () => {
  const path = join(folder, 'keys.json');
  writeFileSync(`${path}.7-abc.partial`, JSON.stringify(keys));
  expect(await (await keyFile(path)).load()).toEqual(keys);
  expect(readdirSync(folder)).toEqual(['keys.json']);
  // The run was killed after linking, before it removed the partial file.
  writeFileSync(`${path}.7-abc.partial`, JSON.stringify(keys));
  await keyFile(path);
  expect(readdirSync(folder)).toEqual(['keys.json']);
});

it('keyFile throws if a leftover temporary file has different keys than the key file', async () => {
  const path = join(folder, 'keys.json');
  writeFileSync(path, JSON.stringify(keys));
  writeFileSync(`${path}.7-abc.partial`, JSON.stringify(others));
  await expect(keyFile(path)).rejects.toThrow(`holds what an earlier run left: other keys than ${path}`);
  expect(readdirSync(folder)).toHaveLength(2);
});

it('keyFile saves the keys even if another process deleted the temporary file that it had reserved', async () => {
  const path = join(folder, 'keys.json');
  const store = await keyFile(path);
  await keyFile(path);
  for (const name of readdirSync(folder)) rmSync(join(folder, name));
  await store(keys);
  expect(readdirSync(folder)).toEqual(['keys.json']);
});

it('keyFile for the path "keys" ignores the temporary file of a store for "keys.prod"', async () => {
  const partial = join(folder, 'keys.prod.7-abc.partial');
  writeFileSync(partial, JSON.stringify(keys));
  expect(await (await keyFile(join(folder, 'keys'))).load()).toBeUndefined();
  expect(await (await keyFile(join(folder, 'keys.prod'))).load()).toEqual(keys);
});
