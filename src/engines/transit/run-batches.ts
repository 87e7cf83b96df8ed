import { checkInteger } from '../../core/check-number.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { abortedError } from '../../core/on-abort.ts';
import type { Call } from '../../http/call.ts';
import type { CallOptions } from '../../routes.ts';
import { mapInOrder } from '../../secrets/map-in-order.ts';
import type { Endpoints } from '../endpoints.ts';
import { cutBatches } from './cut-batches.ts';
import { encodeItem, encodeOptions, type Fields } from './encode-fields.ts';
import type { Operation } from './operations.ts';
import type { TransitBatchOptions, TransitItems, TransitResults } from './transit-types.ts';

/** Sends any number of items in batches, and yields their results in order. */
export async function* runBatches<Item, Value>(
  endpoints: Endpoints,
  operation: Operation<Value>,
  name: string,
  items: TransitItems<Item>,
  options: TransitBatchOptions<Item> & CallOptions = {},
): TransitResults<Item, Value> {
  const { batchSize = 250, concurrency = 4, onError, onProgress, signal, timeoutMs, ...rest } = options;
  const { route, perItem, shared } = operation;
  checkItems(items);
  checkInteger('batchSize', batchSize, { min: 1 });
  checkInteger('concurrency', concurrency, { min: 1 });
  const given = Object.entries(encodeOptions(rest, [...perItem, ...shared]));
  const defaults = Object.fromEntries(given.filter(([field]) => perItem.includes(field)));
  const body = {
    ...Object.fromEntries(given.filter(([field]) => shared.includes(field))),
    ...operation.also?.(rest),
  };

  const batches = cutBatches(items, batchSize, (item, index) => ({
    ...defaults,
    ...encodeItem(operation, item, `items[${index}].`),
  }));
  const answers = mapInOrder(batches, { concurrency, signal }, async (batch, signal) => {
    const sendable = batch.flatMap(({ fields }) => (fields ? [fields] : []));
    return {
      batch,
      results: await sendInParts(endpoints, { route, params: { name }, body, signal, timeoutMs }, sendable),
    };
  });
  let [done, failed] = [0, 0];
  for await (const { batch, results } of answers) {
    let next = 0;
    for (const { item, index, error: invalid } of batch) {
      if (signal?.aborted) throw abortedError(signal, route);
      const result = invalid ? undefined : results[next++];
      const error = invalid ?? refusalOf(result, `${route}: items[${index}]`);
      if (error === undefined) {
        done++;
        yield { item, value: operation.decode(result?.[operation.result]) };
      } else {
        if (onError === undefined) throw error;
        failed++;
        await onError(error, item);
      }
    }
    notify(onProgress, { done, failed });
  }
}

/** A string and bytes are iterable too, and would be encrypted piece by piece. */
function checkItems(items: unknown): void {
  const isObject = typeof items === 'object' && items !== null && !ArrayBuffer.isView(items);
  if (isObject && (Symbol.iterator in items || Symbol.asyncIterator in items)) return;
  throw new InvalidInputError('items', 'must be an array or another iterable of values');
}

function refusalOf(result: Fields | undefined, where: string): VaultError | undefined {
  const reason = result?.['error'];
  if (isVaultError(reason))
    return new VaultError(
      reason.code,
      `${where}: is too large for the server; use a data key, or sign a digest`,
      { cause: reason },
    );
  return reason ? new VaultError('INVALID_REQUEST', `${where}: ${reason}`) : undefined;
}

type BatchCall = Call & { readonly body: Fields };

/** Halves a batch until it fits through a server or proxy with lower limits. */
async function sendInParts(
  endpoints: Endpoints,
  call: BatchCall,
  items: readonly Fields[],
): Promise<readonly Fields[]> {
  if (items.length === 0) return [];
  try {
    return await sendBatch(endpoints, call, items, [400, 500]);
  } catch (error) {
    if (!isVaultError(error, 'PAYLOAD_TOO_LARGE')) throw error;
    if (items.length === 1) return [{ error }];
    const half = items.length >> 1;
    const first = await sendInParts(endpoints, call, items.slice(0, half));
    return [...first, ...(await sendInParts(endpoints, call, items.slice(half)))];
  }
}

/**
 * One bad item turns the status into 400 or 500, with all results in the body. Without results the request itself failed:
 * it is sent again without accepting that status, so that the client retries and reports it like any other.
 */
async function sendBatch(
  endpoints: Endpoints,
  call: BatchCall,
  items: readonly Fields[],
  accepted: readonly number[],
): Promise<readonly Fields[]> {
  const { status, data } = await endpoints.send<{ batch_results?: readonly Fields[] }>(call.route, {
    ...call,
    body: { ...call.body, batch_input: items },
    repeat: 'safe',
    accept: status => accepted.includes(status),
  });
  if (data?.batch_results?.length === items.length) return data.batch_results;
  if (accepted.includes(status))
    return await sendBatch(
      endpoints,
      call,
      items,
      accepted.filter(other => other !== status),
    );
  throw new VaultError(
    'PROTOCOL',
    `${call.route}: the answer does not have one result for each of ${items.length} items`,
  );
}
