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

/** The lines of a saved output of `operator init`. Errors name a line and never quote it. */
export class KeyLines {
  /** The lines, with colours, invisible characters, log prefixes and comments removed. */
  readonly lines: readonly string[];
  readonly where: string;

  constructor(text: string, where: string) {
    this.where = where;
    this.lines = withoutColours(text)
      .replaceAll(/\x1b\[[\d;?]*[A-Za-z]|[\u00ad\u200b\u2060\ufeff]/g, '')
      .split(/\r*\n|\r/)
      .map(line => line.replace(logPrefix, '').replace(/^\s*(?:#|\/\/ ).*/, ''));
  }

  error(index: number, problem: string): InvalidInputError {
    return new InvalidInputError(this.where, `${problem} (line ${index + 1})`);
  }

  /** Returns the index of the last line that has this value, or its beginning if it is wrapped. */
  find(value: string): number {
    const index = this.lines.findLastIndex(line => line.includes(value));
    return index >= 0 ? index : this.lines.findLastIndex(line => line.includes(value.slice(0, 12)));
  }

  /** Returns the words of the following lines, for as long as they can be the rest of a wrapped value. */
  wrappedAfter(index: number): string[] {
    const pieces: string[] = [];
    for (let at = index + 1; at < this.lines.length; at++) {
      const [, piece, note] = /^[\s>]*([\w+/=.-]+)["'`]?\s*([#(].*)?$/.exec(this.lines[at] as string) ?? [];
      if (piece !== undefined) pieces.push(piece);
      if (piece === undefined || note !== undefined) break;
    }
    return pieces;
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
      for (const word of wordsOf(line)) {
        if (known.includes(word)) continue;
        // Values of 32 bytes are ignored, because notes often contain checksums and other keys of that size.
        const isComplete = isShare(word) && (looksRandom(word) || word.length > 64);
        const isPart = isAbove && found > 0 && found < made && looksRandom(word);
        if (mayHaveShare && !/^.{43}=$/.test(word) && (isComplete || isPart))
          throw this.error(
            index,
            'has a key share, or part of one, that is not where "operator init" prints it. Restore its label, such as "Unseal Key 2:", or put "#" before it',
          );
        const mayBeRoot = keys.root_token === undefined && isToken(word) && !isUuid(word);
        if (mayBeRoot && lostLabel.test(line.slice(0, line.indexOf(word))))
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
