import { combineParts, isRecoveryKey, openRootKey, records } from '../storage/barrier.ts';
import { wrongRecoveryKey } from '../storage/recover-root-key.ts';
import { ErrorResponse, errorResponse } from '../wire/server-error.ts';
import { finishJoin } from './join.ts';
import { sameBytes } from './key-ceremony.ts';
import { expectRecoveryKey } from './kms-outage.ts';
import { ownDisk } from './local-seal-records.ts';
import { loadRaftTlsKey } from './raft-tls.ts';
import { kmsKeyOfData } from './seal-migration.ts';
import { openSealedEntries } from './snapshot-entries.ts';
import { statusChanged } from './status-changed.ts';
import type { FakeNode } from './world.ts';

/**
 * Accepts one share of the unseal key, and unseals the node at the threshold. Throws an `ErrorResponse` if that
 * fails.
 */
export function addUnsealPart(node: FakeNode, part: Uint8Array): void {
  const { state, world } = node;
  if (state.parts.some(known => sameBytes(known, part))) return;
  if (state.nonce === '') state.nonce = world.random.uuid();
  state.parts.push(part);
  const threshold = state.seal?.threshold ?? 0;
  if (state.parts.length < threshold) return;
  const { parts } = state;
  dropUnsealParts(node);
  const combined = combineParts(parts, threshold);
  if ('problem' in combined)
    throw errorResponse(`invalid key: failed to compute combined key: ${combined.problem}`);
  if (state.pendingJoin) finishJoin(node, combined.key);
  else openSeal(node, combined.key);
}

export function dropUnsealParts({ state }: FakeNode): void {
  state.parts = [];
  state.nonce = '';
}

function openSeal(node: FakeNode, key: Uint8Array): void {
  const { group, world } = node;
  if (group === undefined) throw errorResponse('Vault is not initialized');
  expectRecoveryKey(node, 'invalid key: failed to verify recovery key');
  const serviceKey = kmsKeyOfData(node);
  if (serviceKey && !isRecoveryKey(ownDisk(node), serviceKey, key))
    throw errorResponse(`invalid key: failed to verify recovery key: ${wrongRecoveryKey}`);
  if (![16, 24, 32].includes(key.length))
    throw errorResponse(
      `invalid key: failed to setup unseal key: crypto/aes: invalid key size ${key.length}`,
    );
  // OpenBao has dropped the support for shares of the root key itself.
  if (world.facts.openbao && ownDisk(node).get(records.rootKey) === undefined)
    throw new ErrorResponse(500, 'failed to create cipher: crypto/aes: invalid key size 0');
  const rootKey = openRootKey(ownDisk(node), serviceKey ?? key);
  if (rootKey === undefined) {
    throw errorResponse(
      world.facts.openbao
        ? 'unable to retrieve stored keys: invalid key: failed to decrypt keys from storage: cipher: message authentication failed'
        : 'unable to retrieve stored keys: invalid key: failed to decrypt keys from storage: error decrypting seal wrapped value\nerror decrypting using seal shamir: cipher: message authentication failed',
    );
  }
  if (node.state.migration) node.state.migration = { sharedKey: key };
  unsealWith(node, serviceKey ?? key, rootKey);
}

/** Auto-unseals a node that was just started or initialized, if its KMS key can decrypt its data. */
export function unsealItself(node: FakeNode): void {
  const { migration, removed, configured } = node.state;
  if (migration || removed || (configured.previousSeal && node.world.facts.openbao)) return;
  const serviceKey = kmsKeyOfData(node);
  const rootKey = serviceKey && openRootKey(ownDisk(node), serviceKey);
  if (serviceKey && rootKey) unsealWith(node, serviceKey, rootKey);
}

export function unsealWith(
  node: FakeNode,
  unsealKey: Uint8Array,
  rootKey: Uint8Array,
  atMs: number = node.world.clock.now(),
): void {
  const { group, state, world } = node;
  state.unsealKey = unsealKey;
  state.rootKey = rootKey;
  state.sealed = false;
  state.unsealAtMs = undefined;
  state.heardFromActiveMs = undefined;
  world.onEvent({ atMs, kind: 'unsealed', node: node.id });
  if (group && state.oldRecords === undefined) openSealedEntries(group, rootKey);
  loadRaftTlsKey(node);
  node.core.forget();
  statusChanged(world, atMs);
}
