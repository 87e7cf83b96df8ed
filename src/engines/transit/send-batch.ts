import { isVaultError, VaultError } from '../../core/errors.ts';
import type { Call } from '../../http/request/call.ts';
import type { Endpoints } from '../endpoints.ts';
import type { Fields } from './encode-fields.ts';

type BatchCall = Call & { readonly body: Fields };

/** The errors with which servers fail an entire batch, although only some of its items are the cause. */
const causedByItems = /failed to RSA (?:de|en)crypt[^\n]*|context should be set either in all[^\n]*/;

/**
 * Returns one result for each item. Halves a batch that is too large for a server or proxy, or that fails as
 * a whole because of an item, until that item is alone.
 */
export async function sendBatch(
  endpoints: Endpoints,
  call: BatchCall,
  items: readonly Fields[],
): Promise<readonly Fields[]> {
  if (items.length === 0) return [];
  const response = await sendUnsplit(endpoints, call, items, [400, 500]).catch((error: unknown) => {
    if (isVaultError(error, 'PAYLOAD_TOO_LARGE')) return { error };
    throw error;
  });
  if (!('error' in response)) return response;
  if (items.length === 1) return [response];
  const half = items.length >> 1;
  const first = await sendBatch(endpoints, call, items.slice(0, half));
  return [...first, ...(await sendBatch(endpoints, call, items.slice(half)))];
}

/**
 * One bad item turns the status into 400 or 500, mostly with all results in the body. If the request itself
 * failed, it is sent again without accepting that status, so that the client retries and reports it like any
 * other.
 */
async function sendUnsplit(
  endpoints: Endpoints,
  call: BatchCall,
  items: readonly Fields[],
  accepted: readonly number[],
): Promise<readonly Fields[] | { readonly error: string }> {
  const { status, data, errors } = await endpoints.send<{ batch_results?: readonly Fields[] }>(call.route, {
    ...call,
    body: { ...call.body, batch_input: items },
    repeat: 'safe',
    accept: status => accepted.includes(status),
  });
  if (data?.batch_results?.length === items.length) return data.batch_results;
  const [error] = causedByItems.exec(String(errors)) ?? [];
  if (error !== undefined) return { error };
  const others = accepted.filter(other => other !== status);
  if (others.length < accepted.length) return await sendUnsplit(endpoints, call, items, others);
  throw new VaultError(
    'PROTOCOL',
    `${endpoints.describe(call.route, call.params)}: the response does not have one result for each of ${items.length} items`,
  );
}
