import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { keptPath, lastRelease, root } from './releases.ts';

export const commitOf = (release: string): string => readFileSync(keptPath(release, 'commit'), 'utf8').trim();

/** Writes the files of a commit that match the pathspecs into an existing folder. */
export function extract(commit: string, pathspecs: readonly string[], folder: string): void {
  if (spawnSync('git', ['cat-file', '-e', commit], { cwd: root }).status !== 0)
    throw new Error(`this checkout lacks commit ${commit}; in a shallow clone, run "git fetch --unshallow"`);
  const input = execFileSync('git', ['archive', commit, ...pathspecs], { cwd: root, maxBuffer: 2 ** 28 });
  execFileSync('tar', ['-xf', '-'], { cwd: folder, input });
}

/** Writes `examples/` of the last release into a folder, without the configuration that only works in this repository. */
export function extractReleasedExamples(folder: string): void {
  extract(commitOf(lastRelease), ['examples', ':!*vitest.config.ts'], folder);
}
