/** Distinguishes the responses of proxies, gateways and load balancers from those of Vault. */
import type { VaultError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { type TransportResponse, transportErrorCode } from '../transport.ts';

type Head = Pick<TransportResponse, 'status' | 'header'>;

/** Who has sent a response. `GatewayRoutes` settles what the response alone cannot show. */
export type Responder =
  /** Vault, or something that cannot be told from it, such as a mock. */
  | 'vault'
  /** A 2xx that is either a gateway's own, or Vault's after a gateway has rewritten it. */
  | 'unclear'
  /** Another party, which has no route to Vault for this request. */
  | 'no-route'
  /** Like `no-route`, but what has worked fails too, so this is an outage. */
  | 'lost-route'
  /** Another party, which reports a denial or a failure. */
  | 'other';

export interface Received {
  readonly response: TransportResponse;
  /** Missing if the caller asked for a stream. */
  readonly text: string | undefined;
  /** Missing unless `text` is a JSON object. */
  readonly body: object | undefined;
  readonly responder: Responder;
}

/**
 * Coming from Vault, these statuses would mean that a secret does not exist, a token is invalid, or an
 * operation is unsupported.
 */
export function isRejectionStatus(status: number): boolean {
  return status === 401 || status === 403 || status === 407 || isNoRouteStatus(status);
}

function isNoRouteStatus(status: number): boolean {
  return status === 404 || status === 405 || status === 410 || status === 421;
}

/** Decides who has sent a response other than a redirect. */
export function responderOf(
  method: string,
  head: Head,
  text: string | undefined,
  body: object | undefined,
): Responder {
  const { status } = head;
  if (status >= 200 && status < 300) return responderOfSuccess(head, text, body);
  if (!isRejectionStatus(status))
    return hasErrorFormat(head, body) || hasExactVaultHeaders(head) ? 'vault' : 'other';
  // The only other rejection without a body is the response to a PATCH of a missing secret.
  const mayBeEmpty = method === 'HEAD' || (method === 'PATCH' && status === 404 && isJson(head));
  if (text === '' ? mayBeEmpty : hasErrorFormat(head, body)) return 'vault';
  return isNoRouteStatus(status) ? 'no-route' : 'other';
}

/** Fields of the envelope, of a node's status, and of the one-time responses, which no check may delay. */
const vaultFields = [
  'lease_id',
  'wrap_info',
  'sealed',
  'initialized',
  'ha_enabled',
  'root_token',
  'access_token',
  'nonce',
  'complete',
];

function responderOfSuccess(head: Head, text: string | undefined, body: object | undefined): Responder {
  if (body !== undefined) {
    const { data, auth } = body as Record<string, unknown>;
    if (data || auth || vaultFields.some(name => name in body)) return 'vault';
  } else {
    if (text === undefined && head.header('content-length') !== '0') return 'vault';
    if (head.status === 204 ? isJson(head) : hasVaultHeaders(head)) return 'vault';
    if (text && head.header('content-type')?.startsWith('text/html')) return 'no-route';
  }
  // Gateways name themselves. Vault does not, and neither do nock, MSW, `MockAgent` and `node:http`.
  // A gateway's own 2xx is therefore mistaken for Vault's if it has no `Server` header, or has a field such as
  // `data`.
  return head.header('server') ? 'unclear' : 'vault';
}

/** Returns whether a response has the headers that servers send with JSON, and also with a 204. */
export function hasVaultHeaders(head: Head): boolean {
  return isJson(head) && isNoStore(head);
}

/** A gateway's own JSON often has a charset, so only the exact headers outweigh a body that is unlike Vault's. */
export function hasExactVaultHeaders(head: Head): boolean {
  return hasVaultHeaders(head) && head.header('content-type') === 'application/json';
}

/** Returns whether a redirect has the status and the header of a standby's. */
export function isVaultsRedirect(head: Head): boolean {
  return head.status === 307 && isNoStore(head);
}

function isNoStore(head: Head): boolean {
  return head.header('cache-control')?.includes('no-store') === true;
}

function isJson(head: Head): boolean {
  return /^application\/json\s*(?:;|$)/i.test(head.header('content-type') ?? '');
}

/** Returns what stays the same in a gateway's own responses to different requests. */
export function shapeOf({ response, body = {} }: Received): string {
  return [response.status, response.header('content-type'), ...Object.keys(body).sort()].join();
}

function hasErrorFormat(head: Head, body: object = {}): boolean {
  const { errors, warnings, data, lease_id, initialized, error_description } = body as Record<
    string,
    unknown
  >;
  return (
    isStrings(errors) ||
    isStrings(warnings) ||
    lease_id !== undefined ||
    typeof initialized === 'boolean' || // a health status
    (typeof data === 'object' && data !== null && 'metadata' in data) || // a deleted version
    (head.status <= 401 && error_description !== undefined) // Vault as an OIDC provider
  );
}

function isStrings(value: unknown): boolean {
  return Array.isArray(value) && value.every(item => typeof item === 'string');
}

/**
 * Returns whether an intermediary got no response from the node, or has lost its route to it. The request may have
 * reached the node, because a gateway can serve any page in place of its 502.
 */
export function isGatewayFailure(error: object): boolean {
  const {
    status = 0,
    errors = [],
    responder,
  } = error as {
    readonly status?: number;
    readonly errors?: readonly string[];
    readonly responder?: Responder;
  };
  if (responder === 'lost-route') return true;
  // CDNs use these, but 530 is also the health status of a node that was removed.
  if (status >= 520 && status <= 530) return responder === 'other';
  // `bao proxy` and the agents report this in Vault's error format.
  if (status === 500) return errors.some(text => text.startsWith('failed to get the response'));
  return status === 408 || (errors.length === 0 && (status === 502 || status === 503 || status === 504));
}

/** Returns whether a gateway has rejected the credential that it requires, such as an expired JWT. */
export function isUnauthorizedAtGateway(error: unknown): boolean {
  return (error as { readonly responderStatus?: number } | undefined)?.responderStatus === 401;
}

/** Returns whether a gateway had no route for a request. If it has lost that route, the error is `retryable`. */
export function isUnrouted(error: unknown): boolean {
  const responder = (error as { readonly responder?: Responder } | undefined)?.responder;
  return responder === 'no-route' || responder === 'lost-route';
}

/**
 * Returns whether the mock of a test has no handler for a request. Unlike an outage, this does not resolve
 * itself. This is the one place that knows how nock, undici's `MockAgent` and MSW report it.
 */
export function isUnmocked(
  error: VaultError & { readonly status?: number; readonly errors?: readonly string[] },
): boolean {
  if (error.code !== 'NETWORK') return error.status === 501 && error.errors?.length === 0; // nock 15
  const reason = transportErrorCode(error.cause) ?? String(propertiesOf(error.cause).message);
  return /^ERR_NOCK_NO_MATCH$|^UND_MOCK_ERR_MOCK_NOT_MATCHED$|\[MSW\]/.test(reason);
}
