import type { Random } from '../controls/seeded-random.ts';
import type { SecretLease } from '../endpoint/answer.ts';
import type { Engine } from '../endpoint/engine.ts';
import type { LogicalRequest } from '../endpoint/logical-request.ts';
import type { Mount } from '../records/mount.ts';
import type { TokenEntry } from '../records/token.ts';
import type { CoreStore } from '../storage/store.ts';
import type { JsonObject } from '../wire/json.ts';
import { refuse } from '../wire/refusal.ts';
import { calculateTtl } from './calculate-ttl.ts';
import type { MountTable } from './mount-table.ts';

const prefix = 'sys/expire/id/';
const byToken = 'sys/expire/token/';

/** A lease for a secret, as it is stored. Times are milliseconds, lengths are seconds. */
export type StoredLease = {
  readonly id: string;
  /** The path of the request that created it. */
  readonly path: string;
  readonly mount: string;
  /** The inner id of the caller's token. The lease ends with it. */
  readonly token: string;
  readonly issueMs: number;
  readonly expireMs: number;
  readonly lastRenewalMs: number | null;
  readonly ttl: number;
  readonly maxTtl: number;
  readonly renewable: boolean;
  readonly internal?: JsonObject;
};

export interface SecretLeasesParts {
  readonly store: CoreStore;
  readonly random: Random;
  readonly mounts: MountTable;
  now(): number;
  engineOf(mount: Mount): Engine | undefined;
}

/** Leases for secrets. They end when they are revoked, when they expire, and with their token. */
export class SecretLeases {
  readonly #parts: SecretLeasesParts;
  /** No lease expires before this time. 0: not known. */
  nextExpiryMs = 0;

  constructor(parts: SecretLeasesParts) {
    this.#parts = parts;
  }

  issue(
    request: LogicalRequest,
    caller: TokenEntry,
    spec: SecretLease,
  ): { readonly lease: StoredLease; readonly warnings: readonly string[] } {
    const { store, random, mounts } = this.#parts;
    const nowMs = this.#parts.now();
    const maxTtl = spec.maxTtl ?? 0;
    const limits = mounts.ttls(request.mount);
    const asked = { ttl: spec.ttl, maxTtl, period: 0, explicitMaxTtl: 0, ...limits };
    const granted = calculateTtl({ ...asked, startMs: nowMs, nowMs });
    // ends with the batch token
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
    this.#put(lease);
    if (lease.token !== '') store.put(`${byToken}${lease.token}/${lease.id}`, true);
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
    if (!lease.renewable) throw refuse('lease is not renewable');
    const mount = this.#mountOf(lease);
    const engine = mount && this.#parts.engineOf(mount);
    if (mount === undefined) throw refuse('lease not found');
    const nowMs = this.#parts.now();
    const { ttl: wanted = lease.ttl, maxTtl = lease.maxTtl } =
      engine?.leaseRenewed?.({ ...lease, increment }) ?? {};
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

  revoke(lease: StoredLease): void {
    const { store } = this.#parts;
    store.delete(prefix + lease.id);
    if (lease.token !== '') store.delete(`${byToken}${lease.token}/${lease.id}`);
    const mount = this.#mountOf(lease);
    if (mount) this.#parts.engineOf(mount)?.leaseRevoked?.(lease, this.#parts.mounts.storage(mount), this.#parts.now());
  }

  /** Revokes all leases below a path that ends with `/`. */
  revokeBelow(path: string): void {
    for (const id of this.#parts.store.keys(prefix + path)) {
      const lease = this.#stored(path + id);
      if (lease) this.revoke(lease);
    }
  }

  /** Revokes all leases of a token. */
  revokeOf(entry: TokenEntry): void {
    for (const id of this.#parts.store.keys(`${byToken}${entry.id}/`)) {
      const lease = this.#stored(id);
      if (lease) this.revoke(lease);
    }
  }

  /** Revokes expired leases. There are none before `nextExpiryMs`. */
  expire(): void {
    const now = this.#parts.now();
    let next = Number.POSITIVE_INFINITY;
    for (const id of this.#parts.store.keys(prefix)) {
      const lease = this.#stored(id);
      if (lease === undefined) continue;
      if (lease.expireMs <= now) this.revoke(lease);
      else next = Math.min(next, lease.expireMs);
    }
    this.nextExpiryMs = next;
  }

  /** Called when the storage was replaced. */
  forget(): void {
    this.nextExpiryMs = 0;
  }

  #stored(id: string): StoredLease | undefined {
    return this.#parts.store.get<{ readonly secret?: StoredLease }>(prefix + id)?.secret;
  }

  #mountOf(lease: StoredLease): Mount | undefined {
    return this.#parts.mounts.all().find(({ uuid }) => uuid === lease.mount);
  }

  #put(lease: StoredLease): void {
    this.#parts.store.put(prefix + lease.id, { secret: lease });
    this.nextExpiryMs = Math.min(this.nextExpiryMs, lease.expireMs);
  }
}
