import { type ClusterKeys, type KeyStore, KeysExistError } from '../../../src/seal/stores/key-store.ts';

/** A key store in memory, which may fail as a disk does. */
export interface MemoryStore extends KeyStore {
  keys: ClusterKeys | undefined;
  /** `before`: nothing was written. `after`: it was, and the answer is lost. */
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
