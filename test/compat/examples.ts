import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Files } from './releases.ts';

/** Returns the examples that git tracks in a folder, without the files that only work inside this repository. */
export function collectExamples(folder: string): Files {
  const paths = execFileSync('git', ['ls-files', '-z'], { cwd: folder, encoding: 'utf8' })
    .split('\0')
    .filter(path => path !== '' && !/(?:README\.md|vitest\.config\.ts)$/.test(path));
  return Object.fromEntries(paths.map(path => [path, readFileSync(join(folder, path), 'utf8')]));
}
