import crypto from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';
import zlib from 'node:zlib';
import { build } from 'esbuild';
import { expect, it, vi } from 'vitest';
import * as archive from '../../../src/raft/archive/index.ts';
import { fixture, fixtures } from './archives.ts';

const { bytes } = fixture('vault-1.21');

it.each([
  ['verifySnapshot', archive.verifySnapshot],
  ['inspectSnapshot', archive.inspectSnapshot],
])("%s uses Node's checksums by default", async (_, read) => {
  const spies = [vi.spyOn(crypto, 'createHash'), vi.spyOn(zlib, 'crc32')];
  await read(bytes);
  for (const spy of spies) expect(spy).toHaveBeenCalled();
});

it("the caller's checksums replace those of Node", async () => {
  const hasher = () => ({ update() {}, digest: () => new Uint8Array(32) });
  const { problems } = await archive.verifySnapshot(bytes, { hasher, crc32: () => 0 });
  expect(new Set(problems.map(({ code }) => code))).toEqual(new Set(['gzip-crc', 'sum-mismatch']));
});

it.each([
  ['a browser', 'browser', {}],
  ['a runtime that poses as Node and has no getBuiltinModule', 'node', { process: {}, Buffer }],
] as const)('a bundle gives the same results with only the globals of %s', async (_, platform, more) => {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('../../../src/raft/archive/index.ts', import.meta.url))],
    bundle: true,
    write: false,
    platform,
    format: 'iife',
    globalName: 'archive',
  });
  const globals = { TextDecoder, TextEncoder, Uint8Array, setTimeout, ...more };
  const bundled: typeof archive = runInNewContext(`${outputFiles[0]?.text}; archive`, globals);
  for (const { bytes } of fixtures) {
    const inspection = await bundled.inspectSnapshot(bytes);
    expect(inspection.verdict.ok).toBe(true);
    expect(inspection).toEqual(await archive.inspectSnapshot(bytes));
  }
});
