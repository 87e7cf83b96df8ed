import { annotateError } from '../../core/annotate-error.ts';
import { whileWaitingFor } from '../../core/awaited-node.ts';
import { isVaultError, VaultError, type VaultErrorCode } from '../../core/errors.ts';
import { adviceOfTransport, isTlsFailure, provablyUnsent, transportErrorCode } from '../transport.ts';
import { describeRequest, type Exchange } from './describe-request.ts';
import { http2Advice } from './gateway-limits.ts';
import type { Responder } from './intermediary.ts';

/** The request got no response, or an unusable one. `unsent` tells whether the server may have applied it. */
export class RequestFailedError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'RequestFailedError';
  override readonly name: string = 'RequestFailedError';
  readonly route: string;
  readonly node: string;
  readonly attempts: number;
  /** True if no attempt of the request can have been applied. If false, one may have been. */
  readonly unsent: boolean;

  constructor(
    code: VaultErrorCode,
    message: string,
    details: {
      route: string;
      node: string;
      attempts: number;
      unsent: boolean;
      retryable: boolean;
      cause?: unknown;
    },
  ) {
    super(code, message, { retryable: details.retryable, cause: details.cause });
    this.route = details.route;
    this.node = details.node;
    this.attempts = details.attempts;
    this.unsent = details.unsent;
  }

  override toJSON(): Record<string, unknown> {
    const { route, node, attempts, unsent } = this;
    return { ...super.toJSON(), route, node, attempts, unsent };
  }
}

/** Returns the error for a request that the transport could not complete. */
export function failureFromTransport(error: unknown, exchange: Exchange, signal?: AbortSignal): VaultError {
  const { route, node, attempts, isRead = /^(?:GET|HEAD) /.test(route) } = exchange;
  const request = describeRequest(exchange);
  // An abort reason can be the error of another request, so it proves nothing about this one.
  const unsent = !signal?.aborted && provablyUnsent(error);
  const cause = safeCause(error);
  const details = { route, node, attempts, unsent, cause };
  if (signal?.aborted) {
    const message = `${request}: aborted by the caller${whileWaitingFor(node)}${isRead ? '' : '; the server may still apply it'}`;
    return new RequestFailedError('ABORTED', message, { ...details, retryable: false, cause: signal.reason });
  }
  if (isVaultError(error)) return error;
  const code = transportErrorCode(error);
  if (code === 'TRANSPORT_TIMEOUT') {
    const limit =
      exchange.timeoutOf === 'this request'
        ? '"timeoutMs" of this request, unless a procedure has set it'
        : '"timeoutMs" of the client';
    const note = cause.name === 'TransportAbandoned' ? '' : ` (the limit comes from ${limit})`;
    const ifSent = isRead
      ? `check the server and the network, or raise ${limit}`
      : `the server may have applied it${note}`;
    const message = `${request}: ${node}: ${cause.message}; ${unsent ? `nothing was sent${note}` : ifSent}`;
    return new RequestFailedError('TIMEOUT', message, { ...details, retryable: true });
  }
  if (code === 'TRANSPORT_TOO_LARGE') {
    const message = `${request}: ${node}: ${cause.message}; request less at once, or check that Vault is at this address`;
    return new RequestFailedError('PROTOCOL', message, { ...details, retryable: false });
  }
  const reason = code ?? cause.message;
  const isTlsError = isTlsFailure(error);
  const advice =
    adviceOfTransport(error) ??
    // Node may name this TLS alert only in the message of an `EPROTO`.
    (/no.application.protocol/i.test(reason + cause.message) ? http2Advice : undefined) ??
    (cause.message.endsWith('subtree violation') ? nameConstraintsAdvice : undefined) ??
    (isTlsError ? adviceOnTls(reason) : adviceOnConnection(reason, unsent, isRead));
  return new RequestFailedError('NETWORK', `${request}: ${node}: ${reason} (${advice})`, {
    ...details,
    retryable: !isTlsError,
  });
}

const nameConstraintsAdvice =
  "the server's certificate has a name, perhaps its common name, outside the name constraints of its CA; issue another";

