import { Secret } from '../../core/secret.ts';
import { formatShare } from '../../shamir/share-text.ts';
import { parsePastedShare } from '../shares/pasted-share.ts';
import { ShareIntake } from '../shares/share-intake.ts';
import type { HeldShare, KeyShare } from '../shares/share-source.ts';
import { shareCheck } from './share-check.ts';

/** Describes the prompt for one holder, and the progress so far. It contains no secret. */
export interface ShareQuestion {
  readonly holder: string;
  /** The holders whose shares were accepted. */
  readonly answered: readonly string[];
  /**
   * How many shares are missing. It is 0 when shares beyond the threshold are requested, to check them all or
   * to find a wrong one.
   */
  readonly missing: number;
  /** What was wrong with this holder's previous input. */
  readonly problem: string | undefined;
}

export interface AskSharesOptions {
  /** How many shares the cluster needs. */
  readonly threshold: number;
  /** The names of the holders. Default: `holder 1`, `holder 2`, and so on. */
  readonly holders?: readonly string[] | undefined;
  /** The check code of each holder's share, by name, as `holders.json` of `holderFiles` has them. */
  readonly checks?: Readonly<Record<string, string>> | undefined;
  /**
   * Prompts one person for their share. Return an empty string to skip an absent holder for now, or
   * `undefined` to stop.
   */
  readonly ask: (question: ShareQuestion) => Promise<string | undefined>;
}

/**
 * Creates a share source that prompts the holders one after another. The format of each share is checked
 * immediately, and a holder who mistyped it is prompted again. With `checks`, it also detects a share from
 * another cluster or from before the last rekey.
 *
 * `promptShares` prompts on a terminal. Use this function for any other channel, such as a web page or a chat
 * with each holder.
 */
export async function* askShares({
  threshold,
  holders = Array.from({ length: 255 }, (_, at) => `holder ${at + 1}`),
  checks = {},
  ask,
}: AskSharesOptions): AsyncGenerator<HeldShare, void, undefined> {
  const answered: string[] = [];
  let problem: string | undefined;
  const inputs = async function* (): AsyncGenerator<KeyShare, void, undefined> {
    const waiting = [...holders];
    for (let holder = waiting.shift(); holder !== undefined; holder = waiting.shift()) {
      const missing = Math.max(threshold - answered.length, 0);
      const share = await ask({ holder, answered: [...answered], missing, problem });
      if (share === undefined) return;
      problem = await findMismatch(share, holder, checks);
      if (share.trim() === '') waiting.push(holder);
      else if (problem === undefined) yield { holder, share };
      // The `onUnusable` callback below may have set `problem` during the `yield`.
      if (problem !== undefined) waiting.unshift(holder);
    }
  };
  const intake = new ShareIntake(inputs(), {
    threshold,
    where: 'askShares',
    onUnusable: found => {
      problem = found;
    },
  });
  try {
    for (let taken = await intake.next(); taken !== undefined; taken = await intake.next()) {
      answered.push(taken.name);
      yield { holder: taken.name, share: new Secret(formatShare(taken.bytes, 'hex')) };
    }
  } finally {
    await intake.close();
  }
}

/** Returns a message if the holder's check code shows that this is not the share they were given. */
async function findMismatch(
  text: string,
  holder: string,
  checks: Readonly<Record<string, string>>,
): Promise<string | undefined> {
  const expected = Object.hasOwn(checks, holder) ? checks[holder] : undefined;
  if (expected === undefined) return undefined;
  let share: Uint8Array;
  try {
    share = parsePastedShare(text);
  } catch {
    return undefined; // `ShareIntake` reports malformed input.
  }
  const check = await shareCheck(share);
  const isComplete = share.length === 33;
  share.fill(0);
  if (check === expected || !isComplete) return undefined;
  const owner = Object.keys(checks).find(name => checks[name] === check);
  return owner === undefined
    ? `${holder}: this is not the share that ${holder} was given. It is mistyped, from another cluster, or older than the last rekey`
    : `${holder}: this is the share of ${owner}`;
}
