/** Key stores, which keep the keys of a cluster. Those that use the file system are in `node/keys`. */
export { type AskSharesOptions, askShares, type ShareQuestion } from './ask-shares.ts';
export { KeysNotStoredError } from './combined/save.ts';
export { type ClusterKeys, type KeyStore, type KeyStoreScheme, KeysExistError } from './key-store.ts';
export { type KeyStoreProblem, type KeyStoresOptions, keyStores } from './key-stores.ts';
export { checkClusterKeys, parseClusterKeys } from './parse-cluster-keys.ts';
export { shareCheck } from './share-check.ts';
export { storedShares } from './stored-shares.ts';
export { vaultKeyStore } from './vault-key-store.ts';
