/** Key stores for files and Kubernetes, and sources that read key shares from files or a terminal. */

export { type HolderFiles, type HolderFilesOptions, holderFiles } from './holder-files.ts';
export { type HolderList, readHolderList } from './holder-list.ts';
export type { AgeHolder, Holder, PassphraseHolder, PgpHolder } from './holders.ts';
export { type KeyFile, keyFile } from './key-file.ts';
export type { KubernetesKeyStoreOptions } from './kubernetes/connection.ts';
export { kubernetesKeyStore } from './kubernetes/kubernetes-key-store.ts';
export { type PromptSharesOptions, promptShares } from './prompt-shares.ts';
export { shareFiles } from './share-files.ts';
