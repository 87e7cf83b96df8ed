import { invariant } from './invariant-error.ts';

/** The state of a key: its version and its value. Version 0 means that it does not exist. */
export interface Held {
  readonly version: number;
  readonly word: string;
}

/** The outcome of a write, as its sender sees it. */
export type Written =
  | { readonly kind: 'confirmed'; readonly version: number }
  | { readonly kind: 'cas-mismatch' }
  | { readonly kind: 'not-done' }
  | { readonly kind: 'unknown' };

const nothing: Held = { version: 0, word: '' };

/**
 * The possible states of a set of KV v2 keys, given the responses so far. Each key has one state until a response is
 * lost.
 */
export class SecretModel {
  readonly #held = new Map<string, readonly Held[]>();
  /** The newest version that was read on a node, by node and key. */
  readonly #seen = new Map<string, number>();
  /** The pairs of node and key that have gone back to the restored version. Each may do so once. */
  #restored: Set<string> | undefined;

  heldBy(key: string): readonly Held[] {
    return this.#held.get(key) ?? [nothing];
  }

  wrote(key: string, word: string, cas: number | undefined, written: Written): void {
    const before = this.heldBy(key);
    const takes = before.filter(one => cas === undefined || one.version === cas);
    const after = takes.map(one => ({ version: one.version + 1, word }));
    switch (written.kind) {
      case 'not-done':
        return;
      case 'unknown':
        this.#held.set(key, [...before, ...after]);
        return;
      case 'cas-mismatch': {
        const others = before.filter(one => one.version !== cas);
        invariant(others.length > 0, `a write of ${key} with the right cas is not rejected`, { cas, before });
        this.#held.set(key, others);
        return;
      }
      case 'confirmed': {
        const created = after.filter(one => one.version === written.version);
        invariant(created.length > 0, `a confirmed write of ${key} increments the previous version`, {
          written,
          cas,
          before,
        });
        this.#held.set(key, created.slice(0, 1));
      }
    }
  }

  /** Records a read that the active node served. */
  read(key: string, found: Held): void {
    const same = this.heldBy(key).filter(one => one.version === found.version && one.word === found.word);
    invariant(same.length > 0, `${key} holds the last confirmed write`, {
      found,
      possible: this.heldBy(key),
    });
    this.#held.set(key, same.slice(0, 1));
  }

  /** Records a read that any node served. */
  readOn(node: string, key: string, { version }: Held): void {
    const place = `${node} ${key}`;
    const before = this.#seen.get(place) ?? 0;
    const restores = version < before && this.#restored !== undefined && !this.#restored.has(place);
    if (restores) this.#restored?.add(place);
    invariant(version >= before || restores, `reads of ${key} on ${node} do not go back in time`, {
      version,
      before,
    });
    this.#seen.set(place, version);
  }

  /** This node begins with empty data. */
  forget(node: string): void {
    for (const place of this.#seen.keys()) if (place.startsWith(`${node} `)) this.#seen.delete(place);
  }

  copy(): ReadonlyMap<string, readonly Held[]> {
    return new Map(this.#held);
  }

  /** A snapshot was restored, or `perhaps` was. */
  restored(snapshot: ReadonlyMap<string, readonly Held[]>, perhaps: boolean): void {
    // A node that was partitioned meanwhile still serves the earlier data until it reconnects.
    this.#restored = new Set();
    for (const key of new Set([...this.#held.keys(), ...snapshot.keys()])) {
      const then = snapshot.get(key) ?? [nothing];
      this.#held.set(key, perhaps ? [...this.heldBy(key), ...then] : then);
    }
  }
}
