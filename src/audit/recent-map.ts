import type { AuditLogEntry } from './entry.ts';

const generationSize = 20_000;

/**
 * A map with bounded memory, for logs of any length. It keeps at least the last 20,000 keys that were set,
 * and never more than twice as many.
 */
export class RecentMap<Value> {
  #young = new Map<string, Value>();
  #old = new Map<string, Value>();

  get(key: string): Value | undefined {
    return this.#young.get(key) ?? this.#old.get(key);
  }

  set(key: string, value: Value): void {
    if (this.#young.set(key, value).size < generationSize) return;
    this.#old = this.#young;
    this.#young = new Map();
  }
}

/**
 * Returns a predicate that is true for the first entry that it sees of each request. That can be the request
 * or the response entry, because either may be missing from a log.
 */
export function oncePerRequest(): (entry: AuditLogEntry) => boolean {
  const seen = new RecentMap<true>();
  return ({ type, request: { id } }) => {
    if (!id) return type === 'request';
    if (seen.get(id)) return false;
    seen.set(id, true);
    return true;
  };
}
