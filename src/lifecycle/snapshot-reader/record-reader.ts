import { VaultError } from '../../core/errors.ts';
import { abortedError } from '../../core/on-abort.ts';
import { chunksOf } from '../../raft/archive/byte-source.ts';
import type { StateBlock } from '../../raft/archive/state-blocks.ts';
import { StateCursor } from '../../raft/archive/state-cursor.ts';
import { type SnapshotEntry, stateReader } from '../../raft/archive/state-entries.ts';
import { where } from './errors.ts';
import { type SnapshotIndex, sha256Hex } from './index-snapshot.ts';

type Records = ReadonlyMap<string, Uint8Array>;

/** The most recently read blocks, still encrypted. All readers of a snapshot share this cache. */
export type BlockCache = Map<StateBlock, Records>;

const maxCachedBytes = 8 << 20;

/**
 * Reads encrypted records from the source, one call at a time. Each block is checked against its hash from
 * the first pass. Request records in the order of their names, because seeking backwards opens the source
 * again.
 */
export class RecordReader {
  readonly index: SnapshotIndex;
  readonly signal: AbortSignal;
  readonly #cache: BlockCache;
  #cursor: StateCursor | undefined;

  constructor(index: SnapshotIndex, cache: BlockCache, signal: AbortSignal) {
    this.index = index;
    this.signal = signal;
    this.#cache = cache;
  }

  async get(name: string): Promise<Uint8Array | undefined> {
    let value = this.index.prefetched.get(name);
    for (const block of this.index.blocks)
      if (block.lowest <= name && name <= block.highest) value ??= (await this.#load(block)).get(name);
    return value;
  }

  /** Yields the records whose names begin with `prefix`, in batches. */
  async *scan(prefix: string): AsyncGenerator<readonly SnapshotEntry[], void, undefined> {
    for (const block of this.index.blocks) {
      if (block.highest < prefix || block.lowest.slice(0, prefix.length) > prefix) continue;
      const found = [...(await this.#load(block))].filter(([key]) => key.startsWith(prefix));
      if (found.length > 0) yield found.map(([key, value]) => ({ key, value }));
    }
  }

  /** Returns the names that begin with `prefix`, without it. */
  async names(prefix: string): Promise<string[]> {
    const names: string[] = [];
    for await (const entries of this.scan(prefix))
      for (const { key } of entries) names.push(key.slice(prefix.length));
    return names;
  }

  async close(): Promise<void> {
    await this.#cursor?.close();
    this.#cursor = undefined;
  }

  async #load(block: StateBlock): Promise<Records> {
    if (this.signal.aborted) throw abortedError(this.signal, where);
    const cached = this.#cache.get(block);
    if (cached !== undefined) return cached;
    const records = recordsIn(await this.#read(block));
    let kept = 0;
    for (const other of [...this.#cache.keys()].reverse()) {
      kept += other.end - other.start;
      if (kept > maxCachedBytes) this.#cache.delete(other);
    }
    this.#cache.set(block, records);
    return records;
  }

  async #read({ start, end, sha256 }: StateBlock): Promise<Uint8Array> {
    if (start < (this.#cursor?.position ?? 0)) await this.close();
    this.#cursor ??= new StateCursor(chunksOf(this.index.open(), { signal: this.signal, where }));
    const bytes = await this.#cursor.read(start, end);
    if (bytes !== undefined && sha256Hex(bytes) === sha256) return bytes;
    throw new VaultError(
      'SNAPSHOT_INVALID',
      `${where}: the source has changed since it was checked; it must return the same snapshot, from its start, each time`,
    );
  }
}

function recordsIn(block: Uint8Array): Records {
  const records = new Map<string, Uint8Array>();
  stateReader({
    wanted: () => true,
    maxValueBytes: block.length,
    onRecord: ({ key, value }) => records.set(key, value as Uint8Array),
  }).push(block);
  return records;
}
