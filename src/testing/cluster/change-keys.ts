import { rootNamespace } from '../server/root-namespace.ts';
import type { ServerCore } from '../server/server-core.ts';
import {
  type Keyring,
  openKeyring,
  putKeyring,
  putRecoveryKey,
  putRootKey,
  putSealConfig,
  putUnsealKeyCopy,
  type SealConfig,
} from '../storage/barrier.ts';
import type { Storage } from '../storage/storage.ts';
import { absentMembers, keepSealRecords } from './local-seal-records.ts';
import { reloadNamespaceKeyring } from './namespace-keyrings.ts';
import { namespaceKeys } from './namespace-seals.ts';
import type { FakeNode } from './world.ts';

/** The keys of an unsealed node's cluster, or of an unsealed namespace with its own seal. */
export interface KeysInUse {
  readonly store: Storage;
  /** The number of writes to the cluster's storage so far. */
  readonly writes: number;
  readonly keyring: Keyring;
  readonly newest: Keyring['terms'][number];
  readonly unsealKey: Uint8Array;
  readonly rootKey: Uint8Array;
}

/** @param core - The owner of the keys: the server by default, or a namespace. */
export function keysInUse(node: FakeNode, core?: ServerCore): KeysInUse | undefined {
  const { group, state } = node;
  if (group === undefined) return undefined;
  const own = core !== undefined && core.namespace.id !== rootNamespace.id;
  const store = own ? core.store : group.store;
  const { unsealKey, rootKey } = (own ? namespaceKeys(node, core) : state) ?? {};
  if (unsealKey === undefined || rootKey === undefined) return undefined;
  const stored = openKeyring(store, rootKey);
  const terms = own ? state.namespaceSeals[core.namespace.id]?.keptTerms : undefined;
  const keyring = stored && terms ? { ...stored, terms } : stored;
  const newest = keyring?.terms.at(-1);
  return keyring && newest && { store, writes: group.store.writes, keyring, newest, unsealKey, rootKey };
}

/** Replaces the key that the shares reconstruct: the recovery key, or the unseal key and the root key with it. */
export function changeSharedKey(node: FakeNode, config: SealConfig, key: Uint8Array): void {
  const { group, state, world } = node;
  const keys = keysInUse(node);
  if (keys === undefined || group === undefined) return;
  keepSealRecords(world, group);
  state.seal = { ...config, type: state.configured.seal.type };
  putSealConfig(keys.store, state.seal);
  if (node.unsealsItself) {
    putRecoveryKey(keys.store, keys.unsealKey, key, world.random);
    return;
  }
  putUnsealKeyCopy(keys.store, key, keys.newest.term);
  putKeys(node, keys, key);
}

/** Replaces the root key. The unseal key and its shares stay valid. */
export function changeRootKey(node: FakeNode, core: ServerCore): void {
  const keys = keysInUse(node, core);
  if (keys === undefined) return;
  if (core.namespace.id === rootNamespace.id) putKeys(node, keys, keys.unsealKey);
  else putNewRootKey(node, keys, keys.unsealKey);
}

/** Adds a key for future writes. Earlier data stays readable. */
export function changeKeyringKey(node: FakeNode, core: ServerCore): void {
  const keys = keysInUse(node, core);
  if (keys === undefined) return;
  const { store, writes, keyring, newest, rootKey } = keys;
  const { facts } = node;
  const { random, clock } = node.world;
  const term = {
    term: newest.term + 1,
    key: random.bytes(32).toBase64(),
    installMs: clock.now(),
    // OpenBao counts both writes below against the old key. Vault counts one of them against the new key.
    sinceWrites: writes + (facts.openbao ? 2 : 1),
  };
  putKeyring(store, rootKey, random, { ...keyring, terms: [...keyring.terms, term] });
  reloadNamespaceKeyring(node, core);
  if (node.group === undefined || core.namespace.id !== rootNamespace.id) return;
  for (const { state } of absentMembers(node.world, node.group))
    state.missedRotation ??= { term: term.term, atMs: term.installMs };
}

function putNewRootKey(
  { world: { random } }: FakeNode,
  { store, keyring }: KeysInUse,
  unsealKey: Uint8Array,
): Uint8Array {
  const rootKey = random.bytes(32);
  putRootKey(store, unsealKey, rootKey, random);
  putKeyring(store, rootKey, random, keyring);
  return rootKey;
}

function putKeys(node: FakeNode, keys: KeysInUse, unsealKey: Uint8Array): void {
  const rootKey = putNewRootKey(node, keys, unsealKey);
  const { group, world } = node;
  // Unsealed standbys get the new keys immediately.
  for (const { state } of world.nodes.filter(
    one => one.group === group && !one.state.sealed && !one.state.oldRecords,
  )) {
    state.unsealKey = unsealKey;
    state.rootKey = rootKey;
  }
}
