import {
  hasExactVaultHeaders,
  hasVaultHeaders,
  isRejectionStatus,
  type Received,
  type Responder,
  shapeOf,
} from '../errors/intermediary.ts';
import type { PreparedRequest } from '../request/prepare.ts';

/** An attempt whose response may have come from a gateway, with the means to find out. */
export interface SuspectAttempt {
  readonly request: PreparedRequest;
  readonly origin: string;
  readonly received: Received;
  /** What {@link GatewayRoutes.outageAt} returned before the attempt was sent. */
  readonly outage: string | undefined;
  /** Sends a GET without a token to the same address. Resolves with `undefined` if there is no response. */
  get(path: string, namespace?: string): Promise<Received | undefined>;
  /** Returns whether a probe has no route at this address, and succeeds at another. */
  isOnlyOneUnrouted(): Promise<boolean>;
}

/** Every node serves this in every state, without a token and without an audit entry. */
const sealStatus = '/v1/sys/seal-status';

/** A request that Vault has responded to. */
interface Served {
  readonly method: string;
  readonly namespace: string;
  /** True if it is harmless to send again. */
  readonly isRead: boolean;
}

const maxPaths = 256;

/**
 * Gathers the evidence that one response lacks: whether a 2xx is the gateway's own, and whether a gateway has lost
 * its route to Vault or has never routed that path.
 */
export class GatewayRoutes {
  /** The addresses that have passed on Vault's headers. A mock that runs out of responses is no outage. */
  readonly #servers = new Set<string>();
  /** The paths that have worked there. */
  readonly #served = new Map<string, Served>();
  /** The requests that an address has rejected while it served others, with the shape of that response. */
  readonly #blocked = new Map<string, string>();
  /** The shape of the responses of each address whose route is lost. */
  readonly #outages = new Map<string, string>();

  outageAt(origin: string): string | undefined {
    return this.#outages.get(origin);
  }

  /** Call this for each response of Vault. */
  served(request: PreparedRequest, origin: string, { response, text }: Received): void {
    if (this.#blocked.size > 0) this.#blocked.delete(keyOf(request, origin));
    if (!this.#servers.has(origin)) {
      // Servers end their JSON with a newline, unlike a stub that copies their headers.
      if ((text && !text.endsWith('\n')) || !hasVaultHeaders(response)) return;
      this.#servers.add(origin);
    }
    this.#outages.delete(origin);
    const { method, path, namespace, call } = request;
    if (this.#served.get(path)?.isRead) return;
    if (this.#served.size >= maxPaths) this.#served.clear();
    const isRead = method === 'GET' && request.isRead && call.expect !== 'stream';
    this.#served.set(path, { method, namespace, isRead });
  }

  /** Settles a response that is `unclear` or `no-route`. */
  async examine(suspect: SuspectAttempt): Promise<Responder> {
    const { request, origin, received, outage } = suspect;
    const key = keyOf(request, origin);
    const shape = shapeOf(received);
    if (this.#blocked.get(key) === shape) return 'no-route';
    const isClear = received.responder === 'no-route';
    const hasWorked = request.isPinned ? this.#servers.has(origin) : this.#servers.size > 0;
    const status = isClear && !hasWorked ? undefined : await suspect.get(sealStatus);
    // The route may have come back since the response, which would mislead the checks below.
    const isKnownOutage = outage === shape;
    if (!isClear && !isKnownOutage && !(await isGatewaysOwn(suspect, status, this.#servers.has(origin))))
      return 'vault';

    let isLost = hasWorked ? await this.#isLost(suspect, status) : undefined;
    if (isLost === undefined && (await suspect.isOnlyOneUnrouted())) isLost = true;
    if (isLost) this.#outages.set(origin, shape);
    else this.#outages.delete(origin);
    if (isLost || isKnownOutage) return 'lost-route';
    if (isLost === false && !this.#hasServed(request)) {
      if (this.#blocked.size >= maxPaths) this.#blocked.clear();
      this.#blocked.set(key, shape);
    }
    return 'no-route';
  }

  /** Returns whether a path that has worked fails too, or `undefined` if that cannot be tested. */
  async #isLost(
    { request, get }: SuspectAttempt,
    status: Received | undefined,
  ): Promise<boolean | undefined> {
    if (status === undefined) return undefined;
    if (status.responder === 'vault') return false;
    const [path, served] =
      [...this.#served].findLast(([one, { isRead }]) => isRead && one !== request.path) ?? [];
    if (path === undefined) return this.#hasServed(request) || undefined;
    const other = await get(path, served?.namespace);
    // A gateway's 401 or 403 may only mean that the token is missing.
    return (
      other && other.responder !== 'vault' && (other.responder !== 'other' || other.response.status > 500)
    );
  }

  #hasServed({ method, path }: PreparedRequest): boolean {
    return this.#served.get(path)?.method === method;
  }
}

/** Returns whether an address gives the same 2xx to requests that Vault would respond to differently. */
async function isGatewaysOwn(
  { request, received, get }: SuspectAttempt,
  status: Received | undefined,
  hasServed: boolean,
): Promise<boolean> {
  if (status === undefined) return false;
  const isAlike = (other: Received | undefined): boolean =>
    other !== undefined && shapeOf(other) === shapeOf(received);
  // A stub that matches by path would pass the last check too, so there must be a sign of a real gateway.
  const isDenied = status.responder === 'other' && isRejectionStatus(status.response.status);
  const routesSomePaths =
    (hasServed || isDenied || hasVaultHeaders(status.response)) && !hasExactVaultHeaders(received.response);
  if (!isAlike(status) && !routesSomePaths) return false;
  // Vault responds with its help text or an error, and does not run the operation.
  // This later GET can miss a gateway that forwards only some methods or paths, or whose route has just come back.
  return isAlike(await get(`${request.path.split('?')[0]}?help=1`));
}

function keyOf({ method, path }: PreparedRequest, origin: string): string {
  return `${method} ${origin}${path}`;
}
