/** What state the servers are in when a rebuild fails, and the next step. */
import { firstSentence } from '../../core/amend-error.ts';
import { VaultError } from '../../core/errors.ts';
import type { KeyMark } from '../../seal/key-generation/key-mark.ts';
import { auditAdvice } from '../restore/describe-steps.ts';
import { idsOf, type Member } from './restart-nodes.ts';

const startOver = 'stop every server, empty its data directory, start it, and run this again';
export const unchanged = 'No server was changed';
export const otherData: string = `${unchanged}. To recover a cluster that still has a disk, use planRecovery. Only if an interrupted rebuild has left that data, and no client has used it, ${startOver}`;
export const temporaryData: string = `The servers hold nothing that you need, so ${startOver}`;
const uploaded = 'The snapshot was uploaded, so empty no server, but';

function unsealAdvice({ seal }: KeyMark): string {
  return seal === 'shamir' ? " and unseal it with the snapshot's key shares" : '';
}

export function restartEach(mark: KeyMark): string {
  return `${uploaded} restart each node${unsealAdvice(mark)}`;
}

/** @param hasLeader - What `confirmMembers` has returned, or `undefined` if too few nodes run for a leader. */
export function explainFailure(
  where: string,
  members: readonly Member[],
  hasLeader: boolean | VaultError | undefined,
  mark: KeyMark,
): { readonly error: VaultError; readonly outcome: string } {
  if (hasLeader === false) {
    const problem =
      'the leader does not have the snapshot. Search the logs for "error while restoring raft snapshot"';
    return { error: new VaultError('RESTORE_NOT_APPLIED', `${where}: ${problem}`), outcome: temporaryData };
  }
  const failed = members.filter(({ failure }) => failure !== undefined);
  const missed = failed.filter(({ hasSnapshot }) => !hasSnapshot);
  const toRestart = hasLeader === true ? idsOf(failed.filter(({ hasSnapshot }) => hasSnapshot)) : 'each node';
  const steps = [
    toRestart && `fix that, then restart ${toRestart}${unsealAdvice(mark)}`,
    missed.length > 0 &&
      `replace ${idsOf(missed)}: stop it, call removeNode, and call addNode when it runs with an empty data directory`,
  ]
    .filter(Boolean)
    .join('. Then ');
  const withoutLeader = missed.length * 2 < members.length ? `${uploaded} ${steps}` : temporaryData;
  const outcome =
    hasLeader === true
      ? `The other nodes are fine, and serve the snapshot's data, so ${steps}`
      : withoutLeader;
  if (hasLeader instanceof VaultError) {
    if (hasLeader.code !== 'NO_ACTIVE_NODE') return { error: hasLeader, outcome };
    const message = `${hasLeader.message}. Read the logs, and ${auditAdvice}`;
    return { error: new VaultError(hasLeader.code, message, { cause: hasLeader }), outcome };
  }
  const [{ failure, node, hasSnapshot, isRemoved }] = failed as [Required<Member>];
  const message =
    hasSnapshot || isRemoved
      ? failure.message
      : `${where}: ${node.id} has missed the snapshot: ${firstSentence(failure)}`;
  return { error: new VaultError('NOT_CONVERGED', message, { cause: failure }), outcome };
}
