import { InvalidInputError } from '../../core/errors.ts';
import type { Secret } from '../../core/secret.ts';

/** A key share with the name of its holder, which messages and reports then use. */
export interface HeldShare {
  readonly holder: string;
  /** Hex or base64, as the server returned it. */
  readonly share: string | Secret;
}

/**
 * One key share: hex or base64, as the server returned it. It may be in quotes, or be a whole line of
 * `operator init` with its label.
 */
export type KeyShare = string | Secret | HeldShare;

/**
 * A source of key shares: an array, or an async iterable such as `promptShares()` or `storedShares(store)`.
 * The next share is requested only while more are needed, and the iterator is closed at the end.
 */
export type ShareSource = readonly KeyShare[] | AsyncIterable<KeyShare>;

/** Starts to read a source that is not an array. */
export function shareIterator(source: AsyncIterable<KeyShare>): AsyncIterator<KeyShare> {
  checkShareSource(source);
  return source[Symbol.asyncIterator]();
}

/** Rejects what is no source of shares, without reading from it. */
export function checkShareSource(source: ShareSource): void {
  if (Array.isArray(source)) return;
  if (typeof (source as AsyncIterable<KeyShare>)?.[Symbol.asyncIterator] === 'function') return;
  throw new InvalidInputError(
    'shares',
    'must be an array or an async iterable of key shares, such as storedShares(store) or shareFiles(paths)',
  );
}
