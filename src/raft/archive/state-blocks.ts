import type { Sha256 } from './sha256.ts';
import { type StateReader, type StateRecord, stateReader } from './state-entries.ts';

/**
 * A range of complete records in state.bin. With its checksum, it can be read and verified again without the
 * rest of the file.
 */
export interface StateBlock {
  readonly start: number;
  readonly end: number;
  /** The range of its keys, as JavaScript compares strings. Servers sort by bytes, so ranges may overlap. */
  readonly lowest: string;
  readonly highest: string;
  readonly sha256: string;
}

const blockBytes = 256 << 10;

/** Reads state.bin like {@link stateReader}, and divides it into `blocks`. */
export function blockIndexer(
  options: Parameters<typeof stateReader>[0] & { readonly hasher: () => Sha256 },
): StateReader & { readonly blocks: readonly StateBlock[] } {
  const blocks: StateBlock[] = [];
  let open: { start: number; lowest: string; highest: string } | undefined;
  let hash = options.hasher();
  let hashed = 0;
  let unhashed: Uint8Array = new Uint8Array();

  function hashNext(length: number): void {
    hash.update(unhashed.subarray(0, length));
    unhashed = unhashed.subarray(length);
    hashed += length;
  }

  function closeBlock(end: number): void {
    if (open === undefined) return;
    hashNext(end - hashed);
    blocks.push({ ...open, end, sha256: hash.digest().toHex() });
    hash = options.hasher();
    open = undefined;
  }

  function onRecord(record: StateRecord): void {
    const { key, end } = record;
    open ??= { start: blocks.at(-1)?.end ?? 0, lowest: key, highest: key };
    if (key > open.highest) open.highest = key;
    else if (key < open.lowest) open.lowest = key;
    if (end - open.start >= blockBytes) closeBlock(end);
    options.onRecord(record);
  }

  const reader = stateReader({ ...options, onRecord });
  return {
    blocks,
    push(bytes) {
      unhashed = bytes;
      const found = reader.push(bytes);
      hashNext(unhashed.length);
      return found;
    },
    end() {
      closeBlock(hashed);
      return reader.end();
    },
  };
}
