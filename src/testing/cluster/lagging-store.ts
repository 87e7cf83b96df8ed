import { Below, type CoreStore } from '../storage/store.ts';
import type { Json } from '../wire/json.ts';
import { ForwardToActive } from './forward-to-active.ts';

/** Each node counts failed logins in its own memory. */
const inMemory = /\/lockout\//;

/**
 * A standby's data: a read-only view of the storage without the latest writes. A write throws, so that the request
 * is forwarded to the active node. The view is valid until the next write to the storage.
 */
export class LaggingStore implements CoreStore {
  readonly #now: CoreStore;
  readonly #before: ReadonlyMap<string, Json | undefined>;
  readonly #memory: Map<string, Json>;

  constructor(
    now: CoreStore,
    before: ReadonlyMap<string, Json | undefined>,
    /** The values that the node holds only in memory, by key. */
    memory: Map<string, Json>,
  ) {
    this.#now = now;
    this.#before = before;
    this.#memory = memory;
  }

  get<T extends Json = Json>(key: string): T | undefined {
    if (inMemory.test(key)) return this.#memory.get(key) as T | undefined;
    return this.#before.has(key) ? (this.#before.get(key) as T | undefined) : this.#now.get<T>(key);
  }

  put(key: string, value: Json): void {
    if (!inMemory.test(key)) throw new ForwardToActive();
    this.#memory.set(key, value);
  }

  /** A successful login does not reset the count of a standby, because the active node issues the token. */
  delete(key: string): void {
    if (!inMemory.test(key)) throw new ForwardToActive();
  }

  list(prefix: string): string[] {
    return [...new Set(this.keys(prefix).map(key => key.replace(/\/.*/s, '/')))];
  }

  keys(prefix: string): string[] {
    const keys = this.#now.keys(prefix);
    const changed = [...this.#before].filter(([key]) => key.startsWith(prefix));
    if (changed.length === 0) return keys;
    const known = new Set(keys);
    for (const [key, value] of changed) {
      if (value === undefined) known.delete(key.slice(prefix.length));
      else known.add(key.slice(prefix.length));
    }
    return [...known].sort();
  }

  deletePrefix(prefix: string): void {
    if (this.keys(prefix).length > 0) throw new ForwardToActive();
  }

  version(): number {
    return 1;
  }

  below(prefix: string): CoreStore {
    return new Below(this, prefix);
  }
}
