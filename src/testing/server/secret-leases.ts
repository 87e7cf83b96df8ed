import type { Random } from '../controls/seeded-random.ts';
import type { Engine, Place } from '../endpoint/engine.ts';
import type { LogicalRequest } from '../endpoint/logical-request.ts';
import type { SecretLease } from '../endpoint/logical-response.ts';
import type { Mount } from '../records/mount.ts';
import type { TokenEntry } from '../records/token.ts';
import type { CoreStore } from '../storage/store.ts';
import type { JsonObject } from '../wire/json.ts';
import { ErrorResponse, errorResponse } from '../wire/server-error.ts';
import { BatchLeaseIndex } from './batch-lease-index.ts';
import { calculateTtl } from './calculate-ttl.ts';
import { ExpiryIndex } from './expiry-index.ts';
import type { MountTable } from './mount-table.ts';
import { namespaceSuffix } from './new-token.ts';

const prefix = 'sys/expire/id/';
const byToken = 'sys/expire/token/';

/** A lease for a secret, as it is stored. Times are milliseconds, lengths are seconds. */
export type StoredLease = {
  readonly id: string;
  /** The path of the request that created it. */
  readonly path: string;
  readonly mount: string;
  /** The inner ID of the caller's token. The lease is revoked with that token. Empty for a batch token. */
  readonly token: string;
  /** If the caller had a batch token, the lease outlives neither that token nor its parent. */
  readonly batch?: { readonly parent: string; readonly expireMs: number };
  readonly issueMs: number;
  readonly expireMs: number;
  readonly lastRenewalMs: number | null;
  readonly ttl: number;
  readonly maxTtl: number;
  readonly renewable: boolean;
  readonly internal?: JsonObject;
};

export interface RevokeOptions {
  readonly mayFail?: boolean;
  /** The engine sees its mount as tainted. */
  readonly tainted?: boolean;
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
  readonly #ofBatchTokens: BatchLeaseIndex = new BatchLeaseIndex(() =>
    this.#parts.store.keys(prefix).flatMap(id => this.#stored(id) ?? []),
  );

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
    const batch =
      caller.type === 'batch'
        ? { parent: caller.parent, expireMs: caller.creationMs + caller.creation_ttl * 1000 }
        : undefined;
    const ttl = Math.min(granted.ttl, secondsLeft(batch, nowMs));
    const lease: StoredLease = {
      id: `${request.path}/${random.base62(24)}${namespaceSuffix(request.namespace)}`,
      path: request.path,
      mount: request.mount.uuid,
      token: batch ? '' : caller.id,
      ...(batch && { batch }),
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
    const granted = calculateTtl({
      increment,
      ttl: wanted,
      maxTtl,
      period: 0,
      explicitMaxTtl: 0,
      ...this.#parts.mounts.ttls(mount),
      startMs: lease.issueMs,
      nowMs,
    });
    const ttl = Math.min(granted.ttl, secondsLeft(lease.batch, nowMs));
    const renewed = { ...lease, maxTtl, ttl, expireMs: nowMs + ttl * 1000, lastRenewalMs: nowMs };
    this.#put(renewed);
    return { lease: renewed, warnings: granted.warnings };
  }

  /**
   * If the engine fails to revoke the secret, the lease is deleted anyway. With `mayFail`, the lease is kept and
   * the error is thrown.
   */
  revoke(lease: StoredLease, { mayFail = false, tainted }: RevokeOptions = {}): void {
    const { store } = this.#parts;
    store.delete(prefix + lease.id);
    if (lease.token !== '') store.delete(`${byToken}${lease.token}/${lease.id}`);
    this.#ofBatchTokens.remove(lease);
    const mount = this.#mountOf(lease);
    if (mount === undefined) return;
    try {
      this.#parts
        .engineOf(mount, lease.path)
        ?.leaseRevoked?.(lease, this.#parts.placeOf(tainted ? { ...mount, tainted } : mount));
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

  /** Revokes all leases of a token and of its batch children. */
  revokeOf(entry: TokenEntry): void {
    const own = this.#parts.store.keys(`${byToken}${entry.id}/`);
    for (const id of [...own, ...this.#ofBatchTokens.idsOf(entry.id)]) {
      const lease = this.#stored(id);
      if (lease) this.revoke(lease);
    }
  }

  /** Called when the storage was replaced. */
  forget(): void {
    this.expiries.forget();
    this.#ofBatchTokens.forget();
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
    this.#ofBatchTokens.add(lease);
  }

  #put(lease: StoredLease): void {
    this.#parts.store.put(prefix + lease.id, { secret: lease });
    this.expiries.add(lease.id, lease.expireMs);
  }
}

function secondsLeft(batch: StoredLease['batch'], nowMs: number): number {
  return batch ? Math.floor((batch.expireMs - nowMs) / 1000) : Number.POSITIVE_INFINITY;
}
