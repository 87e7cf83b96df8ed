import { InvalidInputError } from '../../core/errors.ts';
import type { InitResult } from '../../sys/routes.ts';
import type { KeyMark } from '../marks/key-mark.ts';

/** The keys of a cluster as servers return them. A rekey makes no root token; a KMS seal has recovery keys instead. */
export type ClusterKeys = Partial<InitResult>;

/** The shares that a store is made for. */
export interface KeyStoreScheme {
  readonly secret_shares: number;
  readonly secret_threshold: number;
  readonly pgp_keys?: readonly string[];
}

/** A durable place for the keys of one cluster. */
export interface KeyStore {
  /** For messages and reports: a path or an address, never a secret. */
  readonly name: string;
  /** Set by a store that can keep only one scheme. A plan with another one is refused before any keys are made. */
  readonly init?: KeyStoreScheme | undefined;
  /** `false` for a store that drops the root token. */
  readonly keepsRootToken?: boolean | undefined;
  /** `true` while `prepare` or `save` would wait for a person. `keyStores` then sets no time limit. */
  readonly asksPeople?: boolean | undefined;
  /**
   * Proves that keys can be written here and read back, before they exist. Refuses a place that holds keys already:
   * keys are never written over other keys.
   *
   * @throws {@link KeysExistError} when keys are there.
   */
  prepare(options?: { readonly signal?: AbortSignal | undefined }): Promise<void>;
  /**
   * Returns only when the keys are durable and were read back. Saving the same keys again is no error: procedures retry
   * after a transient error, such as one with `retryable: true`.
   */
  save(keys: ClusterKeys): Promise<void>;
  /** The stored keys; `undefined` when there are none, or when only their holders can open them. */
  load(): Promise<ClusterKeys | undefined>;
  /** Records which cluster, seal and generation the saved keys belong to. It never changes the keys. */
  saveMark?(mark: KeyMark): Promise<void>;
  /** The mark of the saved keys; `undefined` when it is unknown. */
  loadMark?(): Promise<KeyMark | undefined>;
  /** The `shareCheck` of each saved share, from a store that only holders can open. Empty when they are unknown. */
  loadChecks?(): Promise<readonly string[]>;
  /** Names the cluster that the keys will unseal. A store inside that cluster then refuses `prepare` and `save`. */
  excludeCluster?(clusterId: string): Promise<void>;
  /** Returns whether the keys that are there were saved for other people than those of this store. */
  hasOtherHolders?(): Promise<boolean>;
}

export function isKeyStore(value: unknown): value is KeyStore {
  const { prepare, save, load } = (value ?? {}) as Partial<KeyStore>;
  return [prepare, save, load].every(method => typeof method === 'function');
}

/** The place holds keys already, so no others are written there. Nothing was changed. */
export class KeysExistError extends InvalidInputError {
  override readonly name: string = 'KeysExistError';
}

export function keysExist(name: string): KeysExistError {
  return new KeysExistError(name, 'holds keys already; keys are never written over other keys');
}
