import { durationMs } from '../../core/duration.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { parseJson, stringifyJson } from '../../core/json.ts';
import { respell } from '../../core/options/names.ts';
import { settle } from '../cluster/settle.ts';
import type { Harness } from '../dispatch/harness.ts';
import type { Call, Engine } from '../endpoint/engine.ts';
import type { LogicalResponse, LoginGrant, SecretLease } from '../endpoint/logical-response.ts';
import type { Operation } from '../policy/decision.ts';
import type { Mount } from '../records/mount.ts';
import type { TokenEntry } from '../records/token.ts';
import { rawHandler } from '../sys/raw-handlers.ts';
import type { Json, JsonObject } from '../wire/json.ts';
import { ErrorResponse } from '../wire/server-error.ts';

/** A request to a stub engine. The fake has already validated the token and checked its policies. */
export interface StubRequest {
  readonly operation: Operation;
  /** The path relative to the mount, such as `creds/app`. It ends with `/` for list and scan. */
  readonly path: string;
  /** The mount path, such as `database/` or `auth/ldap/`. */
  readonly mount: string;
  /** The fields of the request body, or the query parameters as strings. */
  readonly data: JsonObject;
  /** The request headers, with lower-case names. The headers that carry the token are removed. */
  readonly headers: Readonly<Record<string, string>>;
  /** The caller's token, or `undefined` on an unauthenticated path. */
  readonly token: StubCaller | undefined;
  /** The time on the fake's clock. */
  readonly nowMs: number;
}

/** The token that sent a request to a stub engine, and its entity. */
export interface StubCaller {
  readonly accessor: string;
  readonly displayName: string;
  readonly policies: readonly string[];
  readonly metadata: Readonly<Record<string, string>>;
  readonly entity:
    | { readonly id: string; readonly name: string; readonly metadata: Readonly<Record<string, string>> }
    | undefined;
}

/**
 * The response of a stub engine. Returning `undefined` instead produces 204 for a write or delete, and 404
 * for a read or list.
 */
export type StubAnswer =
  | {
      readonly data?: Readonly<Record<string, unknown>> | null;
      readonly warnings?: readonly string[];
      /** Attaches a lease to the response. It can be renewed and revoked through `sys/leases`. */
      readonly lease?: StubLease;
      /**
       * Makes the response a login, which issues a token to the caller. Only allowed for mounts below
       * `auth/`.
       */
      readonly auth?: LoginGrant;
    }
  /** An error response in Vault's format. The default status is 400. */
  | { readonly error: string; readonly status?: number };

/** The lease of a stub engine's response. */
export interface StubLease {
  /** The TTL, in seconds or as a string such as `1h`. Default: the mount's default TTL. */
  readonly ttl?: number | string;
  /**
   * The maximum lifetime including renewals, counted from when the lease was issued. Default: the mount's
   * maximum TTL.
   */
  readonly maxTtl?: number | string;
  /** Whether the lease can be renewed. Default true. */
  readonly renewable?: boolean;
  /** Data that is stored with the lease and passed to `renew` and `revoke`. */
  readonly internal?: JsonObject;
}

/** A lease of a stub engine, as passed to `renew` and `revoke`. */
export interface StubLeaseView {
  readonly id: string;
  /** The path of the request that created the lease, such as `database/creds/app`. */
  readonly path: string;
  readonly internal: JsonObject;
}

/** Handles a request to a stub engine. It must be synchronous. */
export type StubHandler = (request: StubRequest) => StubAnswer | undefined;

