import type { VaultErrorCode } from '../../core/errors.ts';

/** The reason why a value is missing from a survey. */
export interface Unseen {
  /** The error code, or `NOT_ASKED` if the request was skipped or could not be sent. */
  readonly code: VaultErrorCode | 'NOT_ASKED';
  readonly reason: string;
}

/** A value that a server reported, or the reason why it is unknown. */
export type Seen<Value> =
  | { readonly value: Value; readonly unseen?: undefined }
  | { readonly value?: undefined; readonly unseen: Unseen };

/**
 * A list of values, each with its API path. If the list itself could not be read, it has an entry with
 * `unseen`.
 */
export type SeenList<Value> = readonly (Seen<Value> & { readonly path: string })[];

export function notAsked(reason: string): { readonly unseen: Unseen } {
  return { unseen: { code: 'NOT_ASKED', reason } };
}

/** A placeholder for a part that is missing from a stored survey, because an older release created it. */
export function olderSurvey(part: string): { readonly unseen: Unseen } {
  return notAsked(`${part}: this survey is from an older version; run a new one`);
}
