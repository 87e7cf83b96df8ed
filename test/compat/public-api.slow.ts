import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { brokenNames, type Declarations, subpathsOf, valuesOf } from './public-api.ts';
import { type Files, readKept, releases, root, writeFiles } from './releases.ts';

const today = { folder: join(root, 'dist'), subpaths: subpathsOf(join(root, 'package.json')) };

/** The folder is inside the project, so that its files are read as ES modules and find Node's types. */
function folderWith(files: Files): string {
  const folder = mkdtempSync(join(root, 'node_modules', '.declarations-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFiles(folder, files);
  return folder;
}

describe.for(releases)('%s', version => {
  const { subpaths, values, files } = readKept<Declarations>(version, 'declarations');

  test('a program written against it still compiles', () => {
    const { asked, broken } = brokenNames(root, { folder: folderWith(files), subpaths, values }, today);
    expect(broken).toEqual([]);
    expect(asked).toBeGreaterThan(400);
  });

  test('everything that it exported at run time is still there', async () => {
    const present = await valuesOf(today.subpaths, today.folder);
    for (const [subpath, names] of Object.entries(values))
      expect(present[subpath], subpath).toEqual(expect.arrayContaining([...names]));
  });
});

test('each kind of break is found, and growth is none', () => {
  const broken = {
    removed: ['declare function removed(): void;', 'declare function other(): void;'],
    Required: ['interface Required { a?: 1 }', 'interface Required { a: 1 }'],
    LostOption: ['interface LostOption { a?: 1; b?: 1 }', 'interface LostOption { a?: 1 }'],
    LostField: ['interface LostField { a: 1; b: 1 }', 'interface LostField { a: 1 }'],
    Widened: ["type Widened = 'a';", "type Widened = 'a' | 'b';"],
    narrowed: ['declare function narrowed(a: 1 | 2): void;', 'declare function narrowed(a: 1): void;'],
    LostMethod: ['declare class LostMethod { a(): 1; b(): 1 }', 'declare class LostMethod { a(): 1 }'],
    Narrowed: ['declare class Narrowed { a(b: 1 | 2): 1 }', 'declare class Narrowed { a(b: 1): 1 }'],
    Hidden: ['interface Hidden { client: Grown; a?: 1 }', 'interface Hidden { client: Grown; a: 1 }'],
  };
  const intact = [
    ['declare class Grown { a(): 1 }', 'declare class Grown { a(): 1; b(): 1 }'],
    ['interface Report { a: 1 }', 'interface Report { a: 1; b: 1 }'],
    ['declare function work(a: Grown): Report;', 'declare function work(a: Grown | 1, b?: 1): Report;'],
    Array(2).fill('declare function take(a: Required, b: LostOption, c: Hidden): void;'),
  ];
  const version = (side: number) => ({
    folder: folderWith({
      'index.d.ts': [...Object.values(broken), ...intact].map(pair => `export ${pair[side]}`).join('\n'),
    }),
    subpaths: { '.': 'index.d.ts' },
    values: { '.': ['removed', 'narrowed', 'LostMethod', 'Narrowed', 'Grown', 'work'] },
  });
  const names = brokenNames(root, version(0), version(1)).broken.map(line => /\w+/.exec(line)?.[0]);
  expect(new Set(names)).toEqual(new Set(Object.keys(broken)));
});
