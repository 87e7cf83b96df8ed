import type { Untimed } from '../core/untimed.ts';

/** An event of a key ceremony, in which people supply their key shares. It contains no secret. */
export type CeremonyEvent = { readonly at: Date } /** A share was received. */ & (
  | { readonly type: 'share'; readonly holder: string; readonly taken: number; readonly needed: number }
  /** The input cannot be a share of this cluster and was not sent. Another share is read from the source. */
  | { readonly type: 'unusable'; readonly problem: string; readonly taken: number; readonly needed: number }
  /** A step of the procedure was completed. */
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

/** Adds the time to an event, and passes it to the caller's listener. */
export type CeremonyReporter = (event: Untimed<CeremonyEvent>) => void;

/** The options of a running ceremony. */
export type Reporting<Options> = Omit<Options, 'onEvent'> & {
  readonly onEvent?: CeremonyReporter | undefined;
};
