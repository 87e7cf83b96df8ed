import type { Envelope } from '../core/envelope.ts';
import { isEmptyList } from '../http/list-keys.ts';
import type { CallOptions } from '../http/route.ts';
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
export interface OperationOptions extends CallOptions {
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
 * calls have no answer. A list of nothing is an empty list.
 */
export async function callOperation(vault: Requester, call: OperationCall): Promise<unknown> {
  const { verb, path, params, fields, options } = call;
  const place = verb === 'write' || verb === 'patch' ? 'body' : 'query';
  const route = `${methods[verb]} ${path}`;
  // Vault knows no `scan`, and reads what is there.
  const needs = verb === 'scan' ? ['data.keys'] : undefined;
  try {
    const { body, stream } = await vault.send({ ...options, route, params, [place]: fields, needs });
    return stream ?? inEnvelope(body);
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
