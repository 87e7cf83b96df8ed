import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { reveal, type Secret } from '../../core/secret.ts';
import { waitFor } from '../../core/wait.ts';
import { parsePastedShare } from './pasted-share.ts';
import type { KeyShare, ShareSource } from './share-source.ts';

/** A share that was read and has passed the local checks. */
export interface TakenShare {
  /** The holder, or `shares[0]` where none was named. */
  readonly name: string;
  readonly bytes: Uint8Array;
}

export interface IntakeOptions {
  /** How many shares the cluster needs. */
  readonly threshold: number;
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
 * A share has 32 bytes of key material and one for its x coordinate. With a single share, it is the bare
 * 32-byte key.
 */
const shareBytes = 33;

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
    const iterable = source as Partial<AsyncIterable<KeyShare>> | undefined;
    if (typeof iterable?.[Symbol.asyncIterator] !== 'function')
      throw new InvalidInputError('shares', 'must be an array or an async iterable of key shares');
    this.#iterator = (iterable as AsyncIterable<KeyShare>)[Symbol.asyncIterator]();
  }

  /** The shares that were accepted so far. */
  get taken(): readonly TakenShare[] {
    return this.#taken;
  }

  /** The holders who supplied only unusable input. */
  get rejected(): readonly string[] {
    return [...this.#offered].filter(name => !this.#taken.some(share => share.name === name));
  }

  /** Reads one more share from the source. Returns `undefined` when the source is exhausted. */
  async next(): Promise<TakenShare | undefined> {
    const { where, signal, onUnusable } = this.#options;
    while (!this.#ended && this.#iterator !== undefined) {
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
    return undefined;
  }

  /** The error for a source that has fewer shares than the threshold. */
  tooFew(hint?: string): InvalidInputError {
    const { threshold } = this.#options;
    const last = this.#lastProblem === '' ? '' : `; the last one rejected was ${this.#lastProblem}`;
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

  /** Closes the source but keeps the shares. This frees the terminal, which two prompts cannot share. */
  async closeSource(): Promise<void> {
    if (this.#ended || this.#iterator === undefined) return;
    this.#ended = true;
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

/**
 * Returns what is wrong with a share, judging by its format and by the shares that were accepted before it.
 */
function problemOf(bytes: Uint8Array, taken: readonly TakenShare[], threshold: number): string | undefined {
  const { length } = bytes;
  if (threshold === 1) {
    if (length === shareBytes - 1) return undefined;
    return length === shareBytes
      ? 'is one of several shares, and this cluster has a single one; it is from another cluster or another rekey. After a forced restore, restart the node first'
      : `has ${length} bytes; the key of a cluster with a single share has ${shareBytes - 1}`;
  }
  const [first] = taken;
  if (first !== undefined && length !== first.bytes.length)
    return `has ${length} bytes where ${first.name} has ${first.bytes.length}; shares of one key are equally long`;
  if (length === shareBytes - 1)
    return `has ${length} bytes: it is truncated, or the key of a cluster with a single share; this one needs ${threshold} shares`;
  if (length !== shareBytes) return `has ${length} bytes; a key share has ${shareBytes}`;
  if (bytes.at(-1) === 0)
    return 'has an x coordinate of 0 (its last byte), which no share has; enter it again';
  const sameCoordinate = taken.find(other => other.bytes.at(-1) === bytes.at(-1));
  if (sameCoordinate === undefined) return undefined;
  return sameCoordinate.bytes.every((byte, at) => byte === bytes[at])
    ? `is the same share as ${sameCoordinate.name}; each counts once`
    : `has the x coordinate of ${sameCoordinate.name} and other bytes: one of the two is mistyped, from another cluster, or older than the last rekey; leave it out`;
}
