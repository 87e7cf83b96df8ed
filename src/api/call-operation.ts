import type { Envelope } from '../core/envelope.ts';
import { type ListAnswer, listAll } from '../http/list-all.ts';
import { isEmptyList } from '../http/list-keys.ts';
import type { CallOptions, RequestOptions } from '../http/route.ts';
import type { Requester } from '../routes.ts';

/** The words of the servers' command line, and the method behind each. */
export const methods = {
  read: 'GET',
  list: 'LIST',
  scan: 'SCAN',
  write: 'POST',
  patch: 'PATCH',
  delete: 'DELETE',
} as const;

export type Verb = keyof typeof methods;

/** Options of every call; `expect: 'stream'` is for answers that are not JSON. */
export interface OperationOptions extends CallOptions, Pick<RequestOptions, 'wrapTtl'> {
  readonly expect?: 'stream' | undefined;
}

/** One call, its path in two parts: what is fixed, and the values of its parameters. */
export interface OperationCall {
  readonly verb: Verb;
  readonly path: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly fields?: object | undefined;
  readonly options?: OperationOptions | undefined;
}

/**
 * Calls any operation and returns its answer in an envelope, whatever the server sent: some answers have none, and some
 * calls have no answer. A list is whole unless the caller passes a `limit`, and a list of nothing is empty.
 */
export async function callOperation(vault: Requester, call: OperationCall): Promise<unknown> {
  const { verb, path, params, fields, options } = call;
  const place = verb === 'write' || verb === 'patch' ? 'body' : 'query';
  const route = `${methods[verb]} ${path}`;
  // Vault knows no `scan`, and reads what is there.
  const needs = verb === 'scan' ? ['data.keys'] : undefined;
  const send = async (sent: object | undefined): Promise<unknown> => {
    const { body, stream } = await vault.send({ ...options, route, params, [place]: sent, needs });
    return stream ?? inEnvelope(body);
  };
  const { limit } = Object(fields) as { readonly limit?: unknown };
  try {
    if ((verb !== 'list' && verb !== 'scan') || limit !== undefined) return await send(fields);
    return await listAll(page => send({ ...fields, ...page }) as Promise<ListAnswer>);
  } catch (error) {
    if (verb === 'list' && isEmptyList(error)) return inEnvelope({ keys: [] });
    throw error;
  }
}

function inEnvelope(body: unknown): Envelope {
  if (typeof body === 'object' && body !== null && 'request_id' in body) return body as Envelope;
  return {
    request_id: '',
    lease_id: '',
    renewable: false,
    lease_duration: 0,
    data: body ?? null,
    wrap_info: null,
    warnings: null,
    auth: null,
  };
}
