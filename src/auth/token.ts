import type { Duration } from '../core/duration.ts';
import type { AuthEnvelope, AuthInfo, Envelope, WrapInfo } from '../core/envelope.ts';
import { InvalidInputError } from '../core/errors.ts';
import { methodGroup } from '../core/method-group.ts';
import { propertiesOf } from '../core/properties-of.ts';
import { reveal, type Secret, type WithSecrets } from '../core/secret.ts';
import { withoutFields } from '../core/without-fields.ts';
import { checkLimits, rejectBoundCidrs, tokenLimits, withRoleLimits } from '../http/request/check-limits.ts';
import { checkOptions } from '../http/request/check-options.ts';
import type { RequestOptions } from '../http/request/route.ts';
import { uncached } from '../http/request/uncached.ts';
import { wrapping } from '../http/request/wrapping-options.ts';
import { listKeys } from '../http/response/list-keys.ts';
import { warnOfNoEffect } from '../http/response/unsupported-fields.ts';
import { wrapInfo } from '../http/response/wrap-info.ts';
import type { CallOptions, Requester } from '../routes.ts';
import type { TokenCreateRequest, TokenInfo, TokenRole, TokenRoleRequest } from './routes.ts';

type CreateRequest = WithSecrets<TokenCreateRequest, 'id'>;

/** A role that was read has `null` in place of one empty list. */
type RoleRequest = Omit<TokenRoleRequest, 'allowed_entity_aliases'> & {
  readonly allowed_entity_aliases?: readonly string[] | null | undefined;
};

type CreateOptions = CallOptions & {
  readonly role?: string | undefined;
  readonly orphan?: boolean | undefined;
};

/**
 * The token store, which creates, renews and revokes tokens: `vault.auth.token`.
 *
 * @example
 * ```ts
 * const { client_token } = await vault.auth.token.create({ policies: ['shop'], ttl: '1h' });
 * ```
 */
export class TokenApi {
  readonly #requester: Requester;

  constructor(requester: Requester) {
    this.#requester = requester;
  }

