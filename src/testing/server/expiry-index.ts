import { lowerBound } from '../storage/lower-bound.ts';

/** The stored tokens or leases. */
export interface Expiring {
  ids(): readonly string[];
  /** `undefined` for one that was deleted, or that never expires. */
  expiryOf(id: string): number | undefined;
  revoke(id: string): void;
}

interface Expiry {
  readonly id: string;
  readonly atMs: number;
}

/** Finds what has expired without reading the whole storage. The storage decides, because an entry may be outdated. */
export class ExpiryIndex {
  readonly #stored: Expiring;
  /** The earliest first. `undefined` until it is built from the storage. */
  #entries: Expiry[] | undefined;
  /** Renewals and revocations leave outdated entries behind, so the index is built again beyond this length. */
  #maxLength = 0;
  /** Nothing expires before this time. 0: not known. */
  nextMs = 0;

  constructor(stored: Expiring) {
    this.#stored = stored;
  }

  add(id: string, atMs: number): void {
    this.nextMs = Math.min(this.nextMs, atMs);
    const entries = this.#entries;
    if (entries === undefined || entries.length > this.#maxLength) this.#entries = undefined;
    else entries.splice(countDue(entries, atMs), 0, { id, atMs });
  }

  /** Revokes what is due, in the order of the IDs. If a revocation throws, the rest stays due. */
  expire(nowMs: number): void {
    const before = this.#sorted();
    const due = before.slice(0, countDue(before, nowMs)).sort((one, other) => (one.id < other.id ? -1 : 1));
    for (const entry of due) if (this.#isCurrent(entry)) this.#stored.revoke(entry.id);
    // A listener may have added an entry, or replaced the storage.
    const after = this.#sorted();
    const first = after.findIndex(entry => this.#isCurrent(entry));
    after.splice(0, first === -1 ? after.length : first);
    this.nextMs = after[0]?.atMs ?? Number.POSITIVE_INFINITY;
  }

  /** Called when the storage was replaced. */
  forget(): void {
    this.#entries = undefined;
    this.nextMs = 0;
  }

  #isCurrent({ id, atMs }: Expiry): boolean {
    return this.#stored.expiryOf(id) === atMs;
  }

  #sorted(): Expiry[] {
    if (this.#entries !== undefined) return this.#entries;
    this.#entries = this.#stored.ids().flatMap(id => {
      const atMs = this.#stored.expiryOf(id);
      return atMs === undefined ? [] : { id, atMs };
    });
    this.#maxLength = 2 * this.#entries.length + 100;
    return this.#entries.sort((one, other) => one.atMs - other.atMs);
  }
}

function countDue(entries: readonly Expiry[], nowMs: number): number {
  return lowerBound(entries, ({ atMs }) => atMs <= nowMs);
}
