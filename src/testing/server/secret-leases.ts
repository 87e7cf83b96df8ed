import type { Random } from '../controls/seeded-random.ts';
import type { Engine, Place } from '../endpoint/engine.ts';
import type { LogicalRequest } from '../endpoint/logical-request.ts';
import type { SecretLease } from '../endpoint/logical-response.ts';
import type { Mount } from '../records/mount.ts';
import type { TokenEntry } from '../records/token.ts';
import type { CoreStore } from '../storage/store.ts';
import type { JsonObject } from '../wire/json.ts';
import { ErrorResponse, errorResponse } from '../wire/server-error.ts';
import { calculateTtl } from './calculate-ttl.ts';
import { ExpiryIndex } from './expiry-index.ts';
import type { MountTable } from './mount-table.ts';

const prefix = 'sys/expire/id/';
const byToken = 'sys/expire/token/';

/** A lease for a secret, as it is stored. Times are milliseconds, lengths are seconds. */
export type StoredLease = {
  readonly id: string;
  /** The path of the request that created it. */
  readonly path: string;
  readonly mount: string;
  /** The inner ID of the caller's token. The lease is revoked with that token. */
  readonly token: string;
  readonly issueMs: number;
  readonly expireMs: number;
  readonly lastRenewalMs: number | null;
  readonly ttl: number;
  readonly maxTtl: number;
  readonly renewable: boolean;
  readonly internal?: JsonObject;
};

interface RevokeOptions {
  readonly mayFail?: boolean;
}

export interface SecretLeasesParts {
  readonly store: CoreStore;
  readonly random: Random;
  readonly mounts: MountTable;
  now(): number;
  engineOf(mount: Mount, path: string): Engine | undefined;
  placeOf(mount: Mount): Place;
}

/** Leases for secrets. A lease lasts until it expires, or until it or its token is revoked. */
export class SecretLeases {
  readonly #parts: SecretLeasesParts;
  readonly expiries: ExpiryIndex = new ExpiryIndex({
    ids: () => this.#parts.store.keys(prefix),
    expiryOf: id => this.#stored(id)?.expireMs,
    revoke: id => this.revoke(this.#stored(id) as StoredLease),
  });

  constructor(parts: SecretLeasesParts) {
    this.#parts = parts;
  }

  issue(
    request: LogicalRequest,
    caller: TokenEntry,
    spec: SecretLease,
  ): { readonly lease: StoredLease; readonly warnings: readonly string[] } {
    const { random, mounts } = this.#parts;
    const nowMs = this.#parts.now();
    const maxTtl = spec.maxTtl ?? 0;
    const limits = mounts.ttls(request.mount);
    const requested = { ttl: spec.ttl, maxTtl, period: 0, explicitMaxTtl: 0, ...limits };
    const granted = calculateTtl({ ...requested, startMs: nowMs, nowMs });
    // A lease cannot outlive the batch token that created it.
    const left =
      caller.type === 'batch'
        ? Math.floor(caller.creation_ttl - (nowMs - caller.creationMs) / 1000)
        : granted.ttl;
    const ttl = Math.min(granted.ttl, left);
    const lease: StoredLease = {
      id: `${request.path}/${random.base62(24)}`,
      path: request.path,
      mount: request.mount.uuid,
      token: caller.type === 'batch' ? '' : caller.id,
      issueMs: nowMs,
      expireMs: nowMs + ttl * 1000,
      lastRenewalMs: null,
      ttl,
      maxTtl,
      renewable: spec.renewable,
      ...(spec.internal && { internal: spec.internal }),
    };
    this.#add(lease);
    return { lease, warnings: granted.warnings };
  }

  find(id: string): StoredLease | undefined {
    const found = this.#parts.store.get<{ readonly secret?: StoredLease }>(prefix + id)?.secret;
    return found && found.expireMs > this.#parts.now() ? found : undefined;
  }

  renew(
    lease: StoredLease,
    increment: number,
  ): { readonly lease: StoredLease; readonly warnings: readonly string[] } {
    if (!lease.renewable) throw errorResponse('lease is not renewable');
    const mount = this.#mountOf(lease);
    const engine = mount && this.#parts.engineOf(mount, lease.path);
    if (mount === undefined) throw errorResponse('lease not found');
    const nowMs = this.#parts.now();
    const { ttl: wanted = lease.ttl, maxTtl = lease.maxTtl } =
      engine?.leaseRenewed?.({ ...lease, increment }, this.#parts.placeOf(mount)) ?? {};
    const { ttl, warnings } = calculateTtl({
      increment,
      ttl: wanted,
      maxTtl,
      period: 0,
      explicitMaxTtl: 0,
      ...this.#parts.mounts.ttls(mount),
      startMs: lease.issueMs,
      nowMs,
    });
    const renewed = { ...lease, maxTtl, ttl, expireMs: nowMs + ttl * 1000, lastRenewalMs: nowMs };
    this.#put(renewed);
    return { lease: renewed, warnings };
  }

  /**
   * If the engine fails to revoke the secret, the lease is deleted anyway. With `mayFail`, the lease is kept and
   * the error is thrown.
   */
  revoke(lease: StoredLease, { mayFail = false }: RevokeOptions = {}): void {
    const { store } = this.#parts;
    store.delete(prefix + lease.id);
    if (lease.token !== '') store.delete(`${byToken}${lease.token}/${lease.id}`);
    const mount = this.#mountOf(lease);
    if (mount === undefined) return;
    try {
      this.#parts.engineOf(mount, lease.path)?.leaseRevoked?.(lease, this.#parts.placeOf(mount));
    } catch (error) {
      if (!(error instanceof ErrorResponse)) throw error;
      if (!mayFail) return;
      this.#add(lease);
      throw error;
    }
  }

  /** Revokes all leases below a path that ends with `/`. */
  revokeBelow(path: string, options?: RevokeOptions): void {
    for (const id of this.#parts.store.keys(prefix + path)) {
      const lease = this.#stored(path + id);
      if (lease) this.revoke(lease, options);
    }
  }

  /** Revokes all leases of a token. */
  revokeOf(entry: TokenEntry): void {
    for (const id of this.#parts.store.keys(`${byToken}${entry.id}/`)) {
      const lease = this.#stored(id);
      if (lease) this.revoke(lease);
    }
  }

  #stored(id: string): StoredLease | undefined {
    return this.#parts.store.get<{ readonly secret?: StoredLease }>(prefix + id)?.secret;
  }

  #mountOf(lease: StoredLease): Mount | undefined {
    return this.#parts.mounts.all().find(({ uuid }) => uuid === lease.mount);
  }

  #add(lease: StoredLease): void {
    this.#put(lease);
    if (lease.token !== '') this.#parts.store.put(`${byToken}${lease.token}/${lease.id}`, true);
  }

  #put(lease: StoredLease): void {
    this.#parts.store.put(prefix + lease.id, { secret: lease });
    this.expiries.add(lease.id, lease.expireMs);
  }
}
