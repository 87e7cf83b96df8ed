/** Carries one request: builds, sends, retries, redirects, and names what went wrong. Knows no endpoint. */

export {
  type Call,
  Carrier,
  type CarrierOptions,
  type HttpEvent,
  type RawBody,
  type Reply,
  type TokenAuthority,
} from './carrier.ts';
export {
  ApprovalPendingError,
  approvalOf,
  heldBack,
  type PendingApproval,
} from './errors/approval-pending.ts';
export {
  errorFromResponse,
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
} from './errors/error-from-response.ts';
export {
  calledOffUnsent,
  failureFromTransport,
  protocolError,
  RequestFailedError,
} from './errors/failures.ts';
export { fetchTransport } from './fetch-transport.ts';
export { buildPath, parseAddress } from './request/build-url.ts';
export { asksToWrap, checkHeaders, checkNamespace, checkToken } from './request/headers.ts';
export {
  type CallOptions,
  type ParsedRoute,
  parseRoute,
  type Repeat,
  type RequestOptions,
  type RouteCall,
  type RouteParams,
  type RouteReply,
  type RouteShape,
} from './request/route.ts';
export { RequestTimer, type RequestTimerOptions } from './request-timer.ts';
export {
  isEmptyList,
  type ListOptions,
  listKeys,
  listPages,
  listWhole,
  type PageQuery,
} from './response/list-keys.ts';
export { wrapInfo } from './response/wrap-info.ts';
export {
  isOutOfService,
  mayRepeat,
  parseRetryAfter,
  type RetryOptions,
  retryDelayMs,
} from './retry/backoff.ts';
export { followRedirect, isRedirect, maxRedirects, RedirectRefusedError } from './routing/redirects.ts';
export {
  adviceOfTransport,
  isTrustFailure,
  provablyUnsent,
  type TlsOptions,
  type Transport,
  type TransportRequest,
  type TransportResponse,
  TransportTimeout,
  TransportTooLarge,
  transportErrorCode,
} from './transport.ts';
