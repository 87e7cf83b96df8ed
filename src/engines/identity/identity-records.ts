import { propertiesOf } from '../../core/properties-of.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import { recordName } from '../../http/request/record-name.ts';
import type { CallOptions } from '../../routes.ts';
import type { Endpoints } from '../endpoints.ts';
import type { WithNulls } from '../write-back.ts';
import { recordBody, warnOfExternalMembers } from './identity-bodies.ts';
import type { AliasName, IdentityRef } from './identity-types.ts';

/**
 * The methods of `identity(vault).entities` and `.groups`. In the routes, `{kind}` is `entity` or `group`.
 */
export class IdentityRecords<Stored, Request> {
  readonly #endpoints: Endpoints;
  readonly #kind: string;

  constructor(endpoints: Endpoints, kind: 'entity' | 'group') {
    this.#endpoints = endpoints;
    this.#kind = kind;
  }

  /**
   * Creates the record with this name, or changes the fields that you pass. Returns the stored record. A list
   * or `metadata` replaces the old value entirely. A record that was read can be written back, or copied to
   * another name without its aliases and the groups that it belongs to.
   *
   * Request: `POST /identity/{kind}/name/{name}` or `…/id/{id}`, then `GET`. Permissions: update and read.
   * Retries: yes.
   */
  async write(
    ref: IdentityRef,
    request?:
      | Request
      | WithNulls<Request, 'metadata' | 'policies' | 'member_entity_ids' | 'member_group_ids'>,
    options?: CallOptions,
  ): Promise<Stored> {
    checkOptions(options, { rejects: ['wrapTtl'] });
    const { by, params } = this.#at(ref);
    await this.#endpoints.set(`POST /identity/${this.#kind}/${by}`, {
      ...options,
      params,
      body: recordBody(ref, request ?? {}),
    });
    const stored = await this.read(ref, options);
    warnOfExternalMembers(request ?? {}, propertiesOf(stored));
    return stored;
  }

  /**
   * Returns a record, or throws `NOT_FOUND`.
   *
   * Request: `GET /identity/{kind}/name/{name}` or `…/id/{id}`. Permissions: read. Retries: yes.
   */
  async read(ref: IdentityRef, options?: CallOptions): Promise<Stored> {
    const { by, params } = this.#at(ref);
    return await this.#endpoints.data(`GET /identity/${this.#kind}/${by}`, { ...options, params });
  }

  /**
   * Changes the name and keeps the id.
   *
   * Request: `POST /identity/{kind}/id/{id}`. Permissions: update. Retries: yes.
   */
  rename(record: { readonly id: string }, name: string, options?: CallOptions): Promise<void> {
    return this.#endpoints.set(`POST /identity/${this.#kind}/id/{id}`, {
      ...options,
      params: { id: record?.id },
      body: { name },
    });
  }

  /**
   * Returns the record that has this alias, if any.
   *
   * Request: `POST /identity/lookup/{kind}`. Permissions: update. Retries: yes.
   */
  async lookup(alias: AliasName, options?: CallOptions): Promise<Stored | undefined> {
    const body = { alias_name: alias?.name, alias_mount_accessor: alias?.mount_accessor };
    const { data } = await this.#endpoints.send<Stored>(`POST /identity/lookup/${this.#kind}`, {
      ...options,
      body,
      repeat: 'safe',
    });
    return data ?? undefined;
  }

  /** Returns all names. Request: `LIST /identity/{kind}/name`. Permissions: list. Retries: yes. */
  list(options?: CallOptions): Promise<readonly string[]> {
    return this.#endpoints.list(`LIST /identity/${this.#kind}/name`, options);
  }

  /**
   * Removes a record with its aliases. Does nothing if there is none.
   *
   * Request: `DELETE /identity/{kind}/name/{name}` or `…/id/{id}`. Permissions: delete. Retries: yes.
   */
  async delete(ref: IdentityRef, options?: CallOptions): Promise<void> {
    const { by, params } = this.#at(ref);
    await this.#endpoints.set(`DELETE /identity/${this.#kind}/${by}`, { ...options, params });
  }

  #at(ref: IdentityRef): { readonly by: string; readonly params: Readonly<Record<string, string>> } {
    return typeof ref === 'object' && ref !== null
      ? { by: 'id/{id}', params: { id: ref.id } }
      : {
          by: 'name/{+name}',
          params: { name: recordName(ref, 'name', 'pass { id } instead') },
        };
  }
}
