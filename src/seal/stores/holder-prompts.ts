import { isVaultError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import { formatShare } from '../../shamir/share-text.ts';
import { checkShare, type TakenShare } from '../shares/check-share.ts';
import { parsePastedShare } from '../shares/pasted-share.ts';
import type { Prompter, Retype, SharesWanted } from '../shares/prompter.ts';
import type { HeldShare } from '../shares/share-source.ts';
import { shareCheck } from './share-check.ts';

/** The holders of one set of shares. */
interface Holders {
  readonly threshold: number;
  readonly holders?: readonly string[] | undefined;
  readonly checks?: Readonly<Record<string, string>> | undefined;
}

interface Question {
  readonly holder: string;
  readonly set?: SharesWanted['set'] | undefined;
  readonly answered: readonly string[];
  readonly missing: number;
  readonly problem: string | undefined;
}

/**
 * Why a holder is prompted: shares are missing, there are enough and others can still be checked, the shares
 * so far were rejected, or this holder's earlier entry may be wrong.
 */
export type PromptReason = 'missing' | 'enough' | 'rejected' | 'retype';

type Ask = (question: Question, reason: PromptReason) => Promise<string | undefined>;

/** Decides which holder is prompted next, and validates what they enter. */
export class HolderPrompts implements Prompter {
  readonly #holders: Holders;
  readonly #ask: Ask;
  /** The shares so far, until the iteration ends. */
  readonly #taken: TakenShare[] = [];
  /** The holders who were skipped while there seemed to be enough shares. */
  readonly #skipped: string[] = [];
  #wanted: SharesWanted | undefined;
  #isStopped = false;

  constructor(holders: Holders, ask: Ask) {
    this.#holders = holders;
    this.#ask = ask;
  }

  want(wanted: SharesWanted): void {
    this.#wanted = wanted;
  }

  async *shares(): AsyncGenerator<HeldShare, void, undefined> {
    const { threshold, holders = Array.from({ length: 255 }, (_, at) => `holder ${at + 1}`) } = this.#holders;
    const waiting = [...holders];
    const taken = this.#taken;
    try {
      for (let holder = waiting.shift(); holder !== undefined && !this.#isStopped; holder = waiting.shift()) {
        const answered = taken.map(({ name }) => name);
        const missing = Math.max((this.#wanted?.required ?? threshold) - taken.length, 0);
        const reason = missing > 0 ? 'missing' : this.#wanted?.wereRejected ? 'rejected' : 'enough';
        const share = await this.#prompt({ holder, answered, missing, problem: undefined }, reason, taken);
        if (share !== undefined) {
          taken.push(share);
          yield heldShare(share);
          continue;
        }
        // A source that is wrapped in another one cannot learn how many shares are needed.
        if (missing > 0 || this.#wanted === undefined) waiting.push(holder);
        else if (reason === 'enough') this.#skipped.push(holder);
      }
    } finally {
      for (const { bytes } of taken.splice(0)) bytes.fill(0);
    }
  }

  async askSkipped(taken: readonly TakenShare[]): Promise<HeldShare | undefined> {
    const answered = taken.map(({ name }) => name);
    while (!this.#isStopped) {
      const holder = this.#skipped.shift();
      if (holder === undefined) break;
      const share = await this.#prompt(
        { holder, answered, missing: 0, problem: undefined },
        'rejected',
        taken,
      );
      if (share === undefined) continue;
      const held = heldShare(share);
      share.bytes.fill(0);
      return held;
    }
    return undefined;
  }

  async retype({ holders, problem, taken }: Retype): Promise<readonly HeldShare[]> {
    const answered = taken.map(({ name }) => name);
    const entered: TakenShare[] = [];
    try {
      for (const holder of holders) {
        if (this.#isStopped) break;
        const others = taken
          .filter(({ name }) => name !== holder)
          .map(earlier => entered.find(({ name }) => name === earlier.name) ?? earlier);
        const question = { holder, answered, missing: 0, problem: `${holder}: ${problem}` };
        const share = await this.#prompt(question, 'retype', others);
        if (share === undefined) continue;
        entered.push(share);
        this.#taken.find(({ name }) => name === holder)?.bytes.set(share.bytes);
      }
      return entered.map(heldShare);
    } finally {
      for (const { bytes } of entered) bytes.fill(0);
    }
  }

  /** Prompts one holder until their input can be a share. Returns `undefined` if they enter none. */
  async #prompt(
    question: Question,
    reason: PromptReason,
    others: readonly TakenShare[],
  ): Promise<TakenShare | undefined> {
    const { threshold, checks = {} } = this.#holders;
    const { holder } = question;
    const set = this.#wanted && { set: this.#wanted.set };
    for (let { problem } = question; ;) {
      const share = await this.#ask(
        { ...question, ...set, answered: [...question.answered], problem },
        reason,
      );
      this.#isStopped = share === undefined;
      if (share === undefined || share.trim() === '') return undefined;
      problem = await findMismatch(share, holder, checks);
      if (problem !== undefined) continue;
      try {
        return checkShare({ holder, share }, others, threshold);
      } catch (error) {
        if (!isVaultError(error)) throw error;
        problem = error.message;
      }
    }
  }
}

function heldShare({ name, bytes }: TakenShare): HeldShare {
  return { holder: name, share: new Secret(formatShare(bytes, 'hex')) };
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
    return undefined; // `checkShare` reports malformed input.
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
