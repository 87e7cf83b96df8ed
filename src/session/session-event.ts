import type { VaultErrorCode } from '../core/errors.ts';
import type { Untimed } from '../core/untimed.ts';
import type { PendingApproval } from '../http/errors/approval-pending.ts';
import type { LoginReason } from '../renewal/state.ts';

/**
 * An event of a session, for logs and metrics. No event contains a token, a secret_id or a role_id. Tokens
 * are identified by their accessors.
 *
 * The `reason` of a login is `open`, `expiring`, `expired`, `lost`, `uses`, `renewal-refused`,
 * `renewal-failing`, `changed` or `asked`. A wall clock that jumps ahead by more than 2 seconds counts as a
 * suspend, and emits `clock-jumped`.
 */
export type SessionEvent =
  | {
      readonly type: 'login';
      readonly at: Date;
      readonly method: string;
      readonly reason: LoginReason;
      readonly accessor: string;
      readonly policies: readonly string[];
      readonly expiresAt: Date | undefined;
      readonly renewable: boolean;
      /** A warning for operators if the token is a root token or has no known expiry. */
      readonly warning: string | undefined;
    }
  | {
      readonly type: 'login-failed';
      readonly at: Date;
      readonly method: string;
      readonly reason: LoginReason;
      readonly code: VaultErrorCode;
      readonly message: string;
      /** True if the server rejected the login or denied it, perhaps because of a lockout. */
      readonly refused: boolean;
      /** When the next login is sent, or `undefined` if that takes `login()` or new credentials. */
      readonly nextAt: Date | undefined;
      /** Set if a control group has to approve the login. Requests then throw the error itself. */
      readonly approval: PendingApproval | undefined;
    }
  | { readonly type: 'method-skipped'; readonly at: Date; readonly method: string; readonly message: string }
  | { readonly type: 'credentials-changed'; readonly at: Date }
  | {
      readonly type: 'renewed';
      readonly at: Date;
      readonly accessor: string;
      readonly expiresAt: Date | undefined;
      /** True if the token is approaching its maximum TTL. The session logs in again before it expires. */
      readonly capped: boolean;
    }
  | {
      readonly type: 'renewal-failed';
      readonly at: Date;
      readonly accessor: string;
      readonly code: VaultErrorCode;
      readonly message: string;
      /** True if the server rejected the renewal, as it also does while its identity provider is down. */
      readonly refused: boolean;
      readonly nextAt: Date | undefined;
    }
  /** The token became invalid before it expired, because it or its parent was revoked. */
  | { readonly type: 'token-lost'; readonly at: Date; readonly accessor: string }
  | { readonly type: 'token-expired'; readonly at: Date; readonly accessor: string }
  /** The session revoked a token that it had replaced, or the last one when it closed. */
  | { readonly type: 'token-revoked'; readonly at: Date; readonly accessor: string }
  | {
      readonly type: 'revoke-failed';
      readonly at: Date;
      readonly accessor: string;
      readonly code: VaultErrorCode;
      readonly message: string;
    }
  /** The wall clock jumped ahead: the machine was suspended, or its time was set. */
  | { readonly type: 'clock-jumped'; readonly at: Date; readonly byMs: number }
  | { readonly type: 'closed'; readonly at: Date };

/** An event without the time, which `SessionReport` adds. */
export type UntimedSessionEvent = Untimed<SessionEvent>;
