import { matches, type Wildcards, wildcardsOf } from '../hcl/index.ts';
import { PatternIndex } from './pattern-index.ts';
import { canOverlap } from './patterns.ts';
import type { PolicyBlock } from './read-policy.ts';
import type { Spend } from './work-budget.ts';

/** The blocks of one path, merged as the servers merge them. */
export interface Grant {
  readonly path: string;
  readonly pattern: Wildcards;
  readonly blocks: readonly PolicyBlock[];
  /** If any block has `deny`, this contains only `deny`. */
  readonly capabilities: ReadonlySet<string>;
}

/** Resolves a request path to the one grant that applies to it, by the servers' priority rules. */
export class Grants {
  readonly #byPath = new Map<string, Grant & { readonly blocks: PolicyBlock[] }>();
  readonly #patterns: PatternIndex<Grant>;
  /** The grants that could override a `deny`: they have wildcards, and allow an operation. */
  readonly allowingPatterns: PatternIndex<Grant>;
  /** Charges work that may grow faster than the policy. It throws if the caller's budget is exhausted. */
  readonly spend: Spend;

  constructor(blocks: readonly PolicyBlock[], spend: Spend = () => {}) {
    this.spend = spend;
    for (const block of blocks) {
      const { path, capabilities } = block;
      const all = [...this.of(path), ...capabilities];
      const merged: PolicyBlock[] = this.#byPath.get(path)?.blocks ?? [];
      merged.push(block);
      this.#byPath.set(path, {
        path,
        pattern: wildcardsOf(path),
        blocks: merged,
        capabilities: new Set(all.includes('deny') ? ['deny'] : all),
      });
    }
    const patterns = [...this.#byPath.values()].filter(
      ({ pattern }) => pattern.isPrefix || pattern.wildcards > 0,
    );
    this.#patterns = new PatternIndex(patterns, spend);
    this.allowingPatterns = new PatternIndex(
      patterns.filter(({ pattern, capabilities }) => allowsAnything(capabilities) && canOverlap(pattern)),
      spend,
    );
  }

  /** The capabilities of the blocks with exactly this path. */
  of(path: string): ReadonlySet<string> {
    return this.#byPath.get(path)?.capabilities ?? new Set();
  }

  blocksOf(path: string): readonly PolicyBlock[] {
    const blocks = this.#byPath.get(path)?.blocks ?? [];
    this.spend(blocks.length);
    return blocks;
  }

  /** The grant that applies to a request. */
  at(path: string): Grant | undefined {
    const segments = path.split('/');
    return (
      this.#byPath.get(path) ??
      this.#patterns.find({ segments, isPrefix: false }, ({ pattern }) => matches(pattern, segments))
    );
  }
}

export function allowsAnything(capabilities: Iterable<string>): boolean {
  return [...capabilities].some(name => name !== 'deny' && name !== 'sudo');
}
