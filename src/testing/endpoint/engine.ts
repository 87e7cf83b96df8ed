import type { Operation } from '../policy/decision.ts';
import type { Mount } from '../records/mount.ts';
import type { TokenEntry } from '../records/token.ts';
import type { Storage } from '../storage/storage.ts';
import type { FakeFlavor } from '../wire/flavor.ts';
import type { Core } from './core.ts';
import type { Fields, InputOf } from './fields.ts';
import type { LogicalRequest } from './logical-request.ts';
import type {
  EngineLease,
  LogicalResponse,
  LoginGrant,
  RenewedLease,
  SecretLease,
} from './logical-response.ts';

type NamesOf<R> = R extends `${string}{${infer P}}${infer Rest}`
  ? (P extends `+${infer Q}` ? Q : P) | NamesOf<Rest>
  : never;

/**
 * The captures of a route, including the mount: its path without `auth/` and the last `/`. For list and scan, a last
 * `{+path}` may be empty, and otherwise ends with `/`.
 */
export type ParamsOf<R> = { readonly [K in NamesOf<R> & string]: string };

/** One call of an endpoint. */
export interface Call<I = InputOf<Fields>, P = Readonly<Record<string, string>>> {
  readonly input: I;
  readonly params: P;
  readonly request: LogicalRequest;
  readonly mount: Mount;
  /** The mount's own storage. */
  readonly storage: Storage;
  readonly core: Core;
  /** The node that serves the request. Only `sys/` endpoints may use it. */
  readonly node: { readonly id: string };
  /** The caller. Throws 403 on paths that do not need a token. */
  readonly caller: TokenEntry;
  /** Whether the caller has `sudo` on this path. */
  hasSudo(): boolean;
  /** Whether the caller's policies allow an operation on another path. */
  allowed(operation: Operation, path: string): boolean;
}

/** One mount of an engine, during a request or between two. */
export type Place = Pick<Call, 'core' | 'mount' | 'storage'>;

/** The handler of one route. */
export interface Endpoint {
  readonly fields: Fields;
  /** No token needed. */
  readonly unauthenticated: boolean;
  /** Needs `sudo` besides the capability. */
  readonly sudo: boolean;
  /** Accepts members that are not fields, without a warning (KV 1, cubbyhole, wrapping/wrap). */
  readonly freeForm: boolean;
  /** The flavors that have this route. Absent: all. */
  readonly only: readonly FakeFlavor[] | undefined;
  /** The flavors that have a field. Absent: all. The others ignore it with a warning. */
  readonly fieldsOnly?: Readonly<Record<string, readonly FakeFlavor[] | undefined>> | undefined;
  /** The endpoints that other flavors have at the same route. */
  readonly instead?: Readonly<Partial<Record<FakeFlavor, Endpoint>>>;
  /**
   * Whether something exists at the path. Then a POST is `update`, otherwise `create`. Without this it is always
   * `update`.
   */
  readonly exists: ((call: Call) => boolean) | undefined;
  readonly run: (call: Call) => LogicalResponse | undefined;
}

/** A mount type's endpoints, keyed by route: `'GET /{kv2}/data/{+path}'`. */
export type RouteTable = Readonly<Record<string, Endpoint>>;

/** An engine or auth method that can be mounted. */
export interface Engine {
  /** The type in the mount table. */
  readonly type: string;
  readonly class: 'secret' | 'auth';
  readonly routes: RouteTable;
  /** Called once, when it is mounted. */
  readonly mounted?: (storage: Storage, core: Core) => void;
  /** Handles the paths of the mount that match no route, instead of `unsupported path`. */
  readonly unmatched?: (call: Call) => LogicalResponse | undefined;
  /** Called when a token was revoked, to delete what belongs to it (cubbyhole). */
  readonly tokenRevoked?: (entry: TokenEntry, storage: Storage, core: Core) => void;
  /** Called when a token of this auth method is renewed. Returns new limits, or throws an `ErrorResponse`. */
  readonly renewed?: (entry: TokenEntry, storage: Storage, core: Core) => Partial<LoginGrant> | undefined;
  /** Called when a lease of this engine is renewed. Returns new limits, or throws an `ErrorResponse`. */
  readonly leaseRenewed?: (lease: RenewedLease, place: Place) => Partial<SecretLease> | undefined;
  /** Called when a lease of this engine expires or is revoked. Throws an `ErrorResponse` if its secret still works. */
  readonly leaseRevoked?: (lease: EngineLease, place: Place) => void;
  /** Does the periodic work that is due. Returns when it wants to be called again. */
  readonly timePassed?: (place: Place) => number;
}
