import type { Clock } from '../../core/clock.ts';
import type { Envelope } from '../../core/envelope.ts';
import type { VaultError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { ApprovalPendingError, pendingApprovalWrapInfo } from '../errors/approval-pending.ts';
import { credentialParameters, describeRequest, type Exchange } from '../errors/describe-request.ts';
import { errorFromResponse } from '../errors/error-from-response.ts';
import { failureFromTransport, protocolError } from '../errors/failures.ts';
import { adviceOnGateway } from '../errors/gateway-limits.ts';
import { isGatewayFailure, isRejectionStatus, type Received } from '../errors/intermediary.ts';
import { protocolProblem } from '../errors/protocol-problem.ts';
import { quoteIntermediary } from '../errors/quote.ts';
import { allStrings, passwordsIn, redact } from '../errors/redact.ts';
import { suspectInput } from '../errors/suspect-input.ts';
import { pulledStream } from '../pulled-stream.ts';
import type { Call, Reply } from '../request/call.ts';
import { hasHeader } from '../request/headers.ts';
import type { PreparedRequest } from '../request/prepare.ts';
import { parseRetryAfter } from '../retry/backoff.ts';

/** How a request was sent. */
interface Sent {
  readonly exchange: Exchange;
  readonly headers: Readonly<Record<string, string>>;
  /** Those of `headers` that came from a function. They are secret, whatever their names. */
  readonly dynamic: Readonly<Record<string, string>> | undefined;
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
export function readResponse(
  request: PreparedRequest,
  sent: Sent,
  received: Received,
  clock: Clock,
): Outcome {
  const { call } = request;
  const { exchange, headers } = sent;
  const { response, text, body, responder } = received;
  const { status } = response;
  const isSuccess = status >= 200 && status < 300;
  const accepted = isSuccess ? responder === 'vault' : accepts(call, received);
  const quote =
    responder === 'vault' ? '' : quoteIntermediary(response, text ?? '', body, textsOf(request, sent));
  const advice = adviceOnGateway(request.method, received);
  const problem = protocolProblem(received, accepted, exchange.node, advice);
  if (problem !== undefined)
    throw protocolError(quote ? `${problem} (${quote})` : problem, exchange, responder, response.status);
  const warnings = redacted(stringsOf(body, 'warnings'), call, sent, received);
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
  const rawErrors = stringsOf(body, 'errors');
  const described = describeRequest(exchange);
  const fields = {
    ...exchange,
    request: described,
    hint: quote
      ? `not from Vault: ${quote}${advice ? `; ${advice}` : ''}`
      : (advice ?? suspectInput({ request: described, call, headers, status, errors: rawErrors })),
    responder,
    status,
    errors: redacted(rawErrors, call, sent, received),
    warnings,
    hasServerEncoding: text?.endsWith('\n'),
    requestId: stringOf(body, 'request_id'),
    retryAfterMs: parseRetryAfter(response.header('retry-after'), clock.nowMs()),
  };
  // Servers also accept a token as `Authorization: Bearer`.
  const hasToken = hasHeader(headers, 'X-Vault-Token') || hasHeader(headers, 'Authorization');
  const { cas } = propertiesOf(propertiesOf(call.body)['options']);
  return {
    body,
    warnings,
    result: errorFromResponse(fields, rawErrors, { hasToken, isRead: request.isRead, cas }),
  };
}

function isWrapped(body: unknown): boolean {
  return Boolean((body as Partial<Envelope> | undefined)?.wrap_info);
}

function accepts(call: Call, { response: { status }, text, body, responder }: Received): boolean {
  if (responder === 'lost-route' || call.accept?.(status) !== true) return false;
  if (responder === 'vault') return true;
  if (call.acceptsOnlyVault && (body === undefined || isRejectionStatus(status))) return false;
  // A health check accepts 429 and 503 as states of a node, but not if they come with the error page of a proxy.
  return !(text && body === undefined && (status === 429 || isGatewayFailure({ status, responder })));
}

function redacted(texts: string[], call: Call, { headers, dynamic }: Sent, { response }: Received): string[] {
  if (texts.length === 0) return texts;
  const credentials = Object.values(dynamic ?? {}).flatMap(value => [value, ...value.split(/[\s;=]+/)]);
  // Only the credentials of the address are added, because other values can be words of the server's message.
  const { password, Authorization = '' } = response.addedHeaders ?? {};
  // Elsewhere, as in a login, parts of a password could only match the server's own words.
  const passwords = /\/config\//.test(describeRequest(call)) ? passwordsIn(call.body) : [];
  return redact(
    texts,
    { ...(password !== undefined && { password, Authorization }), ...headers },
    call.body,
    [...credentialParameters(call), ...credentials, ...passwords],
  );
}

/** Returns all that a request has sent, except for the public parts of its path. */
function textsOf({ call }: PreparedRequest, { headers }: Sent): string[] {
  return allStrings([headers, call.body, call.query, credentialParameters(call)]);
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