/** A secrets engine or auth method that a test implements itself. Mount it with `stubEngine`. */
export interface StubEngine {
  /** The type in `sys/mounts` or `sys/auth`. Default: the mount's path. */
  readonly type?: string;
  readonly description?: string;
  readonly options?: Readonly<Record<string, string>>;
  /** The mount's default lease TTL in seconds. Default: the system's. */
  readonly defaultLeaseTtl?: number;
  /** The mount's maximum lease TTL in seconds. Default: the system's. */
  readonly maxLeaseTtl?: number;
  /**
   * Paths that need no token, written as in policies: `ca/pem`, `public/*`. Default for auth methods: `login`,
   * `login/*`.
   */
  readonly unauthenticated?: readonly string[];
  /** Paths that require `sudo` in addition to the operation's capability. */
  readonly sudo?: readonly string[];
  /**
   * The existence check for writes. If it returns true, the operation is `update`, and otherwise `create`.
   * Without it, every write is an `update`.
   */
  exists?(request: StubRequest): boolean;
  /** Handles an authorized request. Returning `undefined` produces 204 for a write and 404 for a read. */
  handle(request: StubRequest): StubAnswer | undefined;
  /** Called when a lease is renewed. It can return new TTLs, or an error to reject the renewal. */
  renew?(
    lease: StubLeaseView & { readonly increment: number },
  ): Pick<StubLease, 'ttl' | 'maxTtl'> | { readonly error: string; readonly status?: number } | undefined;
  /**
   * Called when a lease expires or is revoked, including when its token is revoked or its mount is disabled.
   */
  revoke?(lease: StubLeaseView): void;
}

const members: Readonly<Record<keyof StubEngine, true>> = {
  type: true,
  description: true,
  options: true,
  defaultLeaseTtl: true,
  maxLeaseTtl: true,
  unauthenticated: true,
  sudo: true,
  exists: true,
  handle: true,
  renew: true,
  revoke: true,
};

/** An engine may keep its own state beside its members, so only another spelling of one is rejected. */
function rejectMisspellings(stub: StubEngine): void {
  for (const key of Object.keys(stub)) {
    const name = respell(key, Object.keys(members));
    if (name !== undefined && !(name in stub) && !key.startsWith('_'))
      throw new InvalidInputError(`engine.${key}`, `has no effect; did you mean "${name}"?`);
  }
}

