import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { waitFor } from '../../core/wait.ts';
import { checkShare, type TakenShare } from './check-share.ts';
import { prompterOf, type SharesWanted } from './prompter.ts';
import { type KeyShare, type ShareSource, shareIterator } from './share-source.ts';

export type { TakenShare };

export interface IntakeOptions {
  /** How many shares the cluster needs. */
  readonly threshold: number;
  /** The set of shares that holders are prompted for. Default `current`. */
  readonly set?: SharesWanted['set'] | undefined;
  /** The name of the public function, which prefixes error messages. */
  readonly where: string;
  readonly signal?: AbortSignal | undefined;
  /**
   * Called for a malformed share from an async source, which can supply another. In an array, such a share is
   * an error.
   */
  readonly onUnusable?: ((problem: string) => void) | undefined;
}

/**
 * Reads key shares from a source, and validates each as far as possible without a server. `close` zeroes
 * them.
 */
export class ShareIntake {
  readonly #options: IntakeOptions;
  readonly #iterator: AsyncIterator<KeyShare> | undefined;
  readonly #taken: TakenShare[] = [];
  readonly #offered = new Set<string>();
  #count = 0;
  #ended = false;
  #isClosed = false;
  #isReading = false;
  #lastProblem = '';

  /** @throws {@link InvalidInputError} when an array holds a malformed or duplicate share. */
  constructor(source: ShareSource, options: IntakeOptions) {
    this.#options = options;
    if (Array.isArray(source)) {
      this.#ended = true;
      try {
        // An array is read completely, because the shares beyond the threshold help to find a wrong one.
        for (const share of source as readonly KeyShare[]) this.#take(share);
      } catch (error) {
        this.#wipe();
        throw error;
      }
      return;
    }
    this.#iterator = shareIterator(source as AsyncIterable<KeyShare>);
  }

  /** The shares that were accepted so far. */
  get taken(): readonly TakenShare[] {
    return this.#taken;
  }

  /** The holders who supplied only unusable input. */
  get rejected(): readonly string[] {
    return [...this.#offered].filter(name => !this.#taken.some(share => share.name === name));
  }

  /** Whether the source prompts people, who can enter a share again. */
  get canRetype(): boolean {
    return prompterOf(this.#iterator) !== undefined;
  }

  /** Reads one more share from the source. Returns `undefined` when the source is exhausted. */
  async next(wanted: Omit<SharesWanted, 'set'> = {}): Promise<TakenShare | undefined> {
    const { where, signal, onUnusable, threshold, set = 'current' } = this.#options;
    while (!this.#ended && this.#iterator !== undefined) {
      prompterOf(this.#iterator)?.want({ set, required: threshold, ...wanted });
      this.#isReading = true;
      const result = await waitFor(this.#iterator.next(), { signal, where });
      this.#isReading = false;
      if (result.done === true) {
        this.#ended = true;
        break;
      }
      try {
        return this.#take(result.value);
      } catch (error) {
        if (!isVaultError(error)) throw error;
        this.#lastProblem = error.message;
        onUnusable?.(error.message);
      }
    }
    return wanted.wereRejected ? await this.#askSkipped() : undefined;
  }

  async #askSkipped(): Promise<TakenShare | undefined> {
    const prompter = prompterOf(this.#iterator);
    if (prompter === undefined || this.#isClosed) return undefined;
    const { where, signal } = this.#options;
    this.#isReading = true;
    const held = await waitFor(prompter.askSkipped(this.#taken), { signal, where });
    this.#isReading = false;
    return held && this.#take(held);
  }

  /**
   * Lets the holders of these shares enter them again, if the source prompts people. Returns whether any share
   * in `taken` has changed.
   */
  async retype(suspects: readonly TakenShare[], problem: string): Promise<boolean> {
    const prompter = prompterOf(this.#iterator);
    if (prompter === undefined || this.#isClosed || suspects.length === 0) return false;
    const { where, signal, threshold } = this.#options;
    const holders = suspects.map(({ name }) => name);
    this.#isReading = true;
    const entered = await waitFor(prompter.retype({ holders, problem, taken: this.#taken }), {
      signal,
      where,
    });
    this.#isReading = false;
    let hasChanged = false;
    for (const held of entered) {
      const earlier = this.#taken.find(({ name }) => name === held.holder) as TakenShare;
      const { bytes } = checkShare(held, [], threshold);
      hasChanged ||= bytes.some((byte, at) => byte !== earlier.bytes[at]);
      earlier.bytes.set(bytes);
      bytes.fill(0);
    }
    return hasChanged;
  }

  /** The error for a source that has fewer shares than the threshold. */
  tooFew(hint?: string): InvalidInputError {
    const { threshold } = this.#options;
    const last = this.#lastProblem === '' ? '' : `; the last one rejected was ${this.#lastProblem}`;
    const mayBeUsedUp = this.#iterator !== undefined && this.#count === 0 && !this.canRetype;
    const advice = mayBeUsedUp
      ? 'A source such as storedShares() yields its shares only once, so create one for each call'
      : hint;
    return new InvalidInputError(
      'shares',
      `${this.#taken.length} given and ${threshold} needed; nothing was sent${last}${advice ? `. ${advice}` : ''}`,
    );
  }

  /** Overwrites the shares and closes the source. */
  async close(): Promise<void> {
    this.#wipe();
    await this.closeSource();
  }

  /** Closes the source but keeps the shares. This frees the terminal, which two prompts cannot share. */
  async closeSource(): Promise<void> {
    // A source that has ended is in use again while holders retype their shares.
    const isInUse = !this.#isClosed && (!this.#ended || this.#isReading);
    this.#isClosed = true;
    this.#ended = true;
    if (!isInUse || this.#iterator === undefined) return;
    const closed = Promise.resolve(this.#iterator.return?.()).catch(() => {});
    // A source that is waiting for input closes only after it gets some, so its closing is not awaited.
    if (!this.#isReading) await closed;
  }

  #wipe(): void {
    for (const { bytes } of this.#taken) bytes.fill(0);
    this.#taken.length = 0;
  }

  #take(given: KeyShare): TakenShare {
    const index = this.#count++;
    const held =
      typeof given === 'object' && given !== null && 'holder' in given
        ? given
        : { holder: `shares[${index}]`, share: given };
    this.#offered.add(held.holder);
    const share = checkShare(held, this.#taken, this.#options.threshold);
    this.#taken.push(share);
    return share;
  }
}
