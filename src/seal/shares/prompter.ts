import type { TakenShare } from './check-share.ts';
import type { HeldShare } from './share-source.ts';

/** What a procedure wants from the holders. */
export interface SharesWanted {
  readonly set: 'current' | 'new' | 'snapshot';
  /** How many shares it cannot do without. Default: the threshold that the source was given. */
  readonly required?: number | undefined;
  /** The shares so far were rejected, and one more can show which is wrong. */
  readonly wereRejected?: boolean | undefined;
}

/** The shares that their holders are asked to enter again. */
export interface Retype {
  readonly holders: readonly string[];
  readonly problem: string;
  /** All shares that were entered so far, including those of `holders`. */
  readonly taken: readonly TakenShare[];
}

/** What a source that prompts people can do beyond iteration. */
export interface Prompter {
  /** Sets what the following prompts ask for. */
  want(wanted: SharesWanted): void;
  /** After the iteration has ended, prompts the holders who were skipped while there seemed to be enough shares. */
  askSkipped(taken: readonly TakenShare[]): Promise<HeldShare | undefined>;
  /** Prompts each of these holders once more, and returns what they entered. */
  retype(retype: Retype): Promise<readonly HeldShare[]>;
}

const prompterKey: unique symbol = Symbol.for('@org/vault-lifecycle/prompter');

/** Attaches a prompter to the iterator of a share source. */
export function withPrompter<Iterator extends object>(iterator: Iterator, prompter: Prompter): Iterator {
  return Object.defineProperty(iterator, prompterKey, { value: prompter });
}

export function prompterOf(iterator: object | undefined): Prompter | undefined {
  return (iterator as { readonly [prompterKey]?: Prompter } | undefined)?.[prompterKey];
}
