interface Lease {
  readonly id: string;
  readonly batch?: { readonly parent: string };
}

/**
 * Finds the leases of a token's batch children. It is built from the stored leases, so snapshots need not hold it. The
 * storage decides whether a lease still exists.
 */
export class BatchLeaseIndex {
  readonly #stored: () => readonly Lease[];
  /** `undefined` until it is built from the storage. */
  #byParent: Map<string, Set<string>> | undefined;

  constructor(stored: () => readonly Lease[]) {
    this.#stored = stored;
  }

  add({ id, batch }: Lease): void {
    if (batch?.parent)
      this.#byParent?.set(batch.parent, (this.#byParent.get(batch.parent) ?? new Set<string>()).add(id));
  }

  remove({ id, batch }: Lease): void {
    if (batch === undefined) return;
    const ids = this.#byParent?.get(batch.parent);
    if (ids?.delete(id) && ids.size === 0) this.#byParent?.delete(batch.parent);
  }

  idsOf(parent: string): readonly string[] {
    if (this.#byParent === undefined) {
      this.#byParent = new Map();
      for (const lease of this.#stored()) this.add(lease);
    }
    return [...(this.#byParent.get(parent) ?? [])].sort();
  }

  /** Called when the storage was replaced. */
  forget(): void {
    this.#byParent = undefined;
  }
}
