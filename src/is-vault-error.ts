import type { InitHalfDoneError } from './cluster/init-half-done-error.ts';
import {
  isVaultError as hasCode,
  type InvalidInputError,
  type VaultError,
  type VaultErrorCode,
} from './core/errors.ts';
import type { ApprovalPendingError } from './http/errors/approval-pending.ts';
import type {
  InvalidRequestError,
  NoActiveNodeError,
  NotFoundError,
  PermissionDeniedError,
  RateLimitedError,
  SealedError,
  ServerError,
  UnsupportedByServerError,
} from './http/errors/error-from-response.ts';
import type { RequestFailedError } from './http/errors/failures.ts';
import type { RedirectRefusedError } from './http/routing/redirects.ts';
import type { InitResultLostError, KeysNotHandedOverError } from './lifecycle/bootstrap/errors.ts';
import type { QuorumAtRiskError } from './lifecycle/members/quorum-at-risk-error.ts';
import type { SnapshotInvalidError } from './raft/archive/verdict.ts';
import type { NotConvergedError, SharesRejectedError } from './seal/errors.ts';
import type { ConfigError } from './secrets/config/config-error.ts';
import type { FolderIncompleteError } from './secrets/folders/folder-report.ts';
import type { ShamirError } from './shamir/shamir-error.ts';

/** The error class for each code that is always thrown with the same class. */
interface ClassOfCode {
  readonly APPROVAL_PENDING: ApprovalPendingError;
  readonly INIT_HALF_DONE: InitHalfDoneError;
  readonly INIT_RESULT_LOST: InitResultLostError;
  readonly INVALID_INPUT: InvalidInputError & Partial<Pick<ConfigError, 'fields'>>;
  readonly NAMESPACE_SEALED: SealedError;
  readonly NOT_FOUND: NotFoundError;
  readonly PAYLOAD_TOO_LARGE: InvalidRequestError;
  readonly PERMISSION_DENIED: PermissionDeniedError;
  readonly QUORUM_AT_RISK: QuorumAtRiskError;
  readonly RATE_LIMITED: RateLimitedError;
  readonly REDIRECT_REFUSED: RedirectRefusedError;
  readonly SERVER_ERROR: ServerError;
  readonly SHARES_INVALID: ShamirError;
  readonly SHARES_REJECTED: SharesRejectedError;
  readonly STALE_INDEX: RateLimitedError;
}

/**
 * The error class for each code when a single request failed. Procedures throw these codes as a plain
 * `VaultError`.
 */
interface UsualClassOfCode {
  readonly ABORTED: RequestFailedError;
  readonly ALREADY_INITIALIZED: InvalidRequestError;
  readonly CHECK_AND_SET_FAILED: InvalidRequestError;
  readonly CREDENTIALS_REJECTED: InvalidRequestError;
  readonly INVALID_REQUEST: InvalidRequestError;
  readonly KEYS_NOT_HANDED_OVER: KeysNotHandedOverError;
  readonly NETWORK: RequestFailedError;
  readonly NO_ACTIVE_NODE: NoActiveNodeError;
  readonly NOT_CONVERGED: NotConvergedError & Pick<FolderIncompleteError, 'left'>;
  readonly NOT_INITIALIZED: InvalidRequestError;
  readonly PROTOCOL: RequestFailedError;
  readonly SEALED: SealedError;
  readonly SHARES_INCONSISTENT: ShamirError;
  readonly SNAPSHOT_INVALID: SnapshotInvalidError;
  readonly TIMEOUT: RequestFailedError;
  readonly UNSUPPORTED_BY_SERVER: UnsupportedByServerError;
  readonly WRAPPING_TOKEN_INVALID: InvalidRequestError;
}

/**
 * The fields of an error that comes from a request. Other errors do not have them. `'status' in error` does not
 * narrow a type in which `status` is always optional, so every field of a response has to be here.
 */
interface RequestFields {
  /** True only if no attempt of the request can have been applied. */
  readonly unsent?: boolean;
  /** The HTTP status of the response. */
  readonly status?: number;
  /** The error messages of the server. */
  readonly errors?: readonly string[];
  /** The method and the path template, such as `GET /{+kv2}/data/{+path}`. */
  readonly route?: string;
  /** The address of the node. */
  readonly node?: string;
  /** The number of attempts. */
  readonly attempts?: number;
  /** The warnings of the server. */
  readonly warnings?: readonly string[];
  /** The server's ID of the request. */
  readonly requestId?: string | undefined;
  /** How long the server asked the client to wait. */
  readonly retryAfterMs?: number | undefined;
}

/**
 * The type of an error with this code: its class, or the fields that it may have. `switch (error.code)`
 * narrows it.
 */
export type VaultErrorOf<Code extends VaultErrorCode> = Code extends VaultErrorCode
  ? VaultError & { readonly code: Code } & FieldsOf<Code> & RequestFields
  : never;

type FieldsOf<Code> = Code extends keyof ClassOfCode
  ? ClassOfCode[Code]
  : Code extends keyof UsualClassOfCode
    ? Partial<UsualClassOfCode[Code]>
    : unknown;

type IsVaultError = <Code extends VaultErrorCode = VaultErrorCode>(
  error: unknown,
  code?: Code,
) => error is VaultErrorOf<Code>;

/**
 * Returns whether an error came from this package and, if you pass a code, whether it has that code. With a
 * code, it narrows the type to the fields of that error's class, for example `status`. Without one, the
 * fields of a failed request, such as `unsent` and `status`, are optional.
 *
 * It also recognizes the errors of any other copy or release of the package.
 *
 * @example
 * ```ts
 * import { isVaultError, VaultClient } from '@org/vault-lifecycle';
 *
 * const vault = new VaultClient({ address: 'https://vault.example:8200' });
 * try {
 *   await vault.kv('secret').get('app/db');
 * } catch (error) {
 *   if (!isVaultError(error, 'NOT_FOUND')) throw error;
 *   console.log(`no such secret: ${error.status} from ${error.node}`);
 * }
 * ```
 */
export const isVaultError: IsVaultError = hasCode as IsVaultError;
