import {
  copyOf,
  type Keyring,
  keyCopies,
  openKeyring,
  openRootKey,
  type UnsealKeyCopy,
} from '../storage/barrier.ts';
import { ownDisk } from './local-seal-records.ts';
import { loadRaftTlsKey } from './raft-tls.ts';
import { endMigration } from './seal-migration.ts';
import { copiesOfKeys } from './snapshot-entries.ts';
import type { FakeNode } from './world.ts';

/**
 * Reloads the keys of an unsealed node after its storage was replaced. Returns false if it cannot.
 *
 * @param keyring - The node's previous keyring. It decrypts the key copies that the same cluster stored, whatever
 * the unseal key was then.
 */
export function reloadKeys(node: FakeNode, keyring: Keyring | undefined): boolean {
  const { state, group } = node;
  if (group === undefined) return false;
  const copies = keyring && copiesOfKeys(group.store, keyring);
  // Only auto-unseal can fetch the root key again. With a Shamir seal, the reload fails if the keyring cannot
  // decrypt the copy.
  const rootKey =
    copies?.rootKey ??
    (node.unsealsItself ? state.unsealKey && openRootKey(group.store, state.unsealKey) : undefined);
  if (rootKey === undefined) return false;
  // To fetch the root key from the KMS, the server seals every barrier, and unseals only that of the root
  // namespace.
  if (copies?.rootKey === undefined) state.namespaceSeals = {};
  state.rootKey = rootKey;
  state.unknownRotation = undefined;
  if (!node.unsealsItself) state.unsealKey = copies?.unsealKey ?? state.unsealKey;
  return true;
}

/** A node that missed a key change gets the new keys from the active node. */
export function catchUp(node: FakeNode, active: FakeNode): void {
  const { state } = node;
  noteRestoredKeyring(node, active);
  state.oldRecords = undefined;
  state.oldRaftTlsKey = undefined;
  loadRaftTlsKey(node);
  // It loaded its mounts when it was unsealed, and the snapshot from the active node does not reload them.
  if (state.oldMounts) state.staleMemory = new Map([...state.oldMounts, ...(state.staleMemory ?? [])]);
  state.oldMounts = undefined;
  state.rootKey = active.state.rootKey;
  if (!node.unsealsItself) state.unsealKey = active.state.unsealKey;
  endMigration(node);
}

/** A restore that the node missed may have brought a newer encryption key, or replaced one that it has in memory. */
function noteRestoredKeyring(node: FakeNode, active: FakeNode): void {
  const own = keyringOf(node)?.terms;
  const first = own && keyringOf(active)?.terms.find(({ key }, at) => key !== own[at]?.key);
  if (own === undefined || first === undefined) return;
  const rotation = { term: first.term, atMs: first.installMs };
  if (first.term <= own.length) node.state.unknownRotation ??= { ...rotation, hasDiverged: true };
  else node.state.missedRotation ??= rotation;
}

/** For this long, the storage has each new encryption key encrypted with the previous one. */
const keyUpgradeMs = 120_000;

/** A node that returns after that period gets the new keyring on its disk, but keeps using the old one in memory. */
export function catchUpWithRotation({ state }: FakeNode, nowMs: number): void {
  const { missedRotation } = state;
  state.missedRotation = undefined;
  if (missedRotation && nowMs - missedRotation.atMs > keyUpgradeMs) state.unknownRotation ??= missedRotation;
}

/**
 * Each new leader stores its address with the current encryption key. A standby that has not loaded that key cannot
 * read the address, so it sends no heartbeats, although it replicates and votes.
 */
export function cannotFindLeader({ state: { unknownRotation }, group }: FakeNode): boolean {
  if (unknownRotation === undefined || group === undefined) return false;
  const { activeSinceMs, activeSinceKeyTerm = Number.POSITIVE_INFINITY } = group.state;
  // On a frozen clock, only the term of the key shows whether the election followed the rotation.
  return activeSinceMs === unknownRotation.atMs
    ? activeSinceKeyTerm >= unknownRotation.term
    : activeSinceMs > unknownRotation.atMs;
}

export function keyringOf(node: FakeNode): Keyring | undefined {
  return node.state.rootKey && openKeyring(ownDisk(node), node.state.rootKey);
}

/**
 * A node that becomes active loads the unseal key from its stored copy. A seal migration does not update that copy.
 * So after Shamir, auto-unseal, a rekey and Shamir again, joins and snapshots use the key of the obsolete shares
 * until the next rekey.
 */
export function reloadUnsealKey({ state, group, unsealsItself }: FakeNode): void {
  const copy = group?.store.get<UnsealKeyCopy>(keyCopies.unsealKey);
  if (copy !== undefined && !unsealsItself) state.unsealKey = Uint8Array.fromBase64(copyOf(copy).key);
}