  /** The token roles, which constrain the tokens that are created with them. */
  get roles(): TokenRolesApi {
    return methodGroup(TokenRolesApi, this.#requester);
  }

  /**
   * Creates a token and returns it. It is a child of this client's own token and is revoked with it, unless
   * `orphan` is true. With `role`, the rules of that token role apply.
   *
   * Request: `POST /auth/token/create`, `create-orphan` or `create/{role}`. Permissions: update. Retries: only when
   * nothing was sent. If the response is lost, the token stays valid until it expires.
   *
   * @throws {@link InvalidInputError} for a limit under a name that the server ignores, such as `token_ttl`.
   */
  async create(request: CreateRequest = {}, options?: CreateOptions): Promise<AuthInfo> {
    const { auth } = await this.#create(request, { ...options, needs: ['auth.client_token'] });
    if (options?.role !== undefined && (options.orphan || request?.no_parent) && auth.orphan === false) {
      const field = options.orphan ? 'orphan' : 'no_parent';
      warnOfNoEffect('token.create', field, 'set "orphan" in the token role', 'with a role');
    }
    return auth;
  }

  /**
   * Creates a token and returns it in a wrapping token, so that only the first party to unwrap it sees it.
   *
   * Request: `POST /auth/token/create`. Permissions: update. Retries: only when nothing was sent.
   */
  async createWrapped(
    request: CreateRequest,
    options: CreateOptions & { readonly ttl: Duration },
  ): Promise<WrapInfo> {
    return wrapInfo(await this.#create(request, wrapping(options)));
  }

  /**
   * Returns the policies, times and metadata of this client's own token. Consumes one use of a limited-use
   * token.
   *
   * Request: `GET /auth/token/lookup-self`. Permissions: any. Retries: yes.
   */
  async lookupSelf(options?: CallOptions): Promise<TokenInfo> {
    return tokenInfo(
      await this.#requester.request('GET /auth/token/lookup-self', { ...options, needs: ['data'] }),
    );
  }

  /**
   * Returns the policies, times and metadata of another token. For an unknown one it throws
   * `PERMISSION_DENIED` with the message `bad token`.
   *
   * Request: `POST /auth/token/lookup`. Permissions: update. Retries: yes.
   */
  async lookup(token: string | Secret, options?: CallOptions): Promise<TokenInfo> {
    const call = { ...options, needs: ['data'], body: { token: reveal(token) }, repeat: 'safe' } as const;
    return tokenInfo(await this.#requester.request('POST /auth/token/lookup', call));
  }

  /**
   * Returns the policies, times and metadata of a token by its accessor. The `id` is `""`.
   *
   * Request: `POST /auth/token/lookup-accessor`. Permissions: update. Retries: yes.
   */
  async lookupAccessor(accessor: string, options?: CallOptions): Promise<TokenInfo> {
    const call = { ...options, needs: ['data'], body: { accessor }, repeat: 'safe' } as const;
    return tokenInfo(await this.#requester.request('POST /auth/token/lookup-accessor', call));
  }

  /**
   * Renews this client's own token and returns its new TTL. If `lease_duration` is shorter than you
   * requested, the token is close to its maximum TTL.
   *
   * Request: `POST /auth/token/renew-self`. Permissions: any. Retries: yes.
   */
  async renewSelf(options?: CallOptions & { readonly increment?: Duration | undefined }): Promise<AuthInfo> {
    return await this.#renew('POST /auth/token/renew-self', {}, options);
  }

  /**
   * Renews another token and returns its new TTL.
   *
   * Request: `POST /auth/token/renew`. Permissions: update. Retries: yes.
   */
  async renew(
    token: string | Secret,
    options?: CallOptions & { readonly increment?: Duration | undefined },
  ): Promise<AuthInfo> {
    return await this.#renew('POST /auth/token/renew', { token: reveal(token) }, options);
  }

  /**
   * Renews a token by its accessor and returns its new TTL. The `client_token` is `""`.
   *
   * Request: `POST /auth/token/renew-accessor`. Permissions: update. Retries: yes.
   */
  async renewAccessor(
    accessor: string,
    options?: CallOptions & { readonly increment?: Duration | undefined },
  ): Promise<AuthInfo> {
    return await this.#renew('POST /auth/token/renew-accessor', { accessor }, options);
  }

  /**
   * Revokes this client's own token, its children and its leases. Batch tokens cannot be revoked.
   *
   * Request: `POST /auth/token/revoke-self`. Permissions: any. Retries: only when nothing was sent.
   */
  async revokeSelf(options?: CallOptions): Promise<void> {
    await this.#requester.request('POST /auth/token/revoke-self', options);
  }

  /**
   * Revokes a token, its children and its leases. An unknown token is not an error.
   *
   * Request: `POST /auth/token/revoke`. Permissions: update. Retries: yes.
   */
  async revoke(token: string | Secret, options?: CallOptions): Promise<void> {
    const call = { ...options, body: { token: reveal(token) }, repeat: 'safe' } as const;
    await this.#requester.request('POST /auth/token/revoke', call);
  }

  /**
   * Revokes a token by its accessor, with its children and its leases. An unknown token is not an error.
   *
   * Request: `POST /auth/token/revoke-accessor`. Permissions: update. Retries: yes.
   */
  async revokeAccessor(accessor: string, options?: CallOptions): Promise<void> {
    await this.#requester.request('POST /auth/token/revoke-accessor', {
      ...options,
      body: { accessor },
      repeat: 'safe',
    });
  }

  /**
   * Revokes a token, but not its children. They become orphans.
   *
   * Request: `POST /auth/token/revoke-orphan`. Permissions: update and sudo. Retries: only when nothing was sent.
   */
  async revokeOrphan(token: string | Secret, options?: CallOptions): Promise<void> {
    await this.#requester.request('POST /auth/token/revoke-orphan', {
      ...options,
      body: { token: reveal(token) },
    });
  }

