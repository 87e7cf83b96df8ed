import { hasLowerPriority, matches, type Wildcards, wildcardsOf } from '../hcl/index.ts';
import type { PolicyBlock } from './read-policy.ts';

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
  readonly #byPath = new Map<string, Grant>();
  /** The grants whose path has wildcards, the highest priority first. */
  readonly patterns: readonly Grant[];

  constructor(blocks: readonly PolicyBlock[]) {
    for (const block of blocks) {
      const { path, capabilities } = block;
      const all = [...this.of(path), ...capabilities];
      this.#byPath.set(path, {
        path,
        pattern: wildcardsOf(path),
        blocks: [...this.blocksOf(path), block],
        capabilities: new Set(all.includes('deny') ? ['deny'] : all),
      });
    }
    this.patterns = [...this.#byPath.values()]
      .filter(({ pattern }) => pattern.isPrefix || pattern.wildcards > 0)
      .sort((a, b) => (hasLowerPriority(a.pattern, b.pattern) ? 1 : -1));
  }

  /** The capabilities of the blocks with exactly this path. */
  of(path: string): ReadonlySet<string> {
    return this.#byPath.get(path)?.capabilities ?? new Set();
  }

  blocksOf(path: string): readonly PolicyBlock[] {
    return this.#byPath.get(path)?.blocks ?? [];
  }

  /** The grant that applies to a request. */
  at(path: string): Grant | undefined {
    const parts = path.split('/');
    return this.#byPath.get(path) ?? this.patterns.find(({ pattern }) => matches(pattern, parts));
  }
}

export function allowsAnything(capabilities: Iterable<string>): boolean {
  return [...capabilities].some(name => name !== 'deny' && name !== 'sudo');
}
