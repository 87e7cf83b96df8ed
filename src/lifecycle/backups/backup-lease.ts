import type { VaultClient } from '../../client.ts';
import { leaderAmong } from '../../cluster/find-leader.ts';
import { checkNumber } from '../../core/check-number.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import type { OptionTable } from '../../core/options/table.ts';
import { sleep } from '../../core/wait.ts';
import type { Kv2 } from '../../secrets/kv/kv2.ts';
import type { SecretData } from '../../secrets/routes.ts';
import { expectRequestError } from './store-errors.ts';

/** The lease that decides which process takes the next backup. It is stored as a secret in a KV v2 engine. */
export interface BackupLeasePlan {
  readonly mount: string;
  readonly path: string;
  /** How long the lease lasts without a renewal before another process may take it over. Default 60,000. */
  readonly ttlMs?: number | undefined;
}

export const leaseOptions: OptionTable<BackupLeasePlan> = { mount: 'value', path: 'value', ttlMs: 'value' };

/** A lease that this process holds. */
export interface HeldLease {
  /** The fencing token, which is one higher than that of the previous holder. */
  readonly fence: number;
  /** Aborts when another process has taken the lease, or when it could not be renewed in time. */
  readonly lost: AbortSignal;
  /**
   * Renews the lease immediately.
   *
   * @throws {@link VaultError} if the lease is lost.
   */
  confirm(): Promise<void>;
  release(): Promise<void>;
}

interface LeaseRecord extends SecretData {
  readonly owner: string;
  readonly fence: number;
  readonly state: 'held' | 'free';
  readonly ttlMs: number;
  /** Informational only, because processes do not trust each other's clocks. */
  readonly expiresAt: string;
}

/**
 * One process's view of the backup lease. The lease is acquired with check-and-set, so it has at most one
 * holder. Another process takes it over only after seeing it unchanged for a full TTL on its own clock, so
 * clock skew between machines does not matter.
 */
export class BackupLease {
  readonly #vault: VaultClient;
  readonly #plan: BackupLeasePlan & { readonly ttlMs: number };
  readonly #owner: string;
  #lastSeen: { readonly version: number; readonly sinceMs: number } | undefined;

  constructor(vault: VaultClient, plan: BackupLeasePlan, owner: string) {
    const { ttlMs = 60_000 } = plan;
    checkNumber('lease.ttlMs', ttlMs, { min: 1000, unit: 'milliseconds' });
    this.#vault = vault;
    this.#plan = { ...plan, ttlMs };
    this.#owner = owner;
  }

  /** Acquires the lease, or returns `undefined` while another process holds it. */
  async acquire(signal: AbortSignal | undefined): Promise<HeldLease | undefined> {
    const { version, record } = await this.#read(signal);
    const free = record === undefined || record.state === 'free' || record.owner === this.#owner;
    if (!free && !this.#isExpired(version, record.ttlMs)) return undefined;
    const fence = (record?.fence ?? 0) + 1;
    const acquiredVersion = await this.#write('held', fence, version, signal);
    this.#lastSeen = undefined;
    return acquiredVersion === undefined ? undefined : this.#hold(fence, acquiredVersion);
  }

  #isExpired(version: number, ttlMs: number): boolean {
    const nowMs = this.#vault.clock.monotonicMs();
    if (this.#lastSeen?.version !== version) this.#lastSeen = { version, sinceMs: nowMs };
    return nowMs - this.#lastSeen.sinceMs >= ttlMs;
  }

  #hold(fence: number, firstVersion: number): HeldLease {
    const { clock } = this.#vault;
    const { ttlMs } = this.#plan;
    const lost = new AbortController();
    const released = new AbortController();
    let version = firstVersion;
    let renewedMs = clock.monotonicMs();
    let queue: Promise<void> = Promise.resolve();

    const markLost = (why: string, cause?: unknown): VaultError => {
      const error = new VaultError('CHECK_AND_SET_FAILED', `backup: the lease ${why}`, {
        cause,
        retryable: true,
      });
      lost.abort(error);
      return error;
    };
    const renew = async (): Promise<void> => {
      const requestedMs = clock.monotonicMs();
      const renewed = await this.#writeIfOurs('held', fence, version, released.signal);
      if (renewed === undefined) throw markLost('was lost to another runner');
      version = renewed;
      renewedMs = requestedMs;
    };
    // Writes are serialized, because each one needs the version that the previous one created.
    const enqueue = (work: () => Promise<void>): Promise<void> => {
      const done = queue.then(work);
      queue = done.catch(() => {});
      return done;
    };
    const renewLoop = async (): Promise<void> => {
      while (!released.signal.aborted && !lost.signal.aborted) {
        await sleep(clock, ttlMs / 4, { signal: released.signal });
        try {
          await enqueue(renew);
        } catch (error) {
          expectRequestError(error);
          // A short outage does not lose the lease, because others wait a full TTL before they take it over.
          if (clock.monotonicMs() - renewedMs > ttlMs * 0.75)
            markLost(`could not be renewed in time: ${messageOf(error)}`, error);
        }
      }
    };
    const renewing = renewLoop().catch((error: unknown) => {
      // Nothing renews the lease from here on, so the backup must stop with this error.
      if (!released.signal.aborted) lost.abort(error);
    });

    return {
      fence,
      lost: lost.signal,
      confirm: () => enqueue(renew),
      release: async () => {
        released.abort();
        await renewing;
        if (lost.signal.aborted) return;
        await enqueue(async () => {
          await this.#writeIfOurs('free', fence, version, undefined).catch(expectRequestError);
        });
      },
    };
  }

