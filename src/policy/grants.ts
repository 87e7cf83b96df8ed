import { isWeaker, matches, type Wildcards, wildcardsOf } from '../hcl/index.ts';
import type { PolicyBlock } from './read-policy.ts';

/** The blocks of one path, merged as the servers merge them. */
export interface Grant {
  readonly path: string;
  readonly pattern: Wildcards;
  readonly blocks: readonly PolicyBlock[];
  /** Only `deny`, if any block has it. */
  readonly capabilities: ReadonlySet<string>;
}

/** Finds the one block that decides about a path. */
export class Grants {
  readonly #byPath = new Map<string, Grant>();
  /** Those with wildcards, the one with the highest priority first. */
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
      .sort((a, b) => (isWeaker(a.pattern, b.pattern) ? 1 : -1));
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
