import { warnOnce } from '../../core/warn-once.ts';
import type { LogicalResponse } from '../endpoint/logical-response.ts';
import type { ListLimits } from '../policy/acl-rule.ts';
import { pageSize } from '../policy/index.ts';
import { executeTemplate } from '../wire/execute-template.ts';
import { errorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import type { LogicalExchange } from './logical-exchange.ts';

/** Applies the limits of the OpenBao policy that has allowed a list. The server rewrites the request's `limit` for that. */
export function limitList(exchange: LogicalExchange, limits: ListLimits | undefined): void {
  if (limits === undefined) return;
  const { input } = exchange;
  exchange.keysFilter = limits.keysFilter;
  if (limits.paginationLimit <= 0 && input.data['limit'] !== 'max') return;
  const limit = String(pageSize(input.data['limit'], limits.paginationLimit));
  exchange.input = { ...input, data: { ...input.data, limit } };
}

/** Removes the keys that `list_scan_response_keys_filter_path` hides from the caller. */
export function filterKeys(exchange: LogicalExchange, response: LogicalResponse): LogicalResponse {
  const { keysFilter, operation } = exchange;
  if (keysFilter === undefined) return response;
  const { keys: listed, key_info: details, ...others } = response.data ?? {};
  if (!Array.isArray(listed)) return response;
  // The server cannot know whether another field would reveal a hidden key.
  if (Object.keys(others).length > 0) throw errorResponse('internal error', 500);
  const visible = new Set<string>(listed.filter(key => isVisible(exchange, keysFilter, key)));
  if (visible.size === 0 && operation === 'list') return { data: {} };
  const key_info = details && Object.fromEntries(Object.entries(details).filter(([key]) => visible.has(key)));
  // With `listsOther`, a scan keeps its `keys` even if none is left.
  return { ...response, data: { keys: [...visible], ...(key_info && { key_info }) }, listsOther: true };
}

function isVisible({ caller, core, input }: LogicalExchange, template: string, key: string): boolean {
  const target = targetOf(template, input.path, key);
  if (target === undefined) return true;
  const path = caller && core.pathFor(caller, target);
  if (caller === undefined || path === undefined) return false;
  const operation = key.endsWith('/') ? 'list' : 'read';
  const { allowed, sudo } = core.acl(caller).explain({ operation, path, data: {}, wrapTtl: 0 });
  return allowed && (sudo || core.endpointAt(target, operation)?.sudo !== true);
}

/** Only warns of a template that the fake cannot execute, because a test may not depend on hidden keys. */
function targetOf(template: string, path: string, key: string): string | undefined {
  const fields = { '.path': () => path, '.key': () => key };
  try {
    return executeTemplate(template, fields, 'list_scan_response_keys_filter_path').replace(/^\/+/, '');
  } catch (error) {
    if (!(error instanceof UnsupportedByFake)) throw error;
    warnOnce(
      error.what,
      `the fake hides no keys, because it does not support ${error.what}; test that filter on a real server`,
    );
    return undefined;
  }
}
