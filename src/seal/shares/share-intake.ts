import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { reveal, type Secret } from '../../core/secret.ts';
import { waitFor } from '../../core/wait.ts';
import { parsePastedShare } from './pasted-share.ts';
import type { KeyShare, ShareSource } from './share-source.ts';

/** A share that was read and can be one of this cluster. */
export interface TakenShare {
  /** The holder, or `shares[0]` where none was named. */
  readonly name: string;
  readonly bytes: Uint8Array;
}

export interface IntakeOptions {
  /** How many shares the cluster needs. */
  readonly threshold: number;
  /** For messages. */
  readonly where: string;
  readonly signal?: AbortSignal | undefined;
  /**
   * Called for a share that cannot be one, when the source can supply another. An array cannot: there it is an error.
   */
  readonly onUnusable?: ((problem: string) => void) | undefined;
}

/** A share of any cluster: 32 bytes of the key, and one for the position. A scheme of one has the bare key. */
const shareBytes = 33;

/**
 * Takes key shares from their source, each one checked as far as that is possible without a server. `close` overwrites
 * them.
 */
export class ShareIntake {
  readonly #options: IntakeOptions;
  readonly #iterator: AsyncIterator<KeyShare> | undefined;
  readonly #taken: TakenShare[] = [];
  readonly #offered = new Set<string>();
  #count = 0;
  #ended = false;
  #asking = false;
  #lastProblem = '';

  /** @throws {@link InvalidInputError} when an array holds a share that cannot be one. */
  constructor(source: ShareSource, options: IntakeOptions) {
    this.#options = options;
    if (Array.isArray(source)) {
      this.#ended = true;
      try {
        // An array has everything, and what it has beyond the threshold helps to find a wrong one.
        for (const share of source as readonly KeyShare[]) this.#take(share);
      } catch (error) {
        this.#wipe();
        throw error;
      }
      return;
    }
    const iterable = source as Partial<AsyncIterable<KeyShare>> | undefined;
    if (typeof iterable?.[Symbol.asyncIterator] !== 'function')
      throw new InvalidInputError('shares', 'must be an array or an async iterable of key shares');
    this.#iterator = (iterable as AsyncIterable<KeyShare>)[Symbol.asyncIterator]();
  }

  /** What was taken so far. */
  get taken(): readonly TakenShare[] {
    return this.#taken;
  }

  /** Who supplied only what could not be taken. */
  get refused(): readonly string[] {
    return [...this.#offered].filter(name => !this.#taken.some(share => share.name === name));
  }

  /** Asks the source for one more share; `undefined` when it has none. */
  async next(): Promise<TakenShare | undefined> {
    const { where, signal, onUnusable } = this.#options;
    while (!this.#ended && this.#iterator !== undefined) {
      this.#asking = true;
      const result = await waitFor(this.#iterator.next(), { signal, where });
      this.#asking = false;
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
    return undefined;
  }

  /** The error for a source that has fewer shares than the threshold. */
  tooFew(hint?: string): InvalidInputError {
    const { threshold } = this.#options;
    const last = this.#lastProblem === '' ? '' : `; the last one refused was ${this.#lastProblem}`;
    return new InvalidInputError(
      'shares',
      `${this.#taken.length} given and ${threshold} needed; nothing was sent${last}${hint ? `. ${hint}` : ''}`,
    );
  }

  /** Overwrites the shares and closes the source. */
  async close(): Promise<void> {
    this.#wipe();
    await this.closeSource();
  }

  /** Closes the source and keeps the shares: two prompts cannot share a terminal. */
  async closeSource(): Promise<void> {
    if (this.#ended || this.#iterator === undefined) return;
    this.#ended = true;
    const closed = Promise.resolve(this.#iterator.return?.()).catch(() => {});
    // A source that still waits for someone to type closes when they have; nobody waits for that.
    if (!this.#asking) await closed;
  }

  #wipe(): void {
    for (const { bytes } of this.#taken) bytes.fill(0);
    this.#taken.length = 0;
  }

  #take(given: KeyShare): TakenShare {
    const index = this.#count++;
    const { holder: name, share: text } =
      typeof given === 'object' && given !== null && 'holder' in given
        ? given
        : { holder: `shares[${index}]`, share: given };
    this.#offered.add(name);
    const bytes = readShare(text, name);
    const problem = problemOf(bytes, this.#taken, this.#options.threshold);
    if (problem !== undefined) {
      bytes.fill(0);
      throw new InvalidInputError(name, problem);
    }
    const share = { name, bytes };
    this.#taken.push(share);
    return share;
  }
}

function readShare(share: string | Secret, name: string): Uint8Array {
  try {
    return parsePastedShare(reveal(share));
  } catch (cause) {
    const reason = isVaultError(cause) ? cause.message.replace(/^\w+: /, '') : 'must be a string';
    throw new InvalidInputError(name, reason);
  }
}

/** What can be wrong with a share as far as it tells by itself and beside the others. */
function problemOf(bytes: Uint8Array, taken: readonly TakenShare[], threshold: number): string | undefined {
  const { length } = bytes;
  if (threshold === 1) {
    if (length === shareBytes - 1) return undefined;
    return length === shareBytes
      ? 'is one of several shares, and this cluster has a single one; it is from another cluster or another rekey'
      : `has ${length} bytes; the key of a cluster with a single share has ${shareBytes - 1}`;
  }
  const [first] = taken;
  if (first !== undefined && length !== first.bytes.length)
    return `has ${length} bytes where ${first.name} has ${first.bytes.length}; shares of one key are equally long`;
  if (length === shareBytes - 1)
    return `has ${length} bytes: it is cut short, or the key of a cluster with a single share; this one needs ${threshold} shares`;
  if (length !== shareBytes) return `has ${length} bytes; a key share has ${shareBytes}`;
  if (bytes.at(-1) === 0)
    return 'has an x coordinate of 0 (its last byte), which no share has; enter it again';
  const twin = taken.find(other => other.bytes.at(-1) === bytes.at(-1));
  if (twin === undefined) return undefined;
  return twin.bytes.every((byte, at) => byte === bytes[at])
    ? `is of the same holder as ${twin.name} (same x); each counts once`
    : `has the x coordinate of ${twin.name} and other bytes: one of the two is mistyped, from another cluster, or older than the last rekey; leave it out`;
}
