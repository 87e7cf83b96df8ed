/** What happens while people supply their key shares. Holds no secret. */
export type CeremonyEvent = { readonly at?: Date } /** A share was taken. */ & (
  | { readonly type: 'share'; readonly holder: string; readonly taken: number; readonly needed: number }
  /** The input cannot be a share of this cluster, and was not sent; the source is asked for another. */
  | { readonly type: 'unusable'; readonly problem: string; readonly taken: number; readonly needed: number }
  /** A step of the procedure was done. */
  | { readonly type: 'step'; readonly step: CeremonyStep; readonly detail: string }
);

export type CeremonyStep =
  | 'leader-changed'
  | 'new-shares-stored'
  | 'new-shares-valid'
  | 'root-token-made'
  | 'root-token-revoked'
  | 'date-not-recorded'
  | 'not-cancelled';

export type CeremonyListener = (event: CeremonyEvent) => void;
