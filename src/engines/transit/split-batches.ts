import { isVaultError, type VaultError } from '../../core/errors.ts';
import type { Fields } from './encode-fields.ts';
import type { TransitItems } from './transit-types.ts';

/** An item with its encoded fields, or with the reason why it cannot be sent. */
export interface Entry<Item> {
  readonly item: Item;
  readonly index: number;
  readonly fields?: Fields;
  readonly error?: VaultError;
}

/**
 * OpenBao rejects JSON with more than 1,000 strings, field names included. The other 20 are for the shared
 * options.
 */
const maxStrings = 980;
/** Far below the servers' 32 MiB, so that a few batches in memory stay small. */
const maxBytes = 1_000_000;

/** Groups items into batches that a server with default limits accepts. */
export async function* splitBatches<Item>(
  items: TransitItems<Item>,
  batchSize: number,
  encode: (item: Item, index: number) => Fields,
): AsyncGenerator<readonly Entry<Item>[]> {
  let batch: Entry<Item>[] = [];
  let [index, strings, bytes, hadContext] = [0, 0, 0, false];
  for await (const item of items) {
    const entry = entryOf(item, index++, encode);
    const values = Object.values(entry.fields ?? {});
    const size = values.reduce<number>((sum, value) => sum + String(value).length, 0);
    // Servers reject an entire batch if only some of its items have a context.
    const hasContext: boolean = entry.fields ? Boolean(entry.fields['context']) : hadContext;
    const fits =
      batch.length < batchSize && strings + 2 * values.length <= maxStrings && bytes + size <= maxBytes;
    if (batch.length > 0 && (!fits || hasContext !== hadContext)) {
      yield batch;
      [batch, strings, bytes] = [[], 0, 0];
    }
    batch.push(entry);
    strings += 2 * values.length;
    bytes += size;
    hadContext = hasContext;
  }
  if (batch.length > 0) yield batch;
}

function entryOf<Item>(
  item: Item,
  index: number,
  encode: (item: Item, index: number) => Fields,
): Entry<Item> {
  try {
    return { item, index, fields: encode(item, index) };
  } catch (error) {
    if (isVaultError(error, 'INVALID_INPUT')) return { item, index, error };
    throw error;
  }
}
