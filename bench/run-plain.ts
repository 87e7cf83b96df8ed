import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';

/**
 * Bundles a program of this folder as tsup builds the package, and runs it under plain Node: what tsx adds to
 * every function costs as much as what is measured. Returns the program's output, parsed as JSON.
 */
export async function runPlain<Result>(program: string, given: readonly string[] = []): Promise<Result> {
  const folder = await mkdtemp(join(tmpdir(), 'bench-'));
  try {
    const outfile = join(folder, 'program.mjs');
    await build({
      entryPoints: [fileURLToPath(new URL(program, import.meta.url))],
      bundle: true,
      outfile,
      format: 'esm',
      platform: 'node',
      target: 'node26',
      logLevel: 'error',
    });
    const { stdout } = await promisify(execFile)(process.execPath, ['--expose-gc', outfile, ...given]);
    return JSON.parse(stdout) as Result;
  } finally {
    await rm(folder, { recursive: true });
  }
}
