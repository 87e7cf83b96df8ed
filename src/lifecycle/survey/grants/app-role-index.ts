import { matches, type Wildcards, wildcardsOf } from '../../../hcl/index.ts';
import { PatternIndex } from '../../../policy/pattern-index.ts';
import type { SeenList } from '../seen.ts';
import type { SurveyedAppRole } from '../types/credentials.ts';

interface IndexedRole {
  readonly entry: SeenList<SurveyedAppRole>[number];
  readonly position: number;
  /** The paths that create a secret ID. */
  readonly endpoints: readonly string[];
}

/** Finds the AppRoles whose secret IDs a policy can create, without comparing each policy with each role. */
export class AppRoleIndex {
  readonly #endpoints: PatternIndex<{ readonly pattern: Wildcards; readonly role: IndexedRole }>;
  readonly #unseen: Set<IndexedRole>;
  readonly #byPattern = new Map<string, Set<IndexedRole>>();
  readonly #deleted = new Set<IndexedRole>();

  /** @param namespace - The namespace of the roles, relative to that of the policies. */
  constructor(namespace: string, entries: SeenList<SurveyedAppRole>) {
    const roles = entries.map((entry, position) => ({
      entry,
      position,
      endpoints: ['secret-id', 'custom-secret-id'].map(name => `${namespace}${entry.path}/${name}`),
    }));
    this.#unseen = new Set(roles.filter(({ entry }) => entry.unseen !== undefined));
    this.#endpoints = new PatternIndex(
      roles.flatMap(role => role.endpoints.map(path => ({ pattern: wildcardsOf(path), role }))),
    );
  }

  /**
   * Yields the roles with an endpoint that a pattern matches, in the survey's order. It includes every entry that
   * the survey could not read, because that may stand for a whole list of roles.
   */
  matching(patterns: readonly string[]): Iterable<IndexedRole> {
    const sets = [this.#unseen, ...patterns.map(pattern => this.#rolesOf(pattern))];
    return mergeSorted(sets.map(roles => this.#remaining(roles)));
  }

  /** Omits a role from later results, so that a wildcard that many policies share visits it only once. */
  delete(role: IndexedRole): void {
    this.#deleted.add(role);
  }

  #rolesOf(pattern: string): Set<IndexedRole> {
    let roles = this.#byPattern.get(pattern);
    if (roles === undefined) {
      const query = wildcardsOf(pattern);
      const found = this.#endpoints.filter(query, endpoint => matches(query, endpoint.pattern.segments));
      roles = new Set(found.map(({ role }) => role).sort((a, b) => a.position - b.position));
      this.#byPattern.set(pattern, roles);
    }
    return roles;
  }

  *#remaining(roles: Set<IndexedRole>): Generator<IndexedRole> {
    for (const role of roles)
      if (this.#deleted.has(role)) roles.delete(role);
      else yield role;
  }
}

/** Merges lazily, because a search ends at the first administrator role. */
function* mergeSorted(lists: readonly Iterable<IndexedRole>[]): Generator<IndexedRole, void> {
  if (lists.length <= 1) return yield* lists[0] ?? [];
  const half = lists.length >> 1;
  const others = mergeSorted(lists.slice(half));
  let other = others.next();
  for (const role of mergeSorted(lists.slice(0, half))) {
    for (; !other.done && other.value.position < role.position; other = others.next()) yield other.value;
    yield role;
  }
  for (; !other.done; other = others.next()) yield other.value;
}
