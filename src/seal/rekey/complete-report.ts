import { activeNode } from '../../cluster/active-node.ts';
import { messageOf } from '../../core/is-error.ts';
import { notify } from '../../core/notify.ts';
import { stepsForBackup } from '../backup-step.ts';
import type { KeyMark } from '../key-generation/key-mark.ts';
import { readKeyGeneration } from '../key-generation/read-key-generation.ts';
import { stepsAfterRotation } from '../rotate-keyring.ts';
import { writeShareDate } from '../shares/share-date.ts';
import type { KeyStore } from '../stores/key-store.ts';
import { nameOfCopies, stepsForMissingCopies, stepsForPlaintextCopies } from '../stores/store-copies.ts';
import { untilReplicated } from '../until-replicated.ts';
import { stepsAfterRekey } from './next-steps.ts';
import type { RekeyOutcome, RekeyReport } from './rekey-report.ts';
import type { RekeyRun } from './rekey-run.ts';

/**
 * Records the new key generation and its date, and builds the report. Failures become next steps instead of
 * errors, because the caller must always learn which shares are valid.
 */
export async function completeReport(run: RekeyRun, outcome: RekeyOutcome): Promise<RekeyReport> {
  const { valid, detail, earlier, isStoreUnproven } = outcome;
  const { vault, plan, before, call } = run;
  const { where, onFailure } = call;
  if (valid === 'old') {
    const isRotated = plan.compromised && run.isRaft;
    const nextSteps = [
      'Keep all shares, and run the rekey again with an empty key store.',
      ...(isRotated ? stepsAfterRotation(await untilReplicated(vault, { onFailure })) : []),
    ];
    return { valid, detail, mark: before, missedNodes: [], nextSteps };
  }
  const replication = run.isRaft ? await untilReplicated(vault, { onFailure }) : undefined;
  // Nodes on shared storage cannot miss a rekey. With auto-unseal, a node can miss only a rotation of the
  // keyring.
  const isNeeded = before.seal === 'shamir' || plan.compromised;
  const { missed = [], isComplete = true } = (isNeeded && replication) || {};
  const areNew = earlier !== 'finished';
  const markSteps: string[] = [];
  // A short limit of the caller's must not cost the record of the key generation.
  const timeoutMs = (call.timeoutMs ?? 0) > 60_000 ? call.timeoutMs : undefined;
  const present = areNew
    ? await activeNode(vault, { where, timeoutMs, onFailure })
        .then(readKeyGeneration)
        .catch((error: unknown) => {
          markSteps.push(
            `The new key generation could not be read, and was not recorded: ${messageOf(error)}.`,
          );
          return undefined;
        })
    : before;
  const isUnfinished = isRekeyUnfinished(run, outcome, present);
  // The generation of the old shares would pass for that of the new ones.
  const { secret_shares: shares } = plan;
  const mark = present && isUnfinished ? { ...present, shares, generation: undefined } : present;
  const isUnchecked = outcome.isUnconfirmed && before.seal === 'shamir' && present?.generation === undefined;
  const nextSteps = [
    ...(isUnfinished ? [unfinishedStep] : isUnchecked ? [unconfirmedStep] : []),
    ...(isStoreUnproven
      ? [
          `Check that "newShares" came from ${plan.keyStore?.name}. Keep the files that they came from, together with "mark" of this report.`,
        ]
      : []),
    ...stepsAfterRekey({
      before,
      earlier,
      missed,
      isComplete,
      compromised: Boolean(plan.compromised),
    }),
    ...stepsAfterRotation({
      missed: (run.missedRotation ?? []).filter(node => !missed.includes(node)),
      isComplete: true,
    }),
    ...markSteps,
    ...stepsForBackup(run.backupName),
    ...stepsForMissingCopies(plan.keyStore),
    ...stepsForPlaintextCopies(plan.keyStore),
    ...(isStoreUnproven || isUnfinished ? [] : await recordKeyGeneration(plan.keyStore, mark)),
    ...(await recordDate(run, mark, areNew)),
  ];
  return { valid, detail, mark, previousMark: areNew ? before : undefined, missedNodes: missed, nextSteps };
}

const unfinishedStep =
  'The server accepts the new shares, but left the rekey unfinished. Rekey again now, with the new shares and an empty key store. Until then, nodes may fail to join, and a rotation of the root key can make the old shares valid instead.';

const unconfirmedStep =
  'The server accepts the new shares, but did not confirm that it stored all its keys, and only a snapshot would show that. If a node or its storage failed meanwhile, rekey again now, with the new shares and an empty key store.';

/** A server writes the record of the key generation, and then the number of shares, after the keys that it unseals with. */
function isRekeyUnfinished(
  { plan, before }: RekeyRun,
  { earlier, isUnconfirmed }: RekeyOutcome,
  present: KeyMark | undefined,
): boolean {
  if (present === undefined) return false;
  if (isUnconfirmed && present.shares !== plan.secret_shares) return true;
  return (
    earlier !== 'finished' && before.generation !== undefined && before.generation === present.generation
  );
}

async function recordKeyGeneration(
  store: KeyStore | undefined,
  mark: KeyMark | undefined,
): Promise<string[]> {
  if (store?.saveMark === undefined || mark === undefined) return [];
  try {
    if ((await store.loadMark?.())?.generation === undefined) await store.saveMark(mark);
    return [];
  } catch {
    // The store's error is left out because it may quote the keys.
    return [
      `${nameOfCopies(store)} has the new shares, but could not record their key generation. Keep "mark" of this report with it.`,
    ];
  }
}

async function recordDate(
  { vault, plan, call }: RekeyRun,
  mark: KeyMark | undefined,
  areNew: boolean,
): Promise<string[]> {
  if (plan.datePolicy === undefined) return [];
  try {
    await writeShareDate(vault, plan.datePolicy, mark, areNew);
    return [];
  } catch (error) {
    const detail = messageOf(error);
    notify(call.onEvent, { type: 'step', step: 'date-not-recorded', detail });
    return [`The date of the new shares was not recorded: ${detail}.`];
  }
}
