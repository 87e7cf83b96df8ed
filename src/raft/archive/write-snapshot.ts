import { checkNumber } from '../../core/check-number.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { readOptions, rejectExtra } from '../../core/options/read-options.ts';
import type { OptionTable } from '../../core/options/table.ts';
import { type GzipCompression, gzipChunks } from './gzip-writer.ts';
import { checkSeal, encryptChecksums } from './sealed-checksums.ts';
import { type Sha256, sha256 } from './sha256.ts';
import { type ChecksummedMember, formatSha256Sums } from './sha256sums.ts';
import { formatSnapshotMeta, type SnapshotMeta } from './snapshot-meta.ts';
import { formatStateEntry, type SnapshotEntry } from './state-entries.ts';
import { tarEnd, tarHeader, tarPadding } from './tar-writer.ts';

/**
 * The server whose archive format is written. The formats differ in the gzip layer and in one field of
 * SHA256SUMS.sealed.
 */
export type SnapshotFlavor = 'openbao-2.7' | 'openbao-2.6' | 'vault-1.21';

export interface WriteSnapshotOptions {
  readonly flavor: SnapshotFlavor;
  readonly meta: Omit<SnapshotMeta, 'version' | 'id' | 'size'>;
  /**
   * The storage entries. They are iterated twice, because their total size is written first, so pass an array
   * and not a generator.
   */
  readonly entries: Iterable<SnapshotEntry>;
  /** The key that encrypts SHA256SUMS.sealed, as in a cluster with a Shamir seal. */
  readonly unsealKey: Uint8Array;
  /** The modification time of the files in the tar. It is rounded down to seconds. */
  readonly modifiedAtMs: number;
  /** The 12-byte nonce for SHA256SUMS.sealed. Default: random. Never reuse a nonce with the same key. */
  readonly nonce?: Uint8Array | undefined;
}

const writeOptions: OptionTable<WriteSnapshotOptions> = {
  flavor: 'value',
  meta: 'value',
  entries: 'value',
  unsealKey: 'value',
  modifiedAtMs: 'value',
  nonce: 'value',
};

const compressionOf: Readonly<Record<SnapshotFlavor, GzipCompression>> = {
  'openbao-2.7': { stored: true, end: 'fixed' },
  'openbao-2.6': { stored: true, end: 'stored' },
  'vault-1.21': { stored: false },
};

/**
 * Writes a snapshot in the exact format of a real server. That server can inspect and restore it, provided
 * that the entries are ones that it wrote itself. Use it for fakes and tests, or to reassemble a snapshot
 * that you have read.
 *
 * @throws {@link InvalidInputError} if `entries` can be iterated only once, or the key or the nonce is
 *   malformed.
 *
 * @example
 * ```ts
 * const archive = writeSnapshot({
 *   flavor: 'openbao-2.7',
 *   meta: { index: 10, term: 1, servers: [], configurationIndex: 1 },
 *   entries: [{ key: 'core/example', value: new Uint8Array([1]) }],
 *   unsealKey: new Uint8Array(32),
 *   modifiedAtMs: 0,
 * });
 * console.log((await verifySnapshot(archive)).ok);
 * ```
 */
export function writeSnapshot(options: WriteSnapshotOptions): ReadableStream<Uint8Array> {
  rejectExtra('writeSnapshot', arguments[1]);
  return writeArchive(options);
}

/** Like {@link writeSnapshot}, with a custom SHA-256 implementation. */
export function writeArchive(
  given: WriteSnapshotOptions,
  hasher: () => Sha256 = sha256,
): ReadableStream<Uint8Array> {
  const options = readOptions('writeSnapshot', given, writeOptions);
  const { entries, unsealKey, nonce } = options;
  checkSeal(unsealKey, nonce);
  checkNumber('modifiedAtMs', options.modifiedAtMs ?? 0, { min: 0, unit: 'milliseconds' });
  if (typeof entries?.[Symbol.iterator] !== 'function')
    throw new InvalidInputError('entries', 'must be an array of { key, value }');
  if ((entries[Symbol.iterator]() as unknown) === entries) {
    throw new InvalidInputError('entries', 'can be iterated only once; pass an array');
  }
  const chunks = gzipChunks(tarChunks(options, hasher), compressionOf[options.flavor]);
  return new ReadableStream<Uint8Array>({
    async pull(controller) {
      const { done, value } = await chunks.next();
      if (done) controller.close();
      else controller.enqueue(value);
    },
    async cancel() {
      await chunks.return(undefined);
    },
  });
}

async function* tarChunks(
  options: WriteSnapshotOptions,
  hasher: () => Sha256,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { flavor, entries, unsealKey, nonce } = options;
  const modifiedAt = Math.floor(options.modifiedAtMs / 1000);
  const encoder = new TextEncoder();
  let size = 0;
  for (const entry of entries) size += formatStateEntry(entry).length;

  const meta = encoder.encode(formatSnapshotMeta({ version: 1, id: 'bolt-snapshot', size, ...options.meta }));
  yield tarHeader({ name: 'meta.json', bytes: meta.length, modifiedAt });
  yield meta;
  yield tarPadding(meta.length);
  const metaSum = hasher();
  metaSum.update(meta);

  yield tarHeader({ name: 'state.bin', bytes: size, modifiedAt });
  const stateSum = hasher();
  let written = 0;
  for (const entry of entries) {
    const record = formatStateEntry(entry);
    written += record.length;
    stateSum.update(record);
    yield record;
  }
  if (written !== size)
    throw new InvalidInputError('entries', 'changed between the two iterations; pass an array');
  yield tarPadding(size);

  const lines: [ChecksummedMember, string][] = [
    ['meta.json', metaSum.digest().toHex()],
    ['state.bin', stateSum.digest().toHex()],
  ];
  const checksums = encoder.encode(formatSha256Sums(lines));
  const sealFlavor = flavor === 'vault-1.21' ? 'vault' : 'openbao';
  const sealed = await encryptChecksums(checksums, { unsealKey, nonce, flavor: sealFlavor });
  for (const [name, bytes] of [
    ['SHA256SUMS', checksums],
    ['SHA256SUMS.sealed', sealed],
  ] as const) {
    yield tarHeader({ name, bytes: bytes.length, modifiedAt });
    yield bytes;
    yield tarPadding(bytes.length);
  }
  yield tarEnd();
}
