import { type ClusterKeys, type KeyStore, KeysExistError } from '../../../src/seal/stores/key-store.ts';
import { shareCheck } from '../../../src/seal/stores/share-check.ts';
import { parseShare } from '../../../src/shamir/share-text.ts';

/** A key store in memory, which may fail as a disk does. */
export interface MemoryStore extends KeyStore {
  keys: ClusterKeys | undefined;
  /** `before`: the save fails before the write. `after`: the keys are written, and the save still fails. */
  fails: 'before' | 'after' | undefined;
  /** Only the holders can read it. */
  sealed: boolean;
}

export function memoryStore(): MemoryStore {
  const store: MemoryStore = {
    name: 'memory',
    keys: undefined,
    fails: undefined,
    sealed: false,
    async prepare() {
      if (store.keys !== undefined) throw new KeysExistError('memory', 'holds keys already');
    },
    async save(keys) {
      if (store.fails === 'before') throw new Error('disk full');
      store.keys = structuredClone(keys);
      if (store.fails === 'after') throw new Error('disk gone');
    },
    async load() {
      return store.sealed ? undefined : store.keys;
    },
  };
  return store;
}

/** A key store in memory that only the holders can read, and that has check codes, as `holderFiles` with age. */
export function envelopeStore(): MemoryStore {
  const store = memoryStore();
  const loadChecks = () => Promise.all((store.keys?.keys ?? []).map(key => shareCheck(parseShare(key))));
  return Object.assign(store, { sealed: true, loadChecks });
}

/** Yields the shares that the store has by then, as their holders do. */
export async function* savedIn(store: MemoryStore | Pick<KeyStore, 'load'>): AsyncGenerator<string> {
  const saved = 'keys' in store ? store.keys : await store.load();
  yield* saved?.keys ?? [];
}
