/** What has to hold before a restore may restart a node. */

import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { type NodeState, readNode } from '../../cluster/node-state.ts';
import { graceMs, type NodeWaits } from '../../cluster/poll-nodes.ts';
import { checkSpareIfAllowed, writeProbeWithoutToken } from '../../cluster/spare-node.ts';
import { describeUnfit, findUnfitStandbys } from '../../cluster/unfit-standbys.ts';
import { latestIndex, type ReplicationStatus, untilApplied } from '../../cluster/until-applied.ts';
import { InvalidInputError, VaultError } from '../../core/errors.ts';
import { decryptChecksums, importUnsealKey } from '../../raft/archive/sealed-checksums.ts';
import { describeKeyGeneration, describeSeal, type KeyMark } from '../../seal/key-generation/key-mark.ts';
import { hasRootKeyShares } from '../../seal/key-generation/root-key-shares.ts';
import { trySnapshotShares } from '../../seal/shares/try-snapshot-shares.ts';
import { withoutSession } from '../../seal/watch/poll-node.ts';
import { formatShare } from '../../shamir/share-text.ts';
import { type QuorumView, quorumOf } from '../members/quorum.ts';
import { QuorumAtRiskError } from '../members/quorum-at-risk-error.ts';
import { isRootKey } from '../snapshot-reader/keyring.ts';
import type { SnapshotContents } from '../snapshots/snapshot-contents.ts';
import { changesSeal, type RestoredShares } from './key-change.ts';
import { isRejectedLogin } from './rejected-login.ts';
import type { Members } from './restore-members.ts';
import type { RestoreSnapshotOptions } from './restore-options.ts';
import { addressesOf } from './restore-steps.ts';

const where = 'restoreSnapshot';

/** Throws unless the nodes can unseal the snapshot with the configuration that they have. */
export function expectSameSeal(shares: RestoredShares): void {
  const { mark, previousMark } = shares;
  if (mark !== undefined && previousMark !== undefined && !changesSeal(shares)) return;
  const describe = (one: KeyMark | undefined): string => (one ? describeSeal(one) : 'an unknown seal');
  throw new VaultError(
    'RESTORE_NOT_APPLIED',
    `${where}: the snapshot needs ${describe(mark)} and the cluster has ${describe(previousMark)}, so a restarted node may not unseal; nothing was changed. Restore it without "restart", and follow the report's nextSteps`,
  );
}

/**
 * Returns a threshold of shares that decrypt the snapshot's root key, as an unseal does. The sealed checksums would
 * prove less: after a migration back to Shamir, servers seal them with an earlier key.
 */
export async function proveShares(
  contents: SnapshotContents,
  mark: KeyMark,
  { shares, signal }: RestoreSnapshotOptions,
  caller: string = where,
): Promise<readonly string[]> {
  if (shares === undefined)
    throw new InvalidInputError(
      'shares',
      `are required with "restart"; the snapshot needs ${describeKeyGeneration(mark)}`,
    );
  const { proven } = await trySnapshotShares(
    { shares, option: 'shares', where: caller, signal },
    mark,
    async (key, set) =>
      (await unseals(key, contents))
        ? { proven: set.map(({ bytes }) => formatShare(bytes, 'hex')) }
        : undefined,
  );
  return proven;
}

async function unseals(key: Uint8Array, { keyRecords }: SnapshotContents): Promise<boolean> {
  const record = (name: string): Uint8Array => keyRecords.get(name) ?? new Uint8Array();
  if (hasRootKeyShares(keyRecords)) return await isRootKey(key, 'core/keyring', record('core/keyring'));
  // A seal encrypts the root key in the same format as the checksums.
  const rootKey = await decryptChecksums(record('core/hsm/barrier-unseal-keys'), await importUnsealKey(key));
  if (!(rootKey instanceof Uint8Array)) return false;
  rootKey.fill(0);
  return true;
}

