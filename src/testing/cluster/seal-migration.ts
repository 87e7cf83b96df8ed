import {
  openRecoveryKey,
  putRecoveryKey,
  putRootKey,
  putSealConfig,
  sealConfig,
  sealType,
} from '../storage/barrier.ts';
import { kmsKey } from './kms.ts';
import { keepSealRecords, ownDisk } from './local-seal-records.ts';
import type { FakeNode } from './world.ts';

/** Whether a server starts: data of an auto-unseal needs that seal in the configuration, enabled or disabled. */
export function canStart(node: FakeNode): boolean {
  const { seal, previousSeal } = node.state.configured;
  return ['shamir', seal.type, previousSeal?.type].includes(sealType(ownDisk(node)));
}

/** Whether a node's data is of another type of seal than its configuration. */
export function hasOtherSeal(node: FakeNode): boolean {
  return node.group !== undefined && sealType(ownDisk(node)) !== node.state.configured.seal.type;
}

/** The server's error message for data of another seal type. */
export function otherSealText(node: FakeNode): string {
  const { type } = node.state.configured.seal;
  return `barrier seal type of "${sealType(ownDisk(node))}" does not match ${type === 'shamir' ? 'expected' : 'loaded'} type of "${type}"`;
}

/** The KMS key for a node's data. `undefined` with a Shamir seal. */
export function kmsKeyOfData(node: FakeNode): Uint8Array | undefined {
  const { seal, previousSeal } = node.state.configured;
  return node.state.migration ? previousSeal && kmsKey(previousSeal) : kmsKey(seal);
}

/** A node that was unsealed with `migrate` stores the keys under its new seal when it becomes active. */
export function migrateKeys(node: FakeNode): void {
  const { state, group, world } = node;
  const heldKey = state.migration?.sharedKey;
  const config = group && sealConfig(group.store);
  if (!heldKey || !group || !config || !state.rootKey) return;
  const { seal } = state.configured;
  const serviceKey = kmsKey(seal);
  if (hasOtherSeal(node)) {
    // Only a migration from Shamir has no stored key to read, and uses the one that the node was unsealed with.
    const previousKey = kmsKeyOfData(node);
    const sharedKey = (previousKey && openRecoveryKey(group.store, previousKey)) ?? heldKey;
    for (const { state: other } of world.nodes.filter(one => one.group === group))
      if (previousKey && other.migration?.sharedKey) other.migration = { sharedKey };
    keepSealRecords(world, group);
    putSealConfig(group.store, { ...config, type: seal.type });
    putRootKey(group.store, serviceKey ?? sharedKey, state.rootKey, world.random);
    if (serviceKey) putRecoveryKey(group.store, serviceKey, sharedKey, world.random);
  }
  for (const member of world.nodes) if (member.group === group) endMigration(member);
}

/** A standby uses its new seal as soon as it has the migrated keys. */
export function endMigration(node: FakeNode): void {
  const { state } = node;
  if (state.migration === undefined || state.sealed || hasOtherSeal(node)) return;
  state.unsealKey = kmsKey(state.configured.seal) ?? state.migration.sharedKey;
  state.migration = undefined;
}
