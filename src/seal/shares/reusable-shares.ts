import type { TakenShare } from './check-share.ts';
import { prompterOf, type Retype, withPrompter } from './prompter.ts';
import { type HeldShare, type KeyShare, type ShareSource, shareIterator } from './share-source.ts';

/**
 * Caches the key shares of one source for several nodes and attempts, so that each holder is prompted only
 * once. The shares stay in memory until `close` is called.
 */
export class ReusableShares implements AsyncIterable<KeyShare> {
  readonly #iterator: AsyncIterator<KeyShare>;
  readonly #taken: KeyShare[] = [];
  #pendingRead: Promise<void> | undefined;
  #ended = false;
  #isPromptingAgain = false;
  #readers = 0;

  constructor(source: AsyncIterable<KeyShare>) {
    this.#iterator = shareIterator(source);
  }

  [Symbol.asyncIterator](): AsyncGenerator<KeyShare, void, undefined> {
    const prompter = prompterOf(this.#iterator);
    if (prompter === undefined) return this.#read();
    // Only the first reader lets holders retype. A later node may reject correct shares because it missed a
    // rekey, and the remaining nodes still need them.
    const isFirst = this.#readers++ === 0;
    return withPrompter(this.#read(), {
      want: wanted => prompter.want(wanted),
      askSkipped: taken => this.#askSkipped(taken),
      retype: async retype => (isFirst ? await this.#retype(retype) : []),
    });
  }

  async *#read(): AsyncGenerator<KeyShare, void, undefined> {
    for (let at = 0; ; at++) {
      while (at >= this.#taken.length && !this.#ended) {
        this.#pendingRead ??= this.#readNext();
        await this.#pendingRead;
      }
      const share = this.#taken[at];
      if (share === undefined) return;
      yield share;
    }
  }

  async close(): Promise<void> {
    this.#taken.length = 0;
    if (this.#ended && !this.#isPromptingAgain) return;
    this.#ended = true;
    const closed = Promise.resolve(this.#iterator.return?.()).catch(() => {});
    // A source that is waiting for input closes only after it gets some, so its closing is not awaited.
    if (this.#pendingRead === undefined && !this.#isPromptingAgain) await closed;
  }

  async #askSkipped(taken: readonly TakenShare[]): Promise<HeldShare | undefined> {
    this.#isPromptingAgain = true;
    const held = await prompterOf(this.#iterator)?.askSkipped(taken);
    this.#isPromptingAgain = false;
    if (held !== undefined) this.#taken.push(held);
    return held;
  }

  async #retype(retype: Retype): Promise<readonly HeldShare[]> {
    this.#isPromptingAgain = true;
    const entered = (await prompterOf(this.#iterator)?.retype(retype)) ?? [];
    this.#isPromptingAgain = false;
    for (const [at, earlier] of (this.#taken as HeldShare[]).entries())
      this.#taken[at] = entered.find(({ holder }) => holder === earlier.holder) ?? earlier;
    return entered;
  }

  async #readNext(): Promise<void> {
    try {
      const { done, value } = await this.#iterator.next();
      if (done === true) this.#ended = true;
      else if (!this.#ended) this.#taken.push(value);
    } finally {
      this.#pendingRead = undefined;
    }
  }
}

/** Runs `work` with shares that can be read more than once, and closes their source afterwards. */
export async function withReusableShares<Result>(
  source: ShareSource | undefined,
  work: (shares: ShareSource | undefined) => Promise<Result>,
): Promise<Result> {
  // An existing `ReusableShares` is closed by the caller that created it.
  if (source === undefined || Array.isArray(source) || source instanceof ReusableShares)
    return await work(source);
  const shares = new ReusableShares(source as AsyncIterable<KeyShare>);
  try {
    return await work(shares);
  } finally {
    await shares.close();
  }
}
