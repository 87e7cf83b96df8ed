import { nodeOf } from '../../cluster/node-of.ts';
import type { PublishedKey } from '../../cluster/world.ts';
import type { Call } from '../../endpoint/engine.ts';
import type { JwtConfig } from './config-record.ts';

/** What one node has fetched for one mount, by URL. */
export interface KeyCache {
  readonly keys: Map<string, readonly PublishedKey[]>;
  /** Vault 2 keeps the key IDs of `jwks_pairs` apart from the keys, and refreshes them separately. */
  readonly kids: Map<string, readonly string[]>;
}

// A node holds its root key in memory until it is sealed, restarted or reset, which is also the lifetime of its caches.
const caches = new WeakMap<object, Map<string, KeyCache & { readonly validFor: string }>>();

/** The cache of a mount. It starts empty after a write of the configuration, and after an election. */
export function keyCacheOf(call: Pick<Call, 'node' | 'mount'>, config: JwtConfig): KeyCache {
  const { id, state, group } = nodeOf(call);
  const memory = state.rootKey ?? state;
  const byMount = caches.get(memory) ?? new Map();
  caches.set(memory, byMount);
  const [name, validFor] = [`${id} ${call.mount.uuid}`, `${config.revision} ${group?.state.term}`];
  if (byMount.get(name)?.validFor !== validFor)
    byMount.set(name, { validFor, keys: new Map(), kids: new Map() });
  return byMount.get(name);
}
