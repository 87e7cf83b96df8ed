import { InvalidInputError } from '../../../core/errors.ts';
import { warn } from '../../../core/warn.ts';
import { withoutColours } from '../../shares/pasted-share.ts';
import type { ClusterKeys } from '../key-store.ts';
import { isShare, isToken, isUuid, looksRandom, wordsOf } from './key-text.ts';

/** What `docker compose logs` and `kubectl logs` put before each line: a service or a pod, and a timestamp. */
const logPrefix = /^(?:[a-z][a-z\d_.-]{0,39} +\| ?|\[pod\/\S+\] )?(?:\d{4}-\d\d-\d\dT[\d:.]+Z ?)?/;

/**
 * Matches the text before a root token whose label is missing or mistyped. A token with any other label is
 * not the root token.
 */
const lostLabel = /^\W*(?:(?:in\w+ \w+ \w+|root.token)\W+)?$/i;

/** A piece of a wrapped value, and the note that may follow its last piece. */
const wrappedLine = /^[\s>]*([\w+/=.-]+)["'`]?\s*([#(].*)?$/;

/** The lines of a saved output of `operator init`. Errors name a line and never quote it. */
export class KeyLines {
  /** The lines, with colours, invisible characters, log prefixes and comments removed. */
  readonly lines: readonly string[];
  readonly where: string;
  /** Whether the output says that the cluster has a single share. */
  readonly hasOneShare: boolean;
  /** The matches of `wrappedLine` by line, because each label of a line reads the lines below it. */
  readonly #wrapped = new Map<number, RegExpExecArray | null>();

  constructor(text: string, where: string) {
    this.where = where;
    this.lines = withoutColours(text)
      .replaceAll(/\x1b\[[\d;?]*[A-Za-z]|[\u00ad\u200b\u2060\ufeff]/g, '')
      // Each terminal adds a CR before an LF. Any other CR ends a line.
      .replaceAll(/\r+\n?/g, run => (run.endsWith('\n') ? '\n' : '\n'.repeat(run.length)))
      .split('\n')
      .map(line => line.replace(logPrefix, '').replace(/^\s*(?:#|\/\/ ).*/, ''));
    this.hasOneShare = this.lines.some(line => line.includes('initialized with 1 key'));
  }

  error(index: number, problem: string): InvalidInputError {
    return new InvalidInputError(this.where, `${problem} (line ${index + 1})`);
  }

  /** Returns the index of the last line that has this value, or its beginning if it is wrapped. */
  find(value: string): number {
    const index = this.lines.findLastIndex(line => line.includes(value));
    return index >= 0 ? index : this.lines.findLastIndex(line => line.includes(value.slice(0, 12)));
  }

  /** Yields `start`, then the words of the following lines for as long as they can be the rest of a wrapped value. */
  *wrappedAfter(index: number, start: readonly string[] = []): Generator<string, void> {
    yield* start;
    for (let at = index + 1; at < this.lines.length; at++) {
      if (!this.#wrapped.has(at)) this.#wrapped.set(at, wrappedLine.exec(this.lines[at] as string));
      const [, piece, note] = this.#wrapped.get(at) ?? [];
      if (piece !== undefined) yield piece;
      if (piece === undefined || note !== undefined) break;
    }
  }

  /**
   * Rejects a file if a missing key may be on a line that the parser skipped. Any other skipped line is
   * treated as a note.
   */
  expectAllRead(keys: ClusterKeys): void {
    const known = Object.values(keys).flat().join(' ');
    const { found, made } = this.#count(keys);
    const tokenIndex = keys.root_token === undefined ? this.lines.length : this.find(keys.root_token);
    for (const [index, line] of this.lines.entries()) {
      // Shares are printed above the token. A line such as "Key 1:" is the output of a rekey, which replaced them.
      const isAbove = index < tokenIndex;
      const mayHaveShare = found < made || (made === 0 && isAbove) || /^\s*Key \d+:/.test(line);
      let mayHaveRoot = keys.root_token === undefined;
      for (const word of wordsOf(line)) {
        // Values of 32 bytes are ignored, because notes often contain checksums and other keys of that size.
        const isComplete = isShare(word) && (looksRandom(word) || word.length > 64);
        const isPart = isAbove && found > 0 && found < made && looksRandom(word);
        if (mayHaveShare && !/^.{43}=$/.test(word) && (isComplete || isPart) && !known.includes(word))
          throw this.error(
            index,
            'has a key share, or part of one, that is not where "operator init" prints it. Restore its label, such as "Unseal Key 2:", or put "#" before it',
          );
        if (!mayHaveRoot || !isToken(word) || isUuid(word) || known.includes(word)) continue;
        // Only the first token of a line can directly follow the label.
        mayHaveRoot = false;
        if (lostLabel.test(line.slice(0, line.indexOf(word))))
          throw this.error(
            index,
            'has a token that is not where "operator init" prints it. Restore its label, such as "Initial Root Token:", or put "#" before it',
          );
      }
    }
  }

  /**
   * Warns if shares are missing. This is not an error, because they may have been removed on purpose, and the
   * rest may be the only way to unseal the cluster.
   */
  warnOfMissingShares(keys: ClusterKeys): void {
    const { found, made, index } = this.#count(keys);
    if (found === 0 || found >= made) return;
    warn(
      `${this.where}: has only ${found} of ${made} key shares (line ${index + 1}). Look for a complete copy. If the others were removed on purpose, correct the number in that line`,
      'KEYS',
    );
  }

  /** Returns how many shares were read, and how many the line at `index` says were created. */
  #count({ keys = [], recovery_keys = [] }: ClusterKeys): Record<'found' | 'made' | 'index', number> {
    const field = keys.length > 0 ? 'unseal_shares' : 'recovery_keys_shares';
    const count = new RegExp(`(?:initialized with|${field}"?:) *(\\d{1,3})\\b`);
    const index = this.lines.findIndex(line => count.test(line));
    const made = Number(count.exec(this.lines[index] ?? '')?.[1] ?? 0);
    return { found: keys.length || recovery_keys.length, made, index };
  }
}
