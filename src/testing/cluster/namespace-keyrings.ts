/**
 * A restore does not reload the keyring of a namespace with its own seal. Until the namespace is sealed, a node
 * keeps encrypting with a key that the storage may no longer have.
 */
import type { Mount } from '../records/mount.ts';
import { namespacePrefix } from '../server/namespace-store.ts';
import type { ServerCore } from '../server/server-core.ts';
import { type KeyringTerm, openKeyring, openRootKey } from '../storage/barrier.ts';
import type { Storage } from '../storage/storage.ts';
import type { Json } from '../wire/json.ts';
import { multiErrorResponse } from '../wire/server-error.ts';
import type { FakeNode } from './world.ts';

/** For each entry that was encrypted with a key from before a restore, the storage has that key below this prefix. */
const lostKeys = 'core/lost-keys/';

/** Call it before a restore. */
export function keepNamespaceKeyrings({ group, state }: FakeNode): void {
  for (const [id, seal] of Object.entries(state.namespaceSeals)) {
    const store = group?.store.below(namespacePrefix({ id }));
    const keptTerms = seal.keptTerms ?? (store && storedTerms(store, seal.unsealKey));
    if (keptTerms) state.namespaceSeals[id] = { ...seal, keptTerms };
  }
}

/** Call it when the active node has stored its keyring, which every node then reloads. */
export function reloadNamespaceKeyring({ group, world }: FakeNode, { namespace: { id } }: ServerCore): void {
  for (const { state } of world.nodes.filter(node => node.group === group)) {
    const seal = state.namespaceSeals[id];
    if (seal?.keptTerms) state.namespaceSeals[id] = { ...seal, keptTerms: undefined };
  }
}

/** Returns the storage of a mount as this node decrypts and encrypts it. */
export function mountStorage(node: FakeNode, core: ServerCore, mount: Mount): Storage {
  const storage = core.mounts.storage(mount);
  const seal = node.state.namespaceSeals[core.namespace.id];
  if (seal?.unsealKey === undefined) return storage;
  const lost = core.store.below(`${lostKeys}${mount.uuid}/`);
  if (seal.keptTerms === undefined && lost.list('').length === 0) return storage;
  const stored = storedTerms(core.store, seal.unsealKey) ?? [];
  return new EncryptedStorage(storage, lost, seal.keptTerms ?? stored, stored);
}

function storedTerms(store: Storage, unsealKey: Uint8Array | undefined): readonly KeyringTerm[] | undefined {
  const rootKey = unsealKey && openRootKey(store, unsealKey);
  return rootKey && openKeyring(store, rootKey)?.terms;
}

class EncryptedStorage implements Storage {
  readonly #entries: Storage;
  readonly #lost: Storage;
  readonly #loaded: readonly KeyringTerm[];
  readonly #stored: readonly KeyringTerm[];

  constructor(
    entries: Storage,
    lost: Storage,
    loaded: readonly KeyringTerm[],
    stored: readonly KeyringTerm[],
  ) {
    this.#entries = entries;
    this.#lost = lost;
    this.#loaded = loaded;
    this.#stored = stored;
  }

  get<T extends Json = Json>(key: string): T | undefined {
    const used = this.#lost.get<KeyringTerm>(key);
    const known = used && this.#loaded[used.term - 1];
    if (used === undefined || known?.key === used.key) return this.#entries.get<T>(key);
    throw multiErrorResponse(
      known
        ? 'read failed: decryption failed: cipher: message authentication failed'
        : `read failed: no decryption key available for term ${used.term}`,
    );
  }

  put(key: string, value: Json): void {
    this.#entries.put(key, value);
    const newest = this.#loaded.at(-1);
    if (newest && newest.key !== this.#stored[newest.term - 1]?.key) this.#lost.put(key, newest);
    else this.#lost.delete(key);
  }

  delete(key: string): void {
    this.#entries.delete(key);
    this.#lost.delete(key);
  }

  deletePrefix(prefix: string): void {
    this.#entries.deletePrefix(prefix);
    this.#lost.deletePrefix(prefix);
  }

  list(prefix: string): string[] {
    return this.#entries.list(prefix);
  }

  keys(prefix: string): string[] {
    return this.#entries.keys(prefix);
  }

  below(prefix: string): Storage {
    return new EncryptedStorage(
      this.#entries.below(prefix),
      this.#lost.below(prefix),
      this.#loaded,
      this.#stored,
    );
  }
}
