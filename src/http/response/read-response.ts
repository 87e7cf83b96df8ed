import type { Clock } from '../../core/clock.ts';
import type { Envelope } from '../../core/envelope.ts';
import type { VaultError } from '../../core/errors.ts';
import { parseJson } from '../../core/json.ts';
import { ApprovalPendingError, pendingApprovalWrapInfo } from '../errors/approval-pending.ts';
import { credentialParameters, describeRequest, type Exchange } from '../errors/describe-request.ts';
import { errorFromResponse } from '../errors/error-from-response.ts';
import { failureFromTransport, protocolError } from '../errors/failures.ts';
import { checkRejectionIsFromVault, isGatewayFailure } from '../errors/intermediary.ts';
import { redact } from '../errors/redact.ts';
import { suspectInput } from '../errors/suspect-input.ts';
import { pulledStream } from '../pulled-stream.ts';
import type { Reply } from '../request/call.ts';
import { hasHeader } from '../request/headers.ts';
import type { PreparedRequest } from '../request/prepare.ts';
import { parseRetryAfter } from '../retry/backoff.ts';
import type { TransportResponse } from '../transport.ts';

/** A response that was received. `text` is missing when the caller asked for a stream. */
interface Received {
  readonly response: TransportResponse;
  readonly text: string | undefined;
  readonly exchange: Exchange;
  /** The headers that the request was sent with. */
  readonly headers: Readonly<Record<string, string>>;
}

/** What a response means to the caller: a reply or an error. */
interface Outcome {
  readonly body: unknown;
  readonly warnings: readonly string[];
  readonly result: Reply | VaultError;
}

/**
 * Returns the reply in a response, or the error that it stands for. Throws when the response is not Vault's.
 */
export function readResponse(request: PreparedRequest, received: Received, clock: Clock): Outcome {
  const { call } = request;
  const { response, text, exchange, headers } = received;
  const { status } = response;
  const isSuccess = status >= 200 && status < 300;
  // A health check accepts 429 and 503 as states of a node, but not if they come with the error page of a
  // proxy.
  const isProxyPage =
    !isSuccess &&
    (status === 429 || isGatewayFailure({ status })) &&
    Boolean(text) &&
    parseObject(text ?? '') === undefined;
  const accepted = isSuccess || (!isProxyPage && call.accept?.(status) === true);
  const body = text === undefined ? undefined : readBody(text, response, accepted, exchange);
  const rawWarnings = stringsOf(body, 'warnings');
  const warnings =
    rawWarnings.length === 0
      ? rawWarnings
      : redact(rawWarnings, headers, call.body, credentialParameters(call));
  const pendingApproval =
    isSuccess && isWrapped(body) ? pendingApprovalWrapInfo(body, request, request.headers) : undefined;
  if (pendingApproval !== undefined) {
    return { body, warnings, result: new ApprovalPendingError(exchange, pendingApproval, warnings) };
  }
  if (isSuccess && text !== undefined && call.needs !== undefined)
    checkRequiredFields(body, call.needs, exchange);
  if (accepted) {
    const stream = text === undefined ? typedStream(response.stream(), exchange, call.signal) : undefined;
    const header = (name: string): string | undefined => response.header(name);
    return { body, warnings, result: { status, body, stream, node: exchange.node, header } };
  }
  if (request.method !== 'HEAD') checkRejectionIsFromVault(response, body, exchange);
  const rawErrors = stringsOf(body, 'errors');
  const described = describeRequest(exchange);
  const fields = {
    ...exchange,
    request: described,
    hint: suspectInput({ request: described, call, headers, status, errors: rawErrors }),
    status,
    errors: redact(rawErrors, headers, call.body, credentialParameters(call)),
    warnings,
    hasServerEncoding: text?.endsWith('\n'),
    requestId: stringOf(body, 'request_id'),
    retryAfterMs: parseRetryAfter(response.header('retry-after'), clock.nowMs()),
  };
  // Servers also accept a token as `Authorization: Bearer`.
  const hasToken = hasHeader(headers, 'X-Vault-Token') || hasHeader(headers, 'Authorization');
  return {
    body,
    warnings,
    result: errorFromResponse(fields, rawErrors, { hasToken, isRead: request.isRead }),
  };
}

