import type { KeyStore } from '../key-store.ts';

/** Wraps the promise of a store. If it rejects, that counts as one failed store, and the others continue. */
export function pendingStore(store: Promise<KeyStore>, at: number): KeyStore {
  let open: KeyStore | undefined;
  store.then(
    opened => {
      open = opened;
    },
    () => {}, // Each method rethrows this error.
  );
  return {
    get name() {
      return open?.name ?? `stores[${at}]`;
    },
    get init() {
      return open?.init;
    },
    get keepsRootToken() {
      return open?.keepsRootToken;
    },
    get asksPeople() {
      return open?.asksPeople;
    },
    prepare: async call => await (await store).prepare(call),
    save: async keys => await (await store).save(keys),
    load: async () => await (await store).load(),
    saveMark: async mark => await (await store).saveMark?.(mark),
    loadMark: async () => await (await store).loadMark?.(),
    loadChecks: async () => (await (await store).loadChecks?.()) ?? [],
    excludeCluster: async clusterId => await (await store).excludeCluster?.(clusterId),
    hasOtherHolders: async () => (await (await store).hasOtherHolders?.()) ?? false,
  };
}
