import { VaultError } from '../../../core/errors.ts';
import {
  InvalidRequestError,
  NotFoundError,
  PermissionDeniedError,
  RateLimitedError,
  ServerError,
} from '../../../http/errors/error-from-response.ts';
import { isTlsFailure, transportErrorCode } from '../../../http/transport.ts';

/** A response of the API server. The body of an error response has the kind `Status`. */
export interface ApiResponse {
  readonly status: number;
  readonly body: {
    readonly kind?: unknown;
    readonly message?: unknown;
    readonly reason?: unknown;
    readonly details?: { readonly kind?: unknown; readonly name?: unknown } | null;
  };
}

interface RequestContext {
  readonly location: string;
  readonly node: string;
  readonly verb: string;
  readonly attempts: number;
  /** Whether the server's message is safe to quote, because it cannot contain keys. */
  readonly isQuotable: boolean;
}

export function responseError({ status, body }: ApiResponse, context: RequestContext): VaultError {
  const { location, node, verb, attempts, isQuotable } = context;
  const isStatus = body.kind === 'Status';
  const errors = isStatus && isQuotable && typeof body.message === 'string' ? [body.message] : [];
  const route = `${location}: ${verb}`;
  const fields = { status, errors, warnings: [], route, node, requestId: undefined, attempts };
  const retryable = { retryable: true };
  if (status === 429) return new RateLimitedError('RATE_LIMITED', fields, 'try again later', retryable);
  if (status >= 500)
    return new ServerError('SERVER_ERROR', fields, 'check the API server and etcd', retryable);
  // The update of the namespace's resource quota can conflict while other objects are being created.
  if (status === 409 && body.reason === 'Conflict' && body.details?.kind !== 'secrets')
    return new ServerError('SERVER_ERROR', fields, 'another change conflicted; try again later', retryable);
  if (status === 401)
    return new InvalidRequestError(
      'CREDENTIALS_REJECTED',
      fields,
      'Kubernetes rejects the credentials; have they expired?',
    );
  if (status === 403)
    return new PermissionDeniedError(
      'PERMISSION_DENIED',
      fields,
      `roles, quotas and admission rules must allow "${verb}" of this secret`,
    );
  if (!isStatus)
    return new VaultError('PROTOCOL', `${route}: ${status} is not a Kubernetes response; check "address"`);
  if (status === 404) return new NotFoundError('NOT_FOUND', fields, 'check "namespace" and "address"');
  return new InvalidRequestError('INVALID_REQUEST', fields, 'check the admission rules of the namespace');
}

export function networkError(location: string, cause: unknown): VaultError {
  const why = transportErrorCode(cause) ?? 'no connection';
  if (isTlsFailure(cause))
    return new VaultError(
      'NETWORK',
      `${location}: TLS failed (${why}); pass the CA of the API server as "tls.ca"`,
      { cause },
    );
  const message = `${location}: the API server is unreachable (${why}); check "address" and the network policies`;
  return new VaultError(why === 'TRANSPORT_TIMEOUT' ? 'TIMEOUT' : 'NETWORK', message, {
    retryable: true,
    cause,
  });
}
