import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { extract } from '../../../compat/git-history.ts';
import { root } from '../../../compat/releases.ts';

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

/** Bundles the client from a commit, or else from the working tree. */
export function buildClient(name: string, commit?: string): Build {
  return { name, ...bundle<Omit<Build, 'name'>>(entry, commit) };
}

/** Bundles and loads a module whose imports are relative to the root of a commit, or else of the working tree. */
export function bundle<Exports>(contents: string, commit?: string): Exports {
  const folder = mkdtempSync(join(tmpdir(), 'client-build-'));
  try {
    if (commit !== undefined) extract(commit, ['src', 'package.json', 'tsconfig.json'], folder);
    const outfile = join(folder, 'client.cjs');
    const stdin = { contents, resolveDir: commit === undefined ? root : folder };
    buildSync({ stdin, outfile, bundle: true, platform: 'node', target: 'node26' });
    return createRequire(import.meta.url)(outfile);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
