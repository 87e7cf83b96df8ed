import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import fileSystem from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { holderFiles } from '../../../../src/node/keys/holder-files.ts';

const holders = [
  { name: 'Alice', age: 'age1ffnu458dfkhrunv3x9cjrtmhq5dhdj3x5yj23y87tmxfr7l7ne2s0f3tws' },
  { name: 'Bob', age: 'age12zu3jnlclnfmg3hjuxsylvaxejln42mrlg5wexu7tyddddd68ass67mhsk' },
];
const keys = { keys: [1, 2].map(at => `${createHash('sha256').update(`${at}`).digest('hex')}0${at}`) };

let parent: string;
let folder: string;
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'envelopes-'));
  folder = join(parent, 'envelopes');
});
afterEach(() => rmSync(parent, { recursive: true, force: true }));

it('holderFiles does not damage the files of a failed save() when the retry finds the disk full', async () => {
  const store = holderFiles(folder, holders, { threshold: 2, rootTokenTo: 'nobody' });
  mkdirSync(join(folder, 'in the way'), { recursive: true });
  await expect(store.save(keys)).rejects.toThrow('the files are complete in');
  const partial = join(parent, readdirSync(parent).find(name => name.endsWith('.partial')) ?? '');
  const before = readdirSync(partial).map(name => readFileSync(join(partial, name), 'utf8'));

  const { open } = fileSystem;
  const replace = (by: typeof open): void => {
    fileSystem.open = by;
    syncBuiltinESMExports();
  };
  onTestFinished(() => replace(open));
  replace(async (...given) => {
    const file = await open(...given);
    if (given[1] === 'w')
      file.writeFile = () => Promise.reject(Object.assign(new Error(), { code: 'ENOSPC' }));
    return file;
  });
  await expect(store.save(keys)).rejects.toThrow();
  expect(readdirSync(partial).map(name => readFileSync(join(partial, name), 'utf8'))).toEqual(before);
  rmSync(folder, { recursive: true });
  await store.save(keys);
  expect(readdirSync(parent)).toEqual(['envelopes']);
});

it('holderFiles load() finishes the save of a killed process by renaming its temporary folder if all files are complete', async () => {
  const createStore = () => holderFiles(folder, holders, { threshold: 2, rootTokenTo: 'nobody' });
  await createStore().save(keys);
  renameSync(folder, `${folder}.killed.partial`);
  expect(await createStore().load()).toBeUndefined();
  expect(readdirSync(parent)).toEqual(['envelopes']);
});
