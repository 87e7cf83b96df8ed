import type { RenewalConfig } from './config.ts';
import type { Failure, Grant, LoginReason, RenewalState } from './state.ts';

interface EventParts {
  open: object;
  /** The time in `RenewalState.wakeMs` has come. */
  tick: object;
  /** A request needs a token and there is none. */
  wanted: object;
  /** The source of the credentials reports that they have changed. */
  changed: object;
  /** Forces a login in any state. With the reason `changed`, the login is retried until it succeeds. */
  ask: { readonly reason?: 'changed' };
  close: object;
  loginDone: { readonly work: number; readonly grant: Grant };
  loginFailed: { readonly work: number; readonly failure: Failure };
  renewDone: { readonly work: number; readonly grant: Grant };
  renewFailed: { readonly work: number; readonly failure: Failure };
  /** A request with this token got a 403. */
  refused: { readonly serial: number };
  /** This token is known to be invalid. */
  lost: { readonly serial: number };
  /** A token was looked up. `alive` is `undefined` if the lookup itself failed. */
  probeDone: {
    readonly serial: number;
    readonly alive: boolean | undefined;
    readonly grant: Pick<Grant, 'sentMs' | 'ttlMs'> | undefined;
  };
  /** A request consumed one use of the token. `uses` is the number that remains. */
  spent: { readonly serial: number; readonly uses: number };
  /** The wall clock ran ahead of the monotonic clock: the machine was suspended, or its time was set. */
  jumped: { readonly byMs: number };
}

interface EventBase {
  readonly atMs: number;
  /** A random number from 0 up to 1. */
  readonly jitter: number;
  /** Whether requests are waiting for a token. */
  readonly waiting: boolean;
  /** How much of `atMs` counts towards no timeout. Default 0. */
  readonly blockedMs?: number;
}

export type EventOf<Type extends keyof EventParts> = EventBase & { readonly type: Type } & EventParts[Type];

export type RenewalEvent = { [Type in keyof EventParts]: EventOf<Type> }[keyof EventParts];

/** An event without the time and the random number, which the runner of the state machine adds. */
export type PlainRenewalEvent = RenewalEvent extends infer Each
  ? Each extends RenewalEvent
    ? Omit<Each, keyof EventBase>
    : never
  : never;

/** An action that the runner of the state machine must perform. */
export type RenewalEffect =
  | { readonly type: 'login'; readonly work: number; readonly reason: LoginReason }
  | { readonly type: 'renew'; readonly work: number; readonly serial: number }
  /** Abort the login or renewal with this id, and ignore its result. */
  | { readonly type: 'abort'; readonly work: number }
  /** Look this token up, and report the result with `probeDone`. */
  | { readonly type: 'probe'; readonly serial: number }
  /** The result of the lookup. `alive` is `undefined` if it was inconclusive. */
  | { readonly type: 'verdict'; readonly serial: number; readonly alive: boolean | undefined }
  /** Use the token that the login just returned. */
  | { readonly type: 'adopt'; readonly serial: number; readonly reason: LoginReason }
  /** Stop using this token, and revoke it if it is still valid. */
  | { readonly type: 'retire'; readonly serial: number; readonly alive: boolean }
  /** Stop using the current token, but keep it for a lookup. */
  | { readonly type: 'withdraw' }
  /** Use the withdrawn token again. */
  | { readonly type: 'restore'; readonly serial: number }
  /** Revoke the token that just arrived: nobody needs it any more. */
  | { readonly type: 'discard' }
  /** Reject the waiting requests, because there will be no token for now. */
  | { readonly type: 'refuseCallers' }
  | { readonly type: 'timedOut'; readonly kind: 'login' | 'renew'; readonly reason: LoginReason }
  | { readonly type: 'expired' | 'lost' };

export interface Step {
  readonly state: RenewalState;
  readonly effects: readonly RenewalEffect[];
}

/** The working data of one step: a mutable copy of the state, and the effects collected so far. */
export interface Context {
  readonly draft: { -readonly [Key in keyof RenewalState]: RenewalState[Key] };
  readonly effects: RenewalEffect[];
  readonly config: RenewalConfig;
  readonly nowMs: number;
  readonly event: RenewalEvent;
}
