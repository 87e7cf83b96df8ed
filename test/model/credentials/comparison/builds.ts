import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { keptPath, root } from '../../../compat/releases.ts';

export interface Build {
  readonly name: string;
  readonly core: typeof import('../../../../src/index.ts');
  readonly methods: typeof import('../../../../src/session/methods/index.ts');
  readonly secrets: typeof import('../../../../src/secrets/index.ts');
  readonly engines: typeof import('../../../../src/engines/index.ts');
}

const entry = `
  export * as core from './src/index.ts';
  export * as methods from './src/session/methods/index.ts';
  export * as secrets from './src/secrets/index.ts';
  export * as engines from './src/engines/index.ts';`;

export const commitOf = (release: string): string => readFileSync(keptPath(release, 'commit'), 'utf8').trim();

/** Bundles the client from a commit, or else from the working tree. */
export function buildClient(name: string, commit?: string): Build {
  const folder = mkdtempSync(join(tmpdir(), 'client-build-'));
  try {
    if (commit !== undefined) extract(commit, folder);
    const outfile = join(folder, 'client.cjs');
    const stdin = { contents: entry, resolveDir: commit === undefined ? root : folder };
    buildSync({ stdin, outfile, bundle: true, platform: 'node', target: 'node20' });
    return { name, ...createRequire(import.meta.url)(outfile) };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function extract(commit: string, folder: string): void {
  if (spawnSync('git', ['cat-file', '-e', commit], { cwd: root }).status !== 0)
    throw new Error(`this checkout lacks commit ${commit}; in a shallow clone, run "git fetch --unshallow"`);
  const archive = join(folder, 'source.tar');
  execFileSync('git', ['archive', '--output', archive, commit, 'src', 'package.json', 'tsconfig.json'], {
    cwd: root,
  });
  execFileSync('tar', ['-xf', archive, '-C', folder]);
}