/** Returns the nodes that apply a new entry in time. */
export async function workingNodes(
  waits: NodeWaits,
  nodes: readonly string[],
  limitMs: number = graceMs,
): Promise<readonly string[]> {
  const { behind } = await replicate(waits, nodes, limitMs);
  return nodes.filter(node => !addressesOf(behind).includes(node));
}

/** Throws unless each working voter can be restarted without losing the quorum. */
export async function expectNoDowntime(
  waits: NodeWaits,
  members: Members,
  following: readonly string[],
): Promise<void> {
  const { unfit } = await findUnfitStandbys(waits, addressesOf(members.identified), graceMs);
  const working = following.filter(address => !unfit.has(address));
  const outcome = [
    ...[...unfit].map(([address, error]) => describeUnfit(address, error)),
    'Nothing was changed. Repair or add voters, or set "allowDowntime" to accept the outage',
  ].join('. ');
  for (const address of working) {
    const risk = quorumRisk(members, working, address, outcome);
    if (risk !== undefined) throw risk;
  }
}

/** Returns an error if the restart of the node at `address` would leave too few working voters. */
export function quorumRisk(
  { servers = [], identified }: Members,
  working: readonly string[],
  address: string,
  outcome: string,
): QuorumAtRiskError | undefined {
  const quorumWithout = (stopped?: string): QuorumView =>
    quorumOf(
      servers.map(({ node_id: id, voter, leader }) => {
        const at = identified.find(member => member.id === id)?.address ?? '';
        return { id, voter, leader, healthy: working.includes(at) && at !== stopped };
      }),
    );
  const [before, after] = [quorumWithout(), quorumWithout(address)];
  const member = identified.find(one => one.address === address);
  if (!member?.voter || after.failuresTolerated >= 0) return undefined;
  const dead =
    before.deadVoters.length > 0 ? `; down, sealed or behind: ${before.deadVoters.join(', ')}` : '';
  const refusals = [
    `a restart of ${member.id} would cost the quorum, which needs ${after.quorum} of the voters ${after.voters.join(', ')}${dead}`,
  ];
  const change = { kind: 'remove', id: member.id } as const;
  return new QuorumAtRiskError({ change, before, after, refusals, leader: member.active }, outcome, where);
}

/** Waits until the nodes have applied a new entry, also if the token is not in the snapshot. */
export function replicate(
  waits: NodeWaits,
  addresses: readonly string[],
  limitMs: number = waits.call.timeoutMs,
): Promise<ReplicationStatus<NodeState> & { readonly blockedBy?: VaultError | undefined }> {
  const { vault, call } = waits;
  const wait = {
    ...call,
    clock: vault.clock,
    timeoutMs: Math.min(limitMs, call.timeoutMs),
    readNodes: () => readNodes(waits, addresses),
  };
  return onLeader({ vault, call: wait }, async leader => {
    const checked = await checkSpareIfAllowed(leader, wait).catch((error: unknown): undefined => {
      if (!isRejectedLogin(error)) throw error;
    });
    if (checked?.value !== undefined) return checked.value;
    const { signal } = call;
    const { blockedBy } = await writeProbeWithoutToken(leader, { signal });
    const status = await untilApplied(await latestIndex(withoutSession(leader), { signal }), wait);
    return { ...status, blockedBy: blockedBy && (checked?.blockedBy ?? blockedBy) };
  });
}

/** Like `onActiveNode`, but finds the leader without a token, which a session may be unable to get after a restore. */
export function onLeader<Result>(
  { vault, call }: NodeWaits,
  work: (leader: VaultClient) => Promise<Result>,
): Promise<Result> {
  return onActiveNode(withoutSession(vault), call, ({ nodes }) => work(vault.withNode(nodes[0] as string)));
}

export function readNodes({ vault, call }: NodeWaits, addresses: readonly string[]): Promise<NodeState[]> {
  return Promise.all(
    addresses.map(address => readNode(withoutSession(vault.withNode(address)), call.signal)),
  );
}
