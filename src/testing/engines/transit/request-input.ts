import type { Call } from '../../endpoint/engine.ts';
import type { Json } from '../../wire/json.ts';
import { base64OrFail, orErrorResponse } from './key-failure.ts';

/** What precedes Go's message for invalid base64. */
export const inputFailure = 'unable to decode input as base64: ';

export function decodeInput(text: string): Uint8Array {
  return orErrorResponse(() => base64OrFail(text, inputFailure));
}

/**
 * The warning about members that optional path segments replace, even if the path does not have them. The server
 * itself warns about those in the path.
 */
export function replacedByPath({ request, params }: Call<unknown, unknown>, ...names: string[]): string[] {
  const captured = params as Readonly<Record<string, string>>;
  const replaced = names.filter(name => Object.hasOwn(request.data, name) && !Object.hasOwn(captured, name));
  if (replaced.length === 0) return [];
  return [
    `Endpoint replaced the value of these parameters with the values captured from the endpoint's path: [${replaced.sort().join(' ')}]`,
  ];
}

/** Whether a batch was sent. `null` counts as none. */
export function isSent(batch: Json | undefined): batch is NonNullable<Json> {
  return batch !== undefined && batch !== null;
}
