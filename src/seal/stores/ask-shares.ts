import { Secret } from '../../core/secret.ts';
import { formatShare } from '../../shamir/share-text.ts';
import { parsePastedShare } from '../shares/pasted-share.ts';
import { ShareIntake } from '../shares/share-intake.ts';
import type { HeldShare, KeyShare } from '../shares/share-source.ts';
import { shareCheck } from './share-check.ts';

/** What to ask one person, and how far the others are. Holds no secret. */
export interface ShareQuestion {
  readonly holder: string;
  /** Whose shares were taken. */
  readonly answered: readonly string[];
  /** How many shares are missing. 0 when more than the threshold are asked for: to check all, or to find a wrong one. */
  readonly missing: number;
  /** What was wrong with the last answer of this holder. */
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
   * Asks one person for their share. Returns an empty string when they are not there, to ask the next one first, and
   * `undefined` to end.
   */
  readonly ask: (question: ShareQuestion) => Promise<string | undefined>;
}

/**
 * Asks the holders of key shares one after the other, for procedures that take shares from a source. The form of each
 * share is checked at once; a holder who mistyped it is asked again. With `checks` that also finds a share of another
 * cluster or from before the last rekey.
 *
 * `promptShares` asks on a terminal. Use this for another way to ask: a web page, or a chat with each holder.
 */
export async function* askShares({
  threshold,
  holders = Array.from({ length: 255 }, (_, at) => `holder ${at + 1}`),
  checks = {},
  ask,
}: AskSharesOptions): AsyncGenerator<HeldShare, void, undefined> {
  const answered: string[] = [];
  let problem: string | undefined;
  const answers = async function* (): AsyncGenerator<KeyShare, void, undefined> {
    const waiting = [...holders];
    for (let holder = waiting.shift(); holder !== undefined; holder = waiting.shift()) {
      const missing = Math.max(threshold - answered.length, 0);
      const share = await ask({ holder, answered: [...answered], missing, problem });
      if (share === undefined) return;
      problem = await findMismatch(share, holder, checks);
      if (share.trim() === '') waiting.push(holder);
      else if (problem === undefined) yield { holder, share };
      // Set meanwhile by whoever took the share.
      if (problem !== undefined) waiting.unshift(holder);
    }
  };
  const intake = new ShareIntake(answers(), {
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

/** Says that a share is not the one its holder was given, where that is known. */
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
    return undefined; // whoever takes the share says what is wrong with it
  }
  const check = await shareCheck(share);
  const isWhole = share.length === 33;
  share.fill(0);
  if (check === expected || !isWhole) return undefined;
  const owner = Object.keys(checks).find(name => checks[name] === check);
  return owner === undefined
    ? `${holder}: this is not the share that ${holder} was given. It is mistyped, from another cluster, or older than the last rekey`
    : `${holder}: this is the share of ${owner}`;
}
