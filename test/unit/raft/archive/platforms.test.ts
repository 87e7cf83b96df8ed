import crypto from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { runInNewContext } from 'node:vm';
import zlib from 'node:zlib';
import { build } from 'esbuild';
import { expect, it, vi } from 'vitest';
import * as archive from '../../../../src/node/archive.ts';
import * as portable from '../../../../src/raft/archive/index.ts';
import { fixture, fixtures } from './archives.ts';

const { bytes } = fixture('vault-1.21');
const portableEntry = fileURLToPath(new URL('../../../../src/raft/archive/index.ts', import.meta.url));
const nodeEntry = fileURLToPath(new URL('../../../../src/node/archive.ts', import.meta.url));

it.each<[string, (bytes: Uint8Array) => unknown]>([
  ['verifySnapshot', archive.verifySnapshot],
  ['inspectSnapshot', archive.inspectSnapshot],
  ['snapshotEntries', bytes => archive.snapshotEntries(bytes, { prefix: 'none/' }).next()],
  ['snapshotVerifier', bytes => archive.snapshotVerifier({ hasher: undefined }).write(bytes)],
  [
    'verifyThrough',
    bytes =>
      new Blob([bytes.slice()]).stream().pipeThrough(archive.verifyThrough()).pipeTo(new WritableStream()),
  ],
])('on Node, %s computes checksums with node:crypto and node:zlib by default', async (_, read) => {
  const spies = [vi.spyOn(crypto, 'createHash'), vi.spyOn(zlib, 'crc32')];
  for (const spy of spies) spy.mockClear();
  await read(bytes);
  for (const spy of spies) expect(spy).toHaveBeenCalled();
});

it("writeSnapshot uses Node's SHA-256", async () => {
  const createHash = vi.spyOn(crypto, 'createHash').mockClear();
  const meta = { index: 1, term: 1, configurationIndex: 1, servers: [] };
  const unsealKey = new Uint8Array(32);
  await archive
    .writeSnapshot({ flavor: 'openbao-2.7', meta, entries: [], unsealKey, modifiedAtMs: 0 })
    .pipeTo(new WritableStream());
  expect(createHash).toHaveBeenCalled();
});

it('the Node and portable entry points have the same exports, and share SnapshotInvalidError', () => {
  expect(Object.keys(archive).sort()).toEqual(Object.keys(portable).sort());
  expect(archive.SnapshotInvalidError).toBe(portable.SnapshotInvalidError);
});

it('verifySnapshot for Node honours options that are inherited from a prototype', async () => {
  const { problems } = await archive.verifySnapshot(
    bytes,
    Object.create({ expectedSha256: '00'.repeat(32) }),
  );
  expect(problems.map(({ code }) => code)).toEqual(['archive-sum']);
});

it("the hasher and crc32 options of verifySnapshot replace Node's implementations", async () => {
  const hasher = () => ({ update() {}, digest: () => new Uint8Array(32) });
  const { problems } = await archive.verifySnapshot(bytes, { hasher, crc32: () => 0 });
  expect(new Set(problems.map(({ code }) => code))).toEqual(new Set(['gzip-crc', 'sum-mismatch']));
});

it('the browser build of ./raft/archive has only relative imports, so it loads without a bundler', async () => {
  const { metafile } = await build({
    entryPoints: [portableEntry],
    bundle: true,
    write: false,
    metafile: true,
    format: 'esm',
    external: ['#*', 'node:*'],
  });
  const imports = Object.values(metafile.inputs).flatMap(input => input.imports);
  expect(imports.filter(({ external }) => external).map(({ path }) => path)).toEqual([]);
});

it.each([
  ['a browser', 'browser', {}],
  ['a runtime that poses as Node and has no getBuiltinModule', 'node', { process: {}, Buffer }],
] as const)('bundled inspectSnapshot works with only the globals of %s', async (_, platform, more) => {
  const { outputFiles } = await build({
    entryPoints: [platform === 'node' ? nodeEntry : portableEntry],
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

it('a snapshotVerifier rejects a file name in place of bytes', () => {
  expect(() => archive.snapshotVerifier().write('raft.snap' as never)).toThrow('bytes: must be a Uint8Array');
});
