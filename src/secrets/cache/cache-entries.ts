import type { Clock } from '../../core/clock.ts';
import type { CacheEntry } from './cache-entry.ts';

interface Limits {
  readonly maxAgeMs: number;
  readonly maxEntries: number;
  /** Called for a secret that is evicted to make room for another. */
  readonly onEvict: (entry: CacheEntry) => void;
}

/** The entries of a cache. Expired entries are removed, and the least recently used if there are too many. */
export class CacheEntries {
  readonly #clock: Clock;
  readonly #limits: Limits;
  readonly #entries = new Map<string, CacheEntry>();
  #cancelSweep: (() => void) | undefined;

  constructor(clock: Clock, limits: Limits) {
    this.#clock = clock;
    this.#limits = limits;
  }

  get size(): number {
    return this.#entries.size;
  }

  get(key: string): CacheEntry | undefined {
    return this.#entries.get(key);
  }

  set(key: string, entry: CacheEntry): void {
    this.delete(key);
    // Eviction comes first, because the new entry has not been used yet and would be the one evicted.
    while (this.#entries.size >= this.#limits.maxEntries) this.#evictOne();
    this.#entries.set(key, entry);
    this.#planSweep(this.maxAgeMsOf(entry));
  }

  delete(key: string): void {
    this.#entries.get(key)?.wipe();
    this.#entries.delete(key);
  }

  /** Deletes all entries whose keys start with `prefix`. */
  deleteAll(prefix: string): void {
    for (const key of this.#entries.keys()) if (key.startsWith(prefix)) this.delete(key);
  }

  clear(): void {
    this.deleteAll('');
    this.#cancelSweep?.();
    this.#cancelSweep = undefined;
  }

  /**
   * Returns the maximum age of an entry. A read that awaits approval is kept until its wrapping token
   * expires.
   */
  maxAgeMsOf({ pending }: CacheEntry): number {
    return pending === undefined ? this.#limits.maxAgeMs : pending.ttlSeconds * 1000;
  }

  /** Evicts the oldest entry that was not used since the last scan (the second-chance algorithm). */
  #evictOne(): void {
    for (const [key, entry] of this.#entries) {
      if (entry.used) {
        entry.used = false;
        this.#entries.delete(key);
        this.#entries.set(key, entry);
        continue;
      }
      this.#limits.onEvict(entry);
      this.delete(key);
      return;
    }
  }

  #sweep(): void {
    this.#cancelSweep = undefined;
    let nextMs = Number.POSITIVE_INFINITY;
    for (const [key, entry] of this.#entries) {
      const leftMs = this.maxAgeMsOf(entry) - entry.ageMs(this.#clock);
      if (leftMs < 0) this.delete(key);
      else nextMs = Math.min(nextMs, leftMs);
    }
    this.#planSweep(nextMs);
  }

  #planSweep(leftMs: number): void {
    if (leftMs === Number.POSITIVE_INFINITY) return;
    // A secret that is added later may expire before one that waits for approval.
    const soonMs = Math.min(leftMs, Math.max(this.#limits.maxAgeMs, 1000));
    this.#cancelSweep ??= this.#clock.schedule(soonMs + 1, () => this.#sweep());
  }
}
