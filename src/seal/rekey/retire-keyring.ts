import type { VaultClient } from '../../client.ts';
import { activeNode, onActiveNode } from '../../cluster/active-node.ts';
import { optionalRequest } from '../../cluster/query-nodes.ts';
import { VaultError } from '../../core/errors.ts';
import { pollUntil, type RecordFailure } from '../../core/poll.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import { readCoreRecords } from '../key-generation/read-key-generation.ts';
import { addEncryptionKey } from '../rotate-keyring.ts';
import { untilReplicated } from '../until-replicated.ts';
import type { RekeyCall } from './rekey-attempt.ts';

/** Servers keep the `core/upgrade/` record for two minutes, and each new leader restarts that timer. */
const upgradeRecordMs = 130_000;

/** Throws if the server says that the token may not do what {@link retireKeyring} needs. */
export async function expectRotatePermission(vault: VaultClient, call: RekeyCall): Promise<void> {
  const needs = { 'sys/key-status': ['read'], 'sys/rotate': ['update', 'sudo'] };
  const granted = await optionalRequest(
    await activeNode(vault, call),
    (leader, options) => leader.sys.capabilities.self(Object.keys(needs), addedCheck(options)),
    call.signal,
  );
  for (const [path, needed] of Object.entries(needs)) {
    const held: readonly string[] = granted?.[path] ?? [];
    // A server lists at least "deny", so an empty list proves nothing.
    if (held.length > 0 && !held.includes('root') && needed.some(one => !held.includes(one)))
      throw new VaultError(
        'PERMISSION_DENIED',
        `${call.where}: with "compromised", the token needs read on sys/key-status, and update and sudo on sys/rotate`,
      );
  }
}

/**
 * Rotates the keyring, and waits until the old encryption key can no longer decrypt the new one. Servers pass
 * the new key to their standbys in `core/upgrade/<term>`, encrypted with the old key. If a snapshot can be
 * read, it confirms that this record has been deleted. Returns the raft members that did not receive the new
 * key right away.
 */
export async function retireKeyring(
  {
    vault,
    call,
    isRaft,
  }: { readonly vault: VaultClient; readonly call: RekeyCall; readonly isRaft: boolean },
  onWait: (remainingMs: number) => void,
): Promise<readonly string[]> {
  const { where, signal, timeoutMs } = call;
  const { clock } = vault;
  await addEncryptionKey(vault, { signal, timeoutMs });
  const missed = isRaft ? (await untilReplicated(vault, call)).missed : [];
  let leading = { id: '', sinceMs: 0 };
  const isRecordDeleted = async (leader: VaultClient): Promise<boolean> => {
    const { leader_address, active_time } = await leader.sys.leader({ signal });
    const id = `${leader_address} ${active_time}`;
    if (id !== leading.id) leading = { id, sinceMs: clock.monotonicMs() };
    const remainingMs = Math.max(leading.sinceMs + upgradeRecordMs - clock.monotonicMs(), 0);
    onWait(remainingMs);
    if (remainingMs > 0) return false;
    const names = (await readCoreRecords(leader, signal))?.keys() ?? [];
    return ![...names].some(name => name.startsWith('core/upgrade/'));
  };
  const poll = (_: AbortSignal, failed: RecordFailure): Promise<boolean> =>
    onActiveNode(
      vault,
      {
        ...call,
        onFailure(error) {
          failed(error);
          call.onFailure?.(error);
        },
      },
      isRecordDeleted,
    );
  await pollUntil(poll, Boolean, {
    clock,
    where,
    signal,
    timeoutMs: 600_000,
    intervalMs: 10_000,
    missing: () =>
      'the old encryption key can still decrypt the new one. The old shares are still valid; run this again when the leader is stable',
  });
  return missed;
}