/** Mounts a test's own engine on the active node, or supplies routes of a mount that exists. */
export function mountStub(harness: Harness, path: string, engine: StubEngine | StubHandler): void {
  const stub: StubEngine = typeof engine === 'function' ? { handle: engine } : engine;
  rejectMisspellings(stub);
  const full = `${path.replace(/^\/+|\/+$/g, '')}/`;
  const isAuth = full.startsWith('auth/');
  if (full === '/' || full === 'auth/')
    throw new InvalidInputError('stubEngine', 'the path must not be empty');
  settle(harness);
  const node = harness.nodes.find(one => one.isActive);
  if (node === undefined)
    throw new InvalidInputError('stubEngine', 'no node is active; initialize and unseal first');
  const { mounts } = node.core;
  const taken = mounts.all().find(mount => full.startsWith(mount.path) || mount.path.startsWith(full));
  if (taken !== undefined) {
    harness.stubs.set(freeKey(harness, taken, full), engineOf(stub, taken.type, isAuth));
    return;
  }
  const type = stub.type ?? full.replace(/^auth\//, '').slice(0, -1);
  const mount = mounts.add({
    path: full,
    type,
    description: stub.description ?? '',
    options: stub.options ?? {},
    config: {
      default_lease_ttl: stub.defaultLeaseTtl ?? 0,
      max_lease_ttl: stub.maxLeaseTtl ?? 0,
      force_no_cache: false,
      ...(isAuth && { token_type: 'default-service' }),
    },
  });
  harness.stubs.set(`${mount.uuid}/`, engineOf(stub, type, isAuth));
  node.group?.changes.spread();
}

/** The key of a stub in a mount that exists: the mount's uuid, so that it follows a remount, and the path below it. */
function freeKey({ engines, facts, stubs }: Harness, mount: Mount, path: string): string {
  const key = `${mount.uuid}/${path.slice(mount.path.length)}`;
  const isInside = path.length > mount.path.length;
  if (!isInside && (path !== mount.path || engines.serves(mount) || stubs.has(key)))
    throw new InvalidInputError(
      'stubEngine',
      `${mount.path} is mounted there; unmount it, choose another path, or stub a path inside it, such as "${mount.path}ROUTE"`,
    );
  if (stubs.has(key))
    throw new InvalidInputError('stubEngine', `${path} has a stub already; reset the fake first`);
  if (rawHandler(path.slice(0, -1), facts) !== undefined)
    throw new InvalidInputError('stubEngine', `no engine serves ${path}; use faults.on({ path }).respond()`);
  return key;
}

const methods = ['GET', 'POST', 'DELETE', 'LIST', 'SCAN', 'PATCH'] as const;

function engineOf(stub: StubEngine, type: string, isAuth: boolean): Engine {
  const mount = isAuth ? '/auth/{+mount}' : '/{+mount}';
  const open = stub.unauthenticated ?? (isAuth ? ['login', 'login/*'] : []);
  const routes: Record<string, Engine['routes'][string]> = {};
  const add = (pattern: string): void => {
    for (const method of methods) {
      const { exists } = stub;
      routes[`${method} ${mount}/${pattern.replace(/\*$/, '{+rest}')}`] = {
        fields: {},
        unauthenticated: open.includes(pattern),
        sudo: stub.sudo?.includes(pattern) ?? false,
        freeForm: true,
        only: undefined,
        exists: exists && (call => exists.call(stub, requestOf(call))),
        run: call => responseOf(stub.handle(requestOf(call)), call),
      };
    }
  };
  for (const pattern of new Set(['*', ...open, ...(stub.sudo ?? [])])) add(pattern);
  return {
    type,
    class: isAuth ? 'auth' : 'secret',
    routes,
    leaseRenewed({ increment, ...lease }) {
      const result = stub.renew?.({ ...viewOf(lease), increment });
      if (result === undefined) return undefined;
      if ('error' in result) throw new ErrorResponse(result.status ?? 400, result.error);
      return limitsOf(result);
    },
    leaseRevoked: lease => stub.revoke?.(viewOf(lease)),
  };
}

function requestOf(call: Call): StubRequest {
  const { operation, path, data, headers, token } = call.request;
  const { 'x-vault-token': _token, authorization: _authorization, ...shown } = headers;
  return {
    operation,
    path: path.slice(call.mount.path.length),
    mount: call.mount.path,
    data,
    headers: shown,
    token: token && callerOf(token, call),
    nowMs: call.core.now(),
  };
}

function callerOf(token: TokenEntry, { core }: Call): StubCaller {
  const entity = core.identity.entity(token.entity_id);
  return {
    accessor: token.accessor,
    displayName: token.display_name,
    policies: core.tokens.policiesOf(token),
    metadata: token.meta ?? {},
    entity: entity && { id: entity.id, name: entity.name, metadata: entity.metadata ?? {} },
  };
}

function responseOf(result: StubAnswer | undefined, call: Call): LogicalResponse | undefined {
  if (result === undefined) return undefined;
  if (result instanceof Promise)
    throw new InvalidInputError('stubEngine', 'the handler must return its response; it must not be async');
  if ('error' in result) throw new ErrorResponse(result.status ?? 400, result.error);
  if (result.auth !== undefined && call.mount.class !== 'auth')
    throw new InvalidInputError('stubEngine', 'only a mount below auth/ can respond with "auth"');
  const { data, warnings, lease, auth } = result;
  return {
    // Copied as JSON, so that dates become strings and later changes by the handler have no effect.
    ...(data !== undefined && { data: parseJson(stringifyJson(data)) as JsonObject | null }),
    ...(warnings && { warnings }),
    ...(auth && { login: auth }),
    ...(lease && { lease: leaseOf(lease) }),
  };
}

function leaseOf({ renewable = true, internal, ...limits }: StubLease): SecretLease {
  return { ttl: 0, ...limitsOf(limits), renewable, ...(internal && { internal }) };
}

function limitsOf({ ttl, maxTtl }: Pick<StubLease, 'ttl' | 'maxTtl'>): Partial<SecretLease> {
  return {
    ...(ttl !== undefined && { ttl: secondsOf(ttl, 'ttl') }),
    ...(maxTtl !== undefined && { maxTtl: secondsOf(maxTtl, 'maxTtl') }),
  };
}

function secondsOf(value: number | string, name: string): number {
  return typeof value === 'number' ? value : Math.floor(durationMs(value, `stubEngine ${name}`) / 1000);
}

function viewOf(lease: {
  readonly id: string;
  readonly path: string;
  readonly internal?: JsonObject;
}): StubLeaseView {
  const internal: { readonly [name: string]: Json | undefined } = lease.internal ?? {};
  return { id: lease.id, path: lease.path, internal };
}
