import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';

type Shamir = typeof import('../../src/shamir/index.ts');

/** Builds src/shamir as users load it, one plain ES module, and loads it. */
export async function buildModule(): Promise<Shamir> {
  const folder = mkdtempSync(join(tmpdir(), 'bench-shamir-'));
  try {
    const entry = fileURLToPath(new URL('../../src/shamir/index.ts', import.meta.url));
    const outfile = join(folder, 'shamir.mjs');
    buildSync({ entryPoints: [entry], bundle: true, format: 'esm', target: 'es2022', outfile });
    return (await import(pathToFileURL(outfile).href)) as Shamir;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