function isWrapped(body: unknown): boolean {
  return Boolean((body as Partial<Envelope> | undefined)?.wrap_info);
}

/**
 * Returns the parsed JSON of a response, or `undefined` if it has no body. Throws if the body is not from
 * Vault. The one exception is the error page of a proxy, because its status says enough.
 */
function readBody(text: string, response: TransportResponse, accepted: boolean, exchange: Exchange): unknown {
  const { status } = response;
  if (status < 200 || (status >= 300 && status < 400) || status > 599) {
    throw protocolError(`responded with status ${status}, which Vault never sends`, exchange);
  }
  if (text === '') return undefined;
  const body = parseObject(text);
  if (body !== undefined) return body;
  if (!accepted && (status >= 500 || status === 429 || status === 413 || status === 408)) return undefined;
  if (text.startsWith('Client sent an HTTP request to an HTTPS server')) {
    throw protocolError('speaks TLS; its address must begin with https://', exchange);
  }
  const webUi = /^(\w+:\/\/.+?)\/ui(?:\/|$)/.exec(exchange.node);
  if (webUi !== null)
    throw protocolError(`looks like a page of the web UI; use the address ${webUi[1]}`, exchange);
  const type = (response.header('content-type') ?? 'an untyped body').split(';')[0];
  // Servers send certificates, CRLs, public keys and metrics as they are, but no HTML.
  const advice =
    status === 200 && response.header('content-type') !== undefined && type !== 'text/html'
      ? `if this endpoint returns PEM or other raw data, read it with vault.send({ route, expect: 'stream' }), and otherwise check the address`
      : 'is there a proxy or another service at this address?';
  throw protocolError(
    type === 'application/json'
      ? `responded with status ${status} and incomplete JSON, or JSON that is not an object`
      : `responded with status ${status} and ${type}, which is not Vault's JSON; ${advice}`,
    exchange,
  );
}

/** A `SyntaxError` is not passed on, because it quotes the text. */
function parseObject(text: string): object | undefined {
  try {
    const body = parseJson(text);
    return typeof body === 'object' && body !== null ? body : undefined;
  } catch {
    return undefined;
  }
}

/** Throws if the response lacks one of these fields, for example `data.keys`. */
function checkRequiredFields(body: unknown, needs: readonly string[], exchange: Exchange): void {
  for (const need of needs) {
    let at = body;
    for (const key of need.split('.')) at = fieldOf(at, key);
    if (at === undefined || at === null) {
      const problem = `responded without "${need}"; is there another service at this address?`;
      throw protocolError(problem, exchange);
    }
  }
}

/** Returns the strings of a list in the response, or `[]` if there is no such list. */
function stringsOf(body: unknown, key: string): string[] {
  const list = fieldOf(body, key);
  return Array.isArray(list) ? list.filter(item => typeof item === 'string') : [];
}

/** Returns a string in the response, if there is one. */
function stringOf(body: unknown, key: string): string | undefined {
  const value = fieldOf(body, key);
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function fieldOf(body: unknown, key: string): unknown {
  return typeof body === 'object' && body !== null ? (body as Record<string, unknown>)[key] : undefined;
}

/** Wraps a stream, so that it fails with the errors of this package. */
function typedStream(
  stream: ReadableStream<Uint8Array>,
  exchange: Exchange,
  signal: AbortSignal | undefined,
): ReadableStream<Uint8Array> {
  const reader = stream.getReader();
  return pulledStream(
    () =>
      reader.read().catch((error: unknown) => {
        throw failureFromTransport(error, exchange, signal);
      }),
    reason => reader.cancel(reason),
  );
}