  /**
   * Returns the accessors of all tokens.
   *
   * Request: `LIST /auth/token/accessors`. Permissions: list and sudo. Retries: yes.
   */
  async accessors(options?: CallOptions): Promise<readonly string[]> {
    checkOptions(options, { rejects: ['wrapTtl'] });
    return await listKeys(this.#requester.request('LIST /auth/token/accessors', options));
  }

  #create(request: CreateRequest, options: CreateOptions & RequestOptions): Promise<AuthEnvelope> {
    if (options.role === undefined) {
      rejectRoleFields(request);
      checkLimits(tokenLimits, request, options);
    }
    const body = options.role === undefined ? request : withRoleLimits(tokenLimits, request, options);
    rejectMisplacedFields(body, options);
    const { role, orphan = false, ...rest } = options;
    const call = uncached({ ...rest, body: body as TokenCreateRequest });
    if (role !== undefined)
      return this.#requester.request('POST /auth/token/create/{role}', { ...call, params: { role } });
    return this.#requester.request(
      orphan ? 'POST /auth/token/create-orphan' : 'POST /auth/token/create',
      call,
    );
  }

  async #renew(
    route: string,
    which: { readonly token?: string | undefined; readonly accessor?: string | undefined },
    options: (CallOptions & { readonly increment?: Duration | undefined }) | undefined,
  ): Promise<AuthInfo> {
    const { increment, ...rest } = options ?? {};
    const call = { ...rest, route, needs: ['auth'], body: { ...which, increment }, repeat: 'safe' } as const;
    return ((await this.#requester.send(uncached(call))).body as { auth: AuthInfo }).auth;
  }
}

/** The token roles, which constrain the tokens that are created with them: `vault.auth.token.roles`. */
export class TokenRolesApi {
  readonly #requester: Requester;

  constructor(requester: Requester) {
    this.#requester = requester;
  }

  /** Returns the names of all token roles. Request: `LIST /auth/token/roles`. Permissions: list. Retries: yes. */
  async list(options?: CallOptions): Promise<readonly string[]> {
    checkOptions(options, { rejects: ['wrapTtl'] });
    return await listKeys(this.#requester.request('LIST /auth/token/roles', options));
  }

  /**
   * Returns the settings of a token role. Request: `GET /auth/token/roles/{role}`. Permissions: read. Retries: yes.
   */
  async read(role: string, options?: CallOptions): Promise<TokenRole> {
    return (
      await this.#requester.request('GET /auth/token/roles/{role}', {
        ...options,
        needs: ['data'],
        params: { role },
      })
    ).data;
  }

  /**
   * Creates a token role, or changes the given settings of one. Request: `POST /auth/token/roles/{role}`. Permissions:
   * update. Retries: yes.
   */
  async write(role: string, request: RoleRequest, options?: CallOptions): Promise<void> {
    const body = withoutFields(request as TokenRoleRequest, ['name']);
    const call = { ...options, params: { role }, body, repeat: 'safe' } as const;
    await this.#requester.request('POST /auth/token/roles/{role}', call);
  }

  /**
   * Deletes a token role. Tokens created with it stay valid. Request: `DELETE /auth/token/roles/{role}`. Permissions:
   * delete. Retries: yes.
   */
  async delete(role: string, options?: CallOptions): Promise<void> {
    await this.#requester.request('DELETE /auth/token/roles/{role}', {
      ...options,
      params: { role },
      repeat: 'safe',
    });
  }
}

/** Servers send `null` for the policies of a batch token that has none of its own. */
function tokenInfo({ data }: Envelope<TokenInfo>): TokenInfo {
  return data.policies === null ? { ...data, policies: [] } : data;
}

/** Rejects fields that only a token role can apply, for a call without one. */
function rejectRoleFields(request: CreateRequest): void {
  checkOptions(request, { argument: 'request', misplaced: ['role'] });
  if (propertiesOf(request).role_name && !request.policies?.length)
    throw new InvalidInputError('request.role_name', 'has no effect here; pass it as the option "role"');
  rejectBoundCidrs(request);
}

/** Rejects fields among the options, even empty ones: `policies: []` there would still inherit all policies. */
function rejectMisplacedFields(request: CreateRequest, options: CreateOptions): void {
  for (const name of ['policies', 'ttl', 'explicit_max_ttl', 'num_uses', 'renewable'] as const) {
    const value: unknown = Reflect.get(options, name);
    // Tokens are renewable by default.
    if (value !== undefined && value !== true && request?.[name] === undefined)
      throw new InvalidInputError(`options.${name}`, `has no effect here; pass "${name}" in the request`);
  }
  if (options.role === undefined) rejectBoundCidrs(options, 'options');
}
