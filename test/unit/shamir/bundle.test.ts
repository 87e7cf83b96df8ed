import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { describe, expect, it } from 'vitest';

const entry = fileURLToPath(new URL('../../../src/shamir/index.ts', import.meta.url));

describe('the ./shamir bundle', () => {
  const build = (minify: boolean) =>
    buildSync({
      entryPoints: [entry],
      bundle: true,
      format: 'esm',
      target: 'es2022',
      write: false,
      minify,
      metafile: true,
    });

  it('contains only src/shamir and what it needs from core to check its input', () => {
    const inputs = Object.keys(build(false).metafile!.inputs);
    expect(inputs.filter(path => !/src\/(?:shamir|core\/options)\//.test(path)).sort()).toEqual([
      'src/core/brand.ts',
      'src/core/check-number.ts',
      'src/core/errors.ts',
      'src/core/properties-of.ts',
    ]);
  });

  it('uses no Node or network APIs', () => {
    const code = build(true).outputFiles[0]!.text;
    for (const word of [
      'node:',
      'require',
      'process',
      'Buffer',
      'fetch',
      'http',
      'WebAssembly',
      'Math.random',
    ]) {
      expect(code).not.toContain(word);
    }
  });
});
