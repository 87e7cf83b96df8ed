import type { Namespace } from '../records/namespace.ts';
import type { Closure } from '../server/namespace-store.ts';
import { rootNamespace } from '../server/root-namespace.ts';
import type { ServerCore } from '../server/server-core.ts';
import {
  combineParts,
  initializeBarrier,
  openRootKey,
  type SealConfig,
  sealConfig,
} from '../storage/barrier.ts';
import type { JsonObject } from '../wire/json.ts';
import { errorResponse } from '../wire/server-error.ts';
import { sameBytes } from './key-ceremony.ts';
import type { NamespaceSeal } from './node-state.ts';
import type { FakeNode } from './world.ts';

const closed: NamespaceSeal = {
  parts: [],
  nonce: '',
  unsealKey: undefined,
  wasOpen: false,
  unloaded: false,
};

const sealOf = (node: FakeNode, { id }: Namespace): NamespaceSeal => node.state.namespaceSeals[id] ?? closed;

/** Whether the namespace has its own seal. */
function isSealable(core: ServerCore, namespace: Namespace): boolean {
  return sealConfig(core.of(namespace).store) !== undefined;
}

export function closureOf(node: FakeNode, namespace: Namespace): Closure {
  if (namespace.id === rootNamespace.id) return 'open';
  const seal = sealOf(node, namespace);
  if (seal.unsealKey !== undefined) return 'open';
  if (isSealable(node.core, namespace)) return seal.wasOpen ? 'sealed' : 'unread';
  return seal.unloaded ? 'unloaded' : 'open';
}

/** Gives a new namespace its own seal. It stays sealed. */
export function sealNewNamespace(
  node: FakeNode,
  core: ServerCore,
  namespace: Namespace,
  config: SealConfig,
): readonly Uint8Array[] {
  const { random, clock } = node.world;
  return initializeBarrier(core.of(namespace).store, config, random, clock.now()).shares;
}

export function closeNamespace(node: FakeNode, core: ServerCore, namespace: Namespace): void {
  const unloaded = !isSealable(core, namespace);
  const { wasOpen } = sealOf(node, namespace);
  for (const other of node.world.nodes) {
    if (other === node || (other.group === node.group && sealOf(other, namespace).unsealKey))
      other.state.namespaceSeals[namespace.id] = { ...closed, wasOpen, unloaded };
  }
}

export function forgetNamespace({ group, world }: FakeNode, { id }: Namespace): void {
  for (const node of world.nodes) if (node.group === group) delete node.state.namespaceSeals[id];
}

/** A node that is no longer active loads the mounts again. */
export function reloadNamespaces({ state }: FakeNode): void {
  for (const [id, seal] of Object.entries(state.namespaceSeals)) {
    if (seal.unloaded) delete state.namespaceSeals[id];
  }
}

/** Accepts one share, and unseals the namespace at the threshold. Throws an `ErrorResponse` if that fails. */
export function addNamespacePart(
  node: FakeNode,
  core: ServerCore,
  namespace: Namespace,
  part: Uint8Array,
): void {
  const { namespaceSeals } = node.state;
  const seal = sealOf(node, namespace);
  const store = core.of(namespace).store;
  const threshold = sealConfig(store)?.threshold ?? 0;
  if (seal.unsealKey !== undefined || seal.parts.some(known => sameBytes(known, part))) return;
  const parts = [...seal.parts, part];
  if (parts.length < threshold) {
    namespaceSeals[namespace.id] = { ...seal, parts, nonce: seal.nonce || node.world.random.uuid() };
    return;
  }
  const { wasOpen } = seal;
  namespaceSeals[namespace.id] = { ...closed, wasOpen };
  const combined = combineParts(parts, threshold);
  if ('problem' in combined) {
    throw errorResponse(`invalid key: failed to compute combined key: ${combined.problem}`);
  }
  const { key } = combined;
  if (![16, 24, 32].includes(key.length)) {
    throw errorResponse(
      `invalid key: failed to setup unseal key: crypto/aes: invalid key size ${key.length}`,
    );
  }
  if (openRootKey(store, key) === undefined) {
    throw errorResponse(
      'unable to retrieve stored keys: invalid key: failed to decrypt keys from storage: cipher: message authentication failed',
    );
  }
  const sharedMs = core.now() + node.world.timing.heartbeatMs;
  namespaceSeals[namespace.id] = { ...closed, unsealKey: key, wasOpen: true, sharedMs };
}

/** Passes the active node's keys to the standbys, so that a namespace stays unsealed through a rolling restart. */
export function shareNamespaceKeys({ group, state, world }: FakeNode): void {
  for (const [id, seal] of Object.entries(state.namespaceSeals)) {
    if (seal.sharedMs === undefined || seal.sharedMs > world.clock.now()) continue;
    for (const { group: its, state: own } of world.nodes) {
      if (its !== group || !own.fed || own.namespaceSeals[id]?.unsealKey) continue;
      // The standby loads the keyring from its storage.
      own.namespaceSeals[id] = { ...seal, keptTerms: undefined };
    }
  }
}

export function dropNamespaceParts(node: FakeNode, namespace: Namespace): void {
  const seal = sealOf(node, namespace);
  const { wasOpen } = seal;
  if (seal.unsealKey === undefined) node.state.namespaceSeals[namespace.id] = { ...closed, wasOpen };
}

/** The seal status of a namespace. `undefined` if it has no seal of its own. */
export function namespaceSealStatus(
  node: FakeNode,
  core: ServerCore,
  namespace: Namespace,
): JsonObject | undefined {
  const config = sealConfig(core.of(namespace).store);
  if (config === undefined) return undefined;
  const { parts, nonce, unsealKey } = sealOf(node, namespace);
  return {
    type: 'shamir',
    initialized: true,
    sealed: unsealKey === undefined,
    t: config.threshold,
    n: config.shares,
    progress: parts.length,
    nonce,
  };
}

/** The keys of an unsealed namespace. `undefined` if it has no seal of its own. */
export function namespaceKeys(
  node: FakeNode,
  { store, namespace }: ServerCore,
): { readonly unsealKey: Uint8Array; readonly rootKey: Uint8Array } | undefined {
  const { unsealKey } = sealOf(node, namespace);
  const rootKey = unsealKey && openRootKey(store, unsealKey);
  return unsealKey && rootKey && { unsealKey, rootKey };
}
