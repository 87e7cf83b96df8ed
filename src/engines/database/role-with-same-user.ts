import type { KeyList } from '../../core/envelope.ts';
import type { CallOptions } from '../../routes.ts';
import type { Endpoints } from '../endpoints.ts';
import type { DatabaseStaticRole, DatabaseStaticRoleInput } from './database-types.ts';

/**
 * Returns the static role whose user a new one would take over. Servers allow that, and the first role then
 * returns a password that no longer works.
 */
export async function roleWithSameUser(
  endpoints: Endpoints,
  name: string,
  role: DatabaseStaticRoleInput,
  options: CallOptions | undefined,
): Promise<string | undefined> {
  const route = 'GET /{+database}/static-roles/{name}';
  if ((await endpoints.check(route, { name }, options)) !== 'missing') return undefined;
  const list = await endpoints.check<Partial<KeyList>>('LIST /{+database}/static-roles', {}, options);
  for (const other of typeof list === 'string' ? [] : (list.keys ?? [])) {
    const found = await endpoints.check<DatabaseStaticRole>(route, { name: other }, options);
    if (found === 'unknown') break;
    if (found !== 'missing' && found.db_name === role.db_name && found.username === role.username)
      return other;
  }
  return undefined;
}
