import { InvalidInputError } from '../../core/errors.ts';
import { notify } from '../../core/notify.ts';
import { combine } from '../../shamir/combine.ts';
import type { CeremonyReporter } from '../ceremony-event.ts';
import { SharesRejectedError } from '../errors.ts';
import { describeKeyGeneration, type KeyMark } from '../key-generation/key-mark.ts';
import type { TakenShare } from './check-share.ts';
import { findWorkingShares } from './find-working-shares.ts';
import type { ShareSource } from './share-source.ts';
import { openIntake, takeShares } from './take-shares.ts';

interface GivenShares {
  readonly shares: ShareSource | undefined;
  /** The name of the option that supplied the shares, for error messages. */
  readonly option: string;
  readonly where: string;
  readonly signal: AbortSignal | undefined;
  readonly onEvent?: CeremonyReporter;
}

/** Tries combinations of shares until `attempt` returns a result for the combined key. */
export async function trySnapshotShares<Result extends object>(
  { shares = [], option, signal, onEvent, where }: GivenShares,
  mark: KeyMark,
  attempt: (key: Uint8Array, set: readonly TakenShare[]) => Promise<Result | undefined>,
): Promise<Result & { readonly wrongShares: readonly string[] }> {
  const { threshold } = mark;
  const needs = `the snapshot needs ${describeKeyGeneration(mark)}`;
  const rejected = (caveat = '') =>
    new SharesRejectedError(
      'snapshot',
      `${where}: ${option} are of another generation or cluster${caveat}; ${needs}. Use those that were valid when it was taken`,
    );
  if (areOfOtherScheme(shares, threshold, where)) throw rejected();
  const intake = openIntake(shares, threshold, { where, signal, onEvent }, 'snapshot');
  try {
    await takeShares(intake, threshold, onEvent);
    // Every share is unusable if a key store has a single share and the snapshot needs several, or the
    // reverse.
    if (intake.taken.length === 0 && intake.rejected.length > 0) throw rejected(', or are mistyped');
    if (intake.taken.length < threshold) {
      const unusable =
        intake.rejected.length > 0 ? `, without the unusable ${intake.rejected.join(', ')}` : '';
      throw new InvalidInputError(option, `too few: ${intake.taken.length} given${unusable}; ${needs}`);
    }
    let result: Result | undefined;
    const found = await findWorkingShares(intake, threshold, async set => {
      const key = combine(
        set.map(({ bytes }) => bytes),
        { threshold },
      );
      result = await attempt(key, set).finally(() => key.fill(0));
      return result === undefined ? 'refused' : 'accepted';
    });
    if (result === undefined || found.good === undefined)
      throw rejected(found.good === undefined && found.ofAnotherKey ? '' : ', or one is mistyped');
    const wrongShares = found.wrong.map(({ name }) => name);
    for (const name of wrongShares) {
      const problem = `${name}: does not belong to the shares that open the snapshot`;
      notify(onEvent, { type: 'unusable', problem, taken: found.good.length, needed: threshold });
    }
    return { ...result, wrongShares };
  } finally {
    await intake.close();
  }
}

/**
 * Returns whether the shares are well-formed, but split where the snapshot has a single key, or the reverse.
 */
function areOfOtherScheme(shares: ShareSource, threshold: number, where: string): boolean {
  if (!Array.isArray(shares) || shares.length === 0) return false;
  try {
    void openIntake(shares, threshold === 1 ? 2 : 1, { where }).close();
    return true;
  } catch {
    return false;
  }
}
