import { propertiesOf } from '../../core/properties-of.ts';
import type { CallOptions } from '../../routes.ts';
import type { Endpoints } from '../endpoints.ts';
import type { DatabaseStaticRole, DatabaseStaticRoleInput } from './database-types.ts';

/**
 * The database users of the static roles that a program has read or written in one mount. Servers let a copy of a role take
 * over its user, and the original then returns a password that no longer works.
 */
export class StaticRoleUsers {
  readonly #endpoints: Endpoints;
  readonly #roleNames = new Map<string, string>();

  constructor(endpoints: Endpoints) {
    this.#endpoints = endpoints;
  }

  remember(name: string, role: DatabaseStaticRoleInput): void {
    this.#roleNames.set(userOf(role), name);
  }

  /** Returns another known role that still has the same user. */
  async originalOf(
    name: string,
    role: DatabaseStaticRoleInput,
    options: CallOptions,
  ): Promise<string | undefined> {
    const original = this.#roleNames.get(userOf(role));
    if (original === undefined || original.toLowerCase() === String(name).toLowerCase()) return undefined;
    const route = 'GET /{+database}/static-roles/{name}';
    const found = await this.#endpoints.check<DatabaseStaticRole>(route, { name: original }, options);
    return typeof found === 'object' && userOf(found) === userOf(role) ? original : undefined;
  }

  /** Returns whether a new role would change the password that the server itself connects with. */
  async takesOverConnection(
    name: string,
    { db_name, username }: DatabaseStaticRoleInput,
    options: CallOptions,
  ): Promise<boolean> {
    if (!db_name || !username) return false;
    const connection = await this.#endpoints.readIfAllowed(
      'GET /{+database}/config/{name}',
      { name: db_name },
      options,
    );
    const details = propertiesOf(connection?.['connection_details']);
    const inUrl = /^(?:[\w+.-]+:\/\/)?([^\s:/@{]+):[^/]*@/.exec(String(details.connection_url))?.[1];
    if ((inUrl ?? details.username) !== username) return false;
    return (
      (await this.#endpoints.readIfAllowed('GET /{+database}/static-roles/{name}', { name }, options)) ===
      undefined
    );
  }
}

function userOf({ db_name, username }: Pick<DatabaseStaticRoleInput, 'db_name' | 'username'>): string {
  return `${db_name}/${username}`;
}
