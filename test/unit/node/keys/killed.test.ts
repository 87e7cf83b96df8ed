import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { holderFiles } from '../../../../src/node/keys/holder-files.ts';
import { keyFile } from '../../../../src/node/keys/key-file.ts';
import { failureOf } from '../../../support/failure.ts';
import { killedAfter } from './killed-disk.ts';

const share = (x: number): string => `${'5a'.repeat(32)}0${x}`;
const keys = { keys: [share(1), share(2)], root_token: 'r' };

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'killed-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** Every complete copy of the keys that is anywhere in the folder. */
const copies = (): string[] =>
  readdirSync(folder).filter(name =>
    readFileSync(join(folder, name), 'utf8').includes('"root_token": "r"\n}'),
  );

it('after a kill at any point in save(), keyFile loads the complete keys, finds none, or reports an incomplete file', async () => {
  let found = 0;
  for (let limit = 0; ; limit++) {
    const path = join(folder, `keys-${limit}.json`);
    const store = await keyFile(path);
    const calls = await killedAfter(limit, async () => await store.save(keys));
    const complete = copies();
    const outcome = await failureOf(keyFile(path));
    if (outcome === undefined) {
      const loaded = await (await keyFile(path)).load();
      expect(loaded?.keys, `killed before call ${limit + 1}`).toEqual(
        complete.length > 0 ? keys.keys : undefined,
      );
      if (loaded !== undefined) found++;
    } else {
      expect(complete, `killed before call ${limit + 1}`).toEqual([]);
      expect(String(outcome)).toContain('holds what an earlier run left');
    }
    for (const name of readdirSync(folder)) rmSync(join(folder, name));
    if (calls <= limit) break;
  }
  expect(found).toBeGreaterThan(3);
});

it('after a kill at any point in save(), the holderFiles folder has all files or none, and prepare() reports incomplete ones', async () => {
  const holders = [
    { name: 'Alice', age: 'age1ffnu458dfkhrunv3x9cjrtmhq5dhdj3x5yj23y87tmxfr7l7ne2s0f3tws' },
    { name: 'Bob', age: 'age12zu3jnlclnfmg3hjuxsylvaxejln42mrlg5wexu7tyddddd68ass67mhsk' },
  ];
  const outcomes = new Set<string>();
  for (let limit = 0; ; limit++) {
    const path = join(folder, 'envelopes');
    const createStore = () => holderFiles(path, holders, { threshold: 2, rootTokenTo: 'Alice' });
    const calls = await killedAfter(limit, async () => await createStore().save(keys));
    const error = await failureOf(createStore().prepare());
    const there = readdirSync(folder).includes('envelopes') ? readdirSync(path) : [];
    outcomes.add(
      `${there.length} named, ${String(error).replace(/.*(is not empty|has \d of \d files|undefined).*/, '$1')}`,
    );
    rmSync(folder, { recursive: true });
    folder = mkdtempSync(join(tmpdir(), 'killed-'));
    if (calls <= limit) break;
  }
  expect([...outcomes]).toEqual([
    '0 named, undefined',
    '0 named, has 0 of 5 files',
    '0 named, has 1 of 5 files',
    '0 named, has 2 of 5 files',
    '0 named, has 3 of 5 files',
    '0 named, has 4 of 5 files',
    '7 named, is not empty',
  ]);
});
