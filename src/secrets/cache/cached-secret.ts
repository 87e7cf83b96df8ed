import type { CallOptions } from '../../routes.ts';
import type { Kv2VersionInfo, SecretData } from '../routes.ts';

export interface CachedReadOptions<Data> extends CallOptions {
  /**
   * Returns a stale secret at once instead of waiting, and refreshes it in the background. While the server
   * is unreachable, the secret is returned until it is `maxAgeMs` old.
   */
  readonly stale?: boolean | undefined;
  /**
   * What to return if the server is down and the cache has nothing for this read: a value, a function, or a
   * file (`fallbackFile` of `./node`). It is used at once if the server is known to be down, and otherwise
   * after 5 seconds without a usable response, or at the deadline of `signal` if that comes first. The
   * request continues in the background. The server is known to be down if it is sealed, if every address
   * refuses connections, or if a recent read has waited those 5 seconds.
   *
   * A deadline is an abort whose reason is named `TimeoutError`, as from `AbortSignal.timeout`, also within
   * `AbortSignal.any`. It may have passed before the read. A fallback function may take 5 seconds beyond the
   * deadline. If it takes longer or fails, the read throws `ABORTED`, as it does for any other abort.
   *
   * It is not used if the server denies the read or has no such secret, nor for a configuration error such as
   * a wrong auth mount. If the fallback fails too, the cache emits an event, and the read waits for the
   * server.
   *
   * The 5 seconds start again after a login. A lockout, an expired server certificate and a wrong host name
   * or port count as outages. So does a rejected login, because the server also rejects logins when it cannot
   * reach Kubernetes, a JWKS URL or LDAP, unless the response names a missing auth mount, an invalid role,
   * secret_id or `userpass` password, or a missing second factor.
   */
  readonly fallback?: Data | (() => Data | Promise<Data>) | undefined;
}

export interface CachedSecret<Data = SecretData> {
  /** The data, or `null` for a deleted or destroyed version, which is never cached. */
  readonly data: Data | null;
  /** The version's metadata, or `undefined` for KV v1 and for a fallback. */
  readonly metadata: Kv2VersionInfo | undefined;
  readonly from: 'server' | 'cache' | 'stale' | 'fallback';
  /**
   * An upper bound for the secret's age. It is 0 for a fresh read, and for a fallback, whose age is unknown.
   */
  readonly ageMs: number;
}

/** What `CachedKv2` and `CachedKv1` need of their cache. */
export interface CacheStore {
  /** Returns a secret, from the cache or from the server. */
  give<Data>(request: CachedRequest<Data>): Promise<CachedSecret<Data>>;
  /** Removes a secret in all versions. */
  forget(secret: string): void;
  /** Records a version that was written, so that older ones from a lagging standby are not cached. */
  wrote?(secret: string, version: Kv2VersionInfo): void;
}

export interface CachedRequest<Data> {
  /** Namespace, engine, mount and path in one string. */
  readonly secret: string;
  readonly mount: string;
  readonly path: string;
  readonly version: number | undefined;
  readonly options: CachedReadOptions<Data> | undefined;
  load(options: CallOptions): Promise<{
    readonly data: unknown;
    readonly metadata: Kv2VersionInfo | undefined;
  }>;
}
