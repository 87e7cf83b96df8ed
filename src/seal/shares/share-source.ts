import type { Secret } from '../../core/secret.ts';

/** A key share with the name of its holder, which messages and reports then use. */
export interface HeldShare {
  readonly holder: string;
  /** Hex or base64, as the server returned it. */
  readonly share: string | Secret;
}

/** One key share: hex or base64, as the server returned it. */
export type KeyShare = string | Secret | HeldShare;

/**
 * Where key shares come from: an array, or anything that supplies them one by one, such as a hidden prompt, a key
 * store, or another Vault. A source is asked for the next share only while more are needed, and closed at the end.
 */
export type ShareSource = readonly KeyShare[] | AsyncIterable<KeyShare>;