  /**
   * Returns the KV engine on the current leader. An OpenBao standby can serve stale data, and
   * evaluates check-and-set against that data, so a holder would lose the lease to its own earlier write.
   */
  async #kvAtLeader(signal: AbortSignal | undefined): Promise<Kv2> {
    const leader = await leaderAmong(this.#vault.withReads('leader'), {
      signal,
      timeoutMs: this.#requestTimeoutMs,
    });
    return leader.kv(this.#plan.mount);
  }

  /** The time limit for one request or one election. It is short enough for the lease to outlast it. */
  get #requestTimeoutMs(): number {
    return Math.max(this.#plan.ttlMs / 4, 1000);
  }

  async #read(
    signal: AbortSignal | undefined,
    timeoutMs?: number,
  ): Promise<{ readonly version: number; readonly record: LeaseRecord | undefined }> {
    try {
      const kv = await this.#kvAtLeader(signal);
      const { data, metadata } = await kv.read<LeaseRecord>(this.#plan.path, { signal, timeoutMs });
      const usable = data !== null && Number.isSafeInteger(data.fence) && Number.isFinite(data.ttlMs);
      return { version: metadata.version, record: usable ? data : undefined };
    } catch (error) {
      if (isVaultError(error, 'NOT_FOUND')) return { version: 0, record: undefined };
      throw error;
    }
  }

  /** Like `#write`, but gets past a conflict with our own renewal, which was aborted or whose response was lost. */
  async #writeIfOurs(
    state: LeaseRecord['state'],
    fence: number,
    version: number,
    signal: AbortSignal | undefined,
  ): Promise<number | undefined> {
    const written = await this.#write(state, fence, version, signal);
    if (written !== undefined) return written;
    const current = await this.#read(signal, this.#requestTimeoutMs);
    const isOurs = current.record?.owner === this.#owner && current.record.fence === fence;
    return isOurs ? await this.#write(state, fence, current.version, signal) : undefined;
  }

  /** Writes the lease and returns its new version, or `undefined` if another write came first. */
  async #write(
    state: LeaseRecord['state'],
    fence: number,
    version: number,
    signal: AbortSignal | undefined,
  ): Promise<number | undefined> {
    const { path, ttlMs } = this.#plan;
    const expiresAt = new Date(this.#vault.clock.nowMs() + ttlMs).toISOString();
    const record: LeaseRecord = { owner: this.#owner, fence, state, ttlMs, expiresAt };
    try {
      const call = { cas: version, signal, timeoutMs: this.#requestTimeoutMs };
      return (await (await this.#kvAtLeader(signal)).write(path, record, call)).version;
    } catch (error) {
      if (isVaultError(error, 'CHECK_AND_SET_FAILED')) return undefined;
      throw error;
    }
  }
}
