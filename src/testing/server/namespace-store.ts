import type { Namespace } from '../records/namespace.ts';
import type { Storage } from '../storage/storage.ts';
import { rootNamespace } from './root-namespace.ts';

/** A namespace as it is stored. */
export type NamespaceEntry = Namespace & {
  readonly uuid: string;
  readonly custom_metadata: Readonly<Record<string, string>>;
  /** The key that unlocks it, while it is locked. */
  readonly unlockKey: string | null;
};

/**
 * Whether the content of a namespace is accessible. A sealed one is `unread` if it was never unsealed, and
 * `unloaded` if it has no seal of its own and was sealed anyway.
 */
export type Closure = 'open' | 'sealed' | 'unread' | 'unloaded';

const prefix = 'core/namespaces/';

/** The prefix of everything that a namespace stores. */
export function namespacePrefix({ id }: Pick<Namespace, 'id'>): string {
  return `ns/${id}/`;
}

/** The namespaces of a cluster, by full path. */
export class NamespaceStore {
  readonly #store: Storage;
  /** The state of a namespace on the node that serves the request. */
  closure: (namespace: Namespace) => Closure = () => 'open';

  constructor(store: Storage) {
    this.#store = store;
  }

  isSealed(namespace: Namespace): boolean {
    const closure = this.closure(namespace);
    return closure === 'sealed' || closure === 'unread';
  }

  /** Why tokens of the namespace cannot be read. */
  unreadable(namespace: Namespace): string | undefined {
    if (!this.isSealed(namespace)) return undefined;
    return `failed to read ${this.closure(namespace) === 'unread' ? 'salt' : 'entry'}: Vault is sealed`;
  }

  get any(): boolean {
    return this.#store.list(prefix).length > 0;
  }

  /** `path` ends with `/`. Namespaces below a sealed one are not found. */
  at(path: string): NamespaceEntry | undefined {
    return this.#closedOn(parentOf(path)) ? undefined : this.#stored(path);
  }

  #stored(path: string): NamespaceEntry | undefined {
    return this.#store.get<NamespaceEntry>(prefix + path);
  }

  #closedOn(path: string): boolean {
    if (path === '') return false;
    const entry = this.#stored(path);
    return (entry !== undefined && this.closure(entry) !== 'open') || this.#closedOn(parentOf(path));
  }

  byId(id: string): NamespaceEntry | undefined {
    return this.below(rootNamespace).find(entry => entry.id === id);
  }

  /** All namespaces below one, parents first. */
  below(parent: Namespace): readonly NamespaceEntry[] {
    const paths = this.#store.keys(prefix + parent.path);
    return paths
      .map(path => this.at(parent.path + path))
      .filter(entry => entry !== undefined && entry.id !== parent.id) as NamespaceEntry[];
  }

  childrenOf(parent: Namespace): readonly NamespaceEntry[] {
    return this.below(parent).filter(({ path }) => path.slice(parent.path.length).split('/').length === 2);
  }

  put(entry: NamespaceEntry): void {
    this.#store.put(prefix + entry.path, entry);
  }

  remove(entry: NamespaceEntry): void {
    this.#store.delete(prefix + entry.path);
    this.#store.deletePrefix(namespacePrefix(entry));
  }

  knows({ id, path }: Namespace): boolean {
    return id === rootNamespace.id || this.at(path)?.id === id;
  }

  /** A namespace and all below it, children first, sealed or not. */
  tree(root: Namespace): readonly NamespaceEntry[] {
    const paths = this.#store.keys(prefix + root.path);
    return paths
      .map(path => this.#stored(root.path + path))
      .filter(entry => entry !== undefined)
      .sort((one, other) => other.path.length - one.path.length);
  }

  /** Follows a path as long as its next segment is a namespace. */
  resolve(start: Namespace, path: string): { readonly namespace: Namespace; readonly rest: string } {
    let namespace = start;
    let rest = path;
    for (;;) {
      const end = rest.indexOf('/');
      const next = end === -1 ? undefined : this.at(namespace.path + rest.slice(0, end + 1));
      if (next === undefined) return { namespace, rest };
      namespace = { id: next.id, path: next.path };
      rest = rest.slice(end + 1);
    }
  }

  /** The nearest locked namespace: this one, or one above it. */
  lockedAbove(namespace: Namespace): NamespaceEntry | undefined {
    const segments = namespace.path.split('/').slice(0, -1);
    for (let length = 1; length <= segments.length; length++) {
      const entry = this.at(`${segments.slice(0, length).join('/')}/`);
      if (entry?.unlockKey != null) return entry;
    }
    return undefined;
  }
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/', path.length - 2) + 1);
}
