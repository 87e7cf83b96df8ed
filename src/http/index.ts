/** Carries one request: builds, sends, retries, redirects, and names what went wrong. Knows no endpoint. */
export { ApprovalPendingError, approvalOf, heldBack, type PendingApproval } from './approval-pending.ts';
export { buildPath, parseAddress } from './build-url.ts';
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
} from './error-from-response.ts';
export { calledOffUnsent, failureFromTransport, protocolError, RequestFailedError } from './failures.ts';
export { fetchTransport } from './fetch-transport.ts';
export { asksToWrap, checkHeaders, checkNamespace, checkToken } from './headers.ts';
export {
  isEmptyList,
  type ListOptions,
  listKeys,
  listPages,
  listWhole,
  type PageQuery,
} from './list-keys.ts';
export { followRedirect, isRedirect, maxRedirects, RedirectRefusedError } from './redirects.ts';
export { RequestTimer, type RequestTimerOptions } from './request-timer.ts';
export {
  isOutOfService,
  mayRepeat,
  parseRetryAfter,
  type RetryOptions,
  retryDelayMs,
} from './retry-policy.ts';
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
} from './route.ts';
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
export { wrapInfo } from './wrap-info.ts';