function adviceOnConnection(reason: string, unsent: boolean, isRead: boolean): string {
  if (reason === 'ERR_NOCK_NO_MATCH') return 'no mock matches this request';
  if (unsent) return 'nothing was sent; check that the server is running and the address is right';
  return isRead ? 'the connection broke' : 'the connection broke; the server may have applied it';
}

function adviceOnTls(reason: string): string {
  if (/WRONG_VERSION|PACKET_LENGTH/.test(reason))
    return 'the server does not speak TLS; is the address http?';
  if (reason.endsWith('CERTIFICATE_REQUIRED')) {
    return 'the server asks for a client certificate; set "tls.cert" and "tls.key"';
  }
  if (reason.includes('_ALERT_')) return 'the server rejected the client certificate; check "tls.cert"';
  if (/^CERT_(?:HAS_EXPIRED|NOT_YET_VALID)$/.test(reason)) {
    const state = reason === 'CERT_HAS_EXPIRED' ? 'has expired' : 'is not valid yet';
    return `the server's certificate or its CA's ${state}; renew it, or check this machine's clock`;
  }
  if (/ALTNAME|HOSTNAME/.test(reason)) {
    return 'the server\'s certificate is for another name; use that name in the address, or pass it as "tls.servername"';
  }
  if (/^INVALID_(?:CA|PURPOSE)|PATH_LENGTH/.test(reason))
    return "the server's certificate or its CA's may not be used for this; check their constraints, and the key usage serverAuth";
  // OpenSSL tries only the first CA with the issuer's name, unless key identifiers tell them apart.
  if (reason === 'CERT_SIGNATURE_FAILURE')
    return 'the server\'s certificate is not trusted: the first CA of that name in "tls.ca" (VAULT_CACERT) has another key. Replace that CA. To trust two, give each its own name, or use certificates with key identifiers';
  const advice = 'the server\'s certificate is not trusted; pass its CA as "tls.ca" (VAULT_CACERT)';
  // OpenSSL takes a certificate for self-signed if it has its issuer's subject and no key identifiers.
  return reason === 'DEPTH_ZERO_SELF_SIGNED_CERT'
    ? `${advice}. If it is self-signed or has the same subject as its CA, pass each server's own certificate there`
    : advice;
}

/** Returns the error for a request that was aborted before this attempt, or while it was connecting to `node`. */
export function abortedBeforeSending(signal: AbortSignal, exchange: Exchange, node = ''): RequestFailedError {
  const message = `${describeRequest(exchange)}: aborted by the caller before it was sent${whileWaitingFor(node)}`;
  return new RequestFailedError('ABORTED', message, {
    ...exchange,
    unsent: true,
    retryable: false,
    cause: signal.reason,
  });
}

/**
 * Returns an error with only the message, name and code. Errors of Node can contain the received bytes, a
 * certificate or the full path.
 */
function safeCause(error: unknown, depth = 0): Error {
  const { message, name, code, cause } = (typeof error === 'object' && error !== null ? error : {}) as {
    [K in 'message' | 'name' | 'code' | 'cause']?: unknown;
  };
  const text = typeof message === 'string' && message !== '' ? message : 'unknown failure';
  const safe = new Error(text.replace(/\/v1\/[^\s"'()]*/g, '/v1/...'));
  if (typeof name === 'string') safe.name = name;
  if (typeof code === 'string') annotateError(safe, { code });
  if (cause !== undefined && depth < 4) safe.cause = safeCause(cause, depth + 1);
  return safe;
}

/** Returns the error for a response that does not come from Vault, such as the HTML page of a proxy. */
export function protocolError(
  problem: string,
  exchange: Exchange,
  responder?: Responder,
  status?: number,
): RequestFailedError {
  const { route, node, attempts } = exchange;
  const error = new RequestFailedError('PROTOCOL', `${describeRequest(exchange)}: ${node} ${problem}`, {
    route,
    node,
    attempts,
    unsent: false,
    retryable: responder === 'lost-route',
  });
  return Object.defineProperties(error, {
    responder: { value: responder },
    responderStatus: { value: status },
  });
}
