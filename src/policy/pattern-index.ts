import { hasLowerPriority, type Wildcards } from '../hcl/index.ts';
import type { Spend } from './work-budget.ts';

interface Entry {
  readonly pattern: Wildcards;
}

type Query = Pick<Wildcards, 'segments' | 'isPrefix'>;

/** Finds the patterns that overlap a path or another pattern, without comparing it with all of them. */
export class PatternIndex<T extends Entry> {
  readonly #root: Branch<T>;
  readonly #spend: Spend;

  constructor(entries: readonly T[], spend: Spend = () => {}) {
    this.#spend = spend;
    const sorted = [...entries].sort((a, b) => (hasLowerPriority(a.pattern, b.pattern) ? 1 : -1));
    this.#root = new Branch(sorted, 0);
  }

  /**
   * Returns the accepted entry with the highest priority.
   *
   * @param accepts - Must check the overlap too, because the index only narrows down the candidates.
   * @param floor - Entries with a lower priority than this pattern are skipped.
   */
  find(query: Query, accepts: (entry: T) => boolean, floor?: Wildcards): T | undefined {
    let best: T | undefined;
    for (const { entries } of this.#narrow(query)) {
      for (const entry of entries) {
        this.#spend(query.segments.length + entry.pattern.segments.length);
        const rival = best?.pattern ?? floor;
        if (rival !== undefined && hasLowerPriority(entry.pattern, rival)) break;
        if (accepts(entry)) best = entry;
      }
    }
    return best;
  }

  /** Returns all accepted entries, in no particular order. `accepts` must check the overlap here too. */
  filter(query: Query, accepts: (entry: T) => boolean): T[] {
    return this.#narrow(query).flatMap(({ entries }) => entries.filter(accepts));
  }

  #narrow(query: Query): Branch<T>[] {
    let branches = [this.#root];
    for (let depth = 0; depth <= query.segments.length; depth++)
      branches = branches.flatMap(branch => branch.narrow(keyAt(query, depth), this.#spend));
    return branches;
  }
}

/** Encodes a segment so that two patterns can overlap at this depth only if one key starts with the other. */
function keyAt({ segments, isPrefix }: Query, depth: number): string {
  const segment = segments[depth];
  if (segment === undefined) return isPrefix ? '' : 'end';
  if (segment === '+') return '/';
  return isPrefix && depth === segments.length - 1 ? `/${segment}` : `/${segment}/`;
}

/**
 * A node of a trie of segments. Its children are grouped on demand, by as much of their key as a query
 * specifies. So a wildcard in a query leads to one merged child, instead of one for each name.
 */
class Branch<T extends Entry> {
  /** The highest priority first. */
  readonly entries: T[];
  readonly #depth: number;
  readonly #childrenByKeyLength = new Map<number, ReadonlyMap<string, Branch<T>>>();

  constructor(entries: T[], depth: number) {
    this.entries = entries;
    this.#depth = depth;
  }

  /** Returns the branches whose entries can overlap a query that has this key. */
  narrow(key: string, spend: Spend): Branch<T>[] {
    spend(4 + (this.entries.length <= 1 ? 0 : key.length));
    if (this.entries.length <= 1) return [this];
    // No key extends that of a complete name, so names of all lengths can share one grouping.
    const keyLength = key !== '/' && key.endsWith('/') ? Number.POSITIVE_INFINITY : key.length;
    const children = this.#childrenByKeyLength.get(keyLength) ?? this.#group(keyLength, spend);
    const found: Branch<T>[] = [];
    for (let length = key.length; length >= 0; length--) {
      const child = children.get(key.slice(0, length));
      if (child !== undefined) found.push(child);
    }
    return found;
  }

  #group(keyLength: number, spend: Spend): ReadonlyMap<string, Branch<T>> {
    const children = new Map<string, Branch<T>>();
    for (const entry of this.entries) {
      const key = keyAt(entry.pattern, this.#depth).slice(0, keyLength);
      // A new branch is charged for the memory that it keeps.
      spend(children.has(key) ? 4 : 100);
      const child = children.get(key) ?? new Branch<T>([], this.#depth + 1);
      child.entries.push(entry);
      children.set(key, child);
    }
    this.#childrenByKeyLength.set(keyLength, children);
    return children;
  }
}
