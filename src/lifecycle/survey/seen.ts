import type { VaultErrorCode } from '../../core/errors.ts';

/** Why a survey lacks something. */
export interface Unseen {
  /** The code of the error, or `NOT_ASKED` if no request could or should be sent. */
  readonly code: VaultErrorCode | 'NOT_ASKED';
  readonly reason: string;
}

/** What a server said, or why it is not known. */
export type Seen<Value> =
  | { readonly value: Value; readonly unseen?: undefined }
  | { readonly value?: undefined; readonly unseen: Unseen };

/** Things of one kind, each with its API path. A list that could not be read is an entry with `unseen`. */
export type SeenList<Value> = readonly (Seen<Value> & { readonly path: string })[];

export function notAsked(reason: string): { readonly unseen: Unseen } {
  return { unseen: { code: 'NOT_ASKED', reason } };
}

/** Stands for a part that a stored survey does not have. */
export function olderSurvey(part: string): { readonly unseen: Unseen } {
  return notAsked(`${part}: an older version made this survey; make a new one`);
}
