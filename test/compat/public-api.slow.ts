import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { brokenNames, type Subpaths, subpathsOf, type Values, valuesOf } from './public-api.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const here = fileURLToPath(new URL('.', import.meta.url));
const releases = readdirSync(here, { withFileTypes: true }).filter(({ name }) => /^\d+\./.test(name));

const today = { folder: join(root, 'dist'), subpaths: subpathsOf(join(root, 'package.json')) };

describe.for(releases.map(({ name }) => name))('%s', version => {
  const folder = join(here, version, 'types');
  const subpaths: Subpaths = JSON.parse(readFileSync(join(folder, 'subpaths.json'), 'utf8'));
  const values: Values = JSON.parse(readFileSync(join(folder, 'values.json'), 'utf8'));

  test('a program written against it still compiles', () => {
    const { asked, broken } = brokenNames(root, { folder, subpaths, values }, today);
    expect(broken).toEqual([]);
    expect(asked).toBeGreaterThan(400);
  });

  test('everything that it exported at run time is still there', async () => {
    const present = await valuesOf(today.subpaths, today.folder);
    for (const [subpath, names] of Object.entries(values))
      expect(present[subpath], subpath).toEqual(expect.arrayContaining([...names]));
  });
});

test('a function that is gone, an option that became required, and a field that is missing are found', () => {
  // Inside the project, so that both versions are read as ES modules.
  const folder = mkdtempSync(join(root, 'node_modules', '.declarations-'));
  try {
    const declare = (name: string, text: string): void => writeFileSync(join(folder, name), text);
    declare(
      'old.d.ts',
      `export interface Options { readonly waitMs?: number }
       export interface Report { readonly done: boolean; readonly name: string }
       export declare function work(options: Options): Report;
       export declare function leave(): void;`,
    );
    declare(
      'new.d.ts',
      `export interface Options { readonly waitMs: number; readonly more?: string }
       export interface Report { readonly done: boolean; readonly more: string }
       export declare function work(options: Options): Report;`,
    );
    const version = (file: string) => ({
      folder,
      subpaths: { '.': file },
      values: { '.': ['work', 'leave'] },
    });
    const names = brokenNames(root, version('old.d.ts'), version('new.d.ts')).broken.map(
      line => line.split(':')[0],
    );
    expect([...new Set(names)].sort()).toEqual(['. Options', '. Report', '. leave', '. work']);
    expect(brokenNames(root, version('old.d.ts'), version('old.d.ts')).broken).toEqual([]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
