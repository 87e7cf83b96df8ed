import type { NeededAccess } from '../controls/request-log.ts';
import { endpointOf } from '../endpoint/route-index.ts';
import type { TokenEntry } from '../records/token.ts';
import type { LogicalExchange } from './logical-exchange.ts';

/** What a policy must grant for a request that was allowed. `undefined` if policies do not apply to it. */
export function neededAccess(
  exchange: LogicalExchange,
  caller: TokenEntry,
  path: string,
): NeededAccess | undefined {
  const { operation, hit } = exchange;
  if (operation === 'help' || operation === 'header' || caller.policies.includes('response-wrapping'))
    return undefined;
  const sudo = endpointOf(hit)?.sudo === true || usesSudo(exchange, caller);
  return { path, capabilities: sudo ? [operation, 'sudo'] : [operation] };
}

/** Some endpoints check for `sudo` themselves, depending on the request's parameters. */
function usesSudo({ input: { path, data }, decision }: LogicalExchange, caller: TokenEntry): boolean {
  if (!decision?.root && !decision?.sudo) return false;
  if (path === 'auth/token/revoke-orphan') return true;
  if (path.startsWith('sys/namespaces/api-lock/unlock')) return !data['unlock_key'];
  if (!path.startsWith('auth/token/create')) return false;
  if (data['id'] || /[1-9]/.test(String(data['period']))) return true;
  // With a role, the role controls the parent and the policies, so neither needs `sudo`.
  if (path.startsWith('auth/token/create/')) return false;
  if (data['no_parent'] === true && path === 'auth/token/create') return true;
  return [data['policies'] ?? []]
    .flat()
    .some(name => name !== 'default' && !caller.policies.includes(String(name)));
}
