import type { Call } from '../endpoint/engine.ts';
import type { LogicalResponse } from '../endpoint/logical-response.ts';
import type { Json } from '../wire/json.ts';

export const pageFields = { after: 'string', limit: 'int' } as const;

/** A list, or on OpenBao the page of `after` and `limit`. Vault has no pages, and warns about the parameters. */
export function listPage(
  call: Call<{ readonly after?: string; readonly limit?: number }>,
  keys: readonly string[],
): LogicalResponse {
  const { after = '', limit = 0 } = call.input;
  // An empty list has no `keys`. That is only visible when a warning prevents the 404.
  if (!call.core.facts.openbao) return { data: keys.length > 0 ? { keys } : {}, ...ignored(call.input) };
  return { data: { keys: pageOf(keys, after, limit) } };
}

/** The same with `key_info`. */
export function listPageWithInfo(
  call: Call<{ readonly after?: string; readonly limit?: number }>,
  keys: readonly string[],
  infoOf: (key: string) => Json,
): LogicalResponse {
  const { after = '', limit = 0 } = call.input;
  const shown = call.core.facts.openbao ? pageOf(keys, after, limit) : keys;
  const key_info = Object.fromEntries(shown.map(key => [key, infoOf(key)]));
  return { ...listPage(call, keys), ...(shown.length > 0 && { data: { keys: shown, key_info } }) };
}

/** The keys after `after`, at most `limit`. 0 or less: no limit. */
export function pageOf(keys: readonly string[], after: string, limit: number): readonly string[] {
  const rest = after === '' ? keys : keys.filter(key => key > after);
  return limit > 0 ? rest.slice(0, limit) : rest;
}

function ignored(input: {
  readonly after?: string;
  readonly limit?: number;
}): Pick<LogicalResponse, 'warnings'> {
  const names = Object.keys(input).sort();
  if (names.length === 0) return {};
  return { warnings: [`Endpoint ignored these unrecognized parameters: [${names.join(' ')}]`] };
}

/** The prefix of a folder: empty, or ending with `/`. */
export function folderOf(path: string): string {
  return path === '' || path.endsWith('/') ? path : `${path}/`;
}
