/** The front door: the client, its rooms, and sessions. Procedures have a door of their own, `./lifecycle`. Holds no logic. */
export type { ServerInfo } from './api/server-info.ts';
export * from './auth/index.ts';
export * from './client.ts';
export { type Clock, type Random, systemClock } from './core/clock.ts';
export type { Duration } from './core/duration.ts';
export type { AuthEnvelope, AuthInfo, Envelope, KeyList, WrapInfo } from './core/envelope.ts';
export {
  InvalidInputError,
  VaultError,
  type VaultErrorCode,
  type VaultErrorOptions,
} from './core/errors.ts';
export { Secret } from './core/secret.ts';
export { ApprovalPendingError, type PendingApproval } from './http/approval-pending.ts';
export type { Call, HttpEvent, RawBody, Reply, TokenAuthority } from './http/carrier.ts';
export type { Reads } from './http/consistency.ts';
export {
  InvalidRequestError,
  NoActiveNodeError,
  NotFoundError,
  PermissionDeniedError,
  RateLimitedError,
  ResponseError,
  type ResponseErrorFields,
  SealedError,
  ServerError,
  UnsupportedByServerError,
} from './http/error-from-response.ts';
export { RequestFailedError } from './http/failures.ts';
export { fetchTransport } from './http/fetch-transport.ts';
export { RedirectRefusedError } from './http/redirects.ts';
export type { RetryOptions } from './http/retry-policy.ts';
export type { Repeat, RequestOptions } from './http/route.ts';
export type { TlsOptions, Transport, TransportRequest, TransportResponse } from './http/transport.ts';
export { isVaultError, type VaultErrorOf } from './is-vault-error.ts';
export * from './raft/index.ts';
export type {
  CallArguments,
  CallOf,
  CallOptions,
  KnownRoute,
  ReplyOf,
  Requester,
  RouteName,
  Routes,
} from './routes.ts';
export type { AnyKv, AnyKvSecret } from './secrets/any-kv.ts';
export { Kv1 } from './secrets/kv1.ts';
export { Kv2, type Kv2ReadOptions, type Kv2WriteOptions } from './secrets/kv2.ts';
export type * from './secrets/routes.ts';
export * from './session/index.ts';
export * from './sys/index.ts';
