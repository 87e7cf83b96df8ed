import { VaultError } from '../../core/errors.ts';
import { describeRequest, type Exchange } from '../errors/describe-request.ts';
import { RequestFailedError } from '../errors/failures.ts';

/** A redirect was not followed, because it leads to an unknown or unsafe address. Nothing was sent there. */
export class RedirectRefusedError extends VaultError {
  override readonly name: string = 'RedirectRefusedError';

  constructor(message: string) {
    super('REDIRECT_REFUSED', message);
  }
}

const maxRedirects = 3;

/** The node and path that an attempt has reached, after this many redirects. */
export interface Location {
  readonly origin: string;
  readonly path: string;
  readonly hops: number;
}

/**
 * Returns whether a status is a redirect that is followed. The method and body stay the same, as in Vault's
 * own clients.
 */
export function isRedirect(status: number): boolean {
  return status === 307 || status === 308 || status === 301 || status === 302;
}

/**
 * Returns where a redirect leads. Throws if that is not the API of a known node, since the target would
 * receive the token, or if it leads from https to http.
 */
export function followRedirect(
  exchange: Exchange,
  from: Location,
  location: string | undefined,
  allowed: readonly string[],
): Location {
  const request = describeRequest(exchange);
  if (from.hops >= maxRedirects)
    throw new RedirectRefusedError(`${request}: more than ${maxRedirects} redirects in a row`);
  if (location === undefined || location === '') {
    throw new RedirectRefusedError(`${request}: ${from.origin} redirects without a Location`);
  }
  const here = from.origin.startsWith('unix:') ? 'http://localhost' : from.origin;
  let to: URL;
  try {
    to = new URL(location, here + from.path);
  } catch {
    throw new RedirectRefusedError(`${request}: ${from.origin} redirects to an invalid URL`);
  }
  const { origin, pathname: base } = new URL(here);
  const sameNode = to.origin === origin;
  const path = to.pathname + to.search;
  // If a proxy serves Vault below a path, the Location may contain that path or not.
  const below = sameNode && base !== '/' && path.startsWith(`${base}/`) ? path.slice(base.length) : path;
  const target = { origin: sameNode ? from.origin : to.origin, path: below, hops: from.hops + 1 };
  if (here.startsWith('https:') && to.protocol !== 'https:') {
    throw new RedirectRefusedError(
      `${request}: a redirect from https to ${to.origin} was not followed; it would send the token unencrypted`,
    );
  }
  if (!sameNode && !allowed.includes(to.origin)) {
    throw new RedirectRefusedError(
      `${request}: ${from.origin} redirects to ${to.origin}, which is not among the nodes of this client; ` +
        `add it to "nodes" if it belongs to the cluster. Nothing was sent there`,
    );
  }
  if (!to.pathname.includes('/v1/')) {
    throw new RedirectRefusedError(
      `${request}: ${from.origin} redirects to a page outside the API; if a gateway needs credentials, ` +
        'pass them as "headers" of the client. Nothing was sent there',
    );
  }
  return target;
}

/** The redirects that led an attempt to the node where it failed. */
interface Redirects {
  readonly start: string;
  readonly hops: number;
  /**
   * True if a standby has redirected a request that it should have forwarded, or served like the active node.
   */
  readonly expectsForwarding: boolean;
}

/**
 * Returns `NO_ACTIVE_NODE` for a redirect that failed because of an election, and any other error as it is.
 */
export function explainFailedRedirect(
  error: VaultError,
  exchange: Exchange,
  { start, hops, expectsForwarding }: Redirects,
): VaultError {
  const election = (problem: string, cause: unknown, advice = ''): VaultError => {
    const message = `${describeRequest(exchange)}: ${problem}; an election is probably under way${advice}`;
    return new RequestFailedError('NO_ACTIVE_NODE', message, {
      ...exchange,
      cause,
      unsent: true,
      retryable: true,
    });
  };
  // Behind a load balancer, standbys redirect to the leader's own address for a while after an election.
  if (expectsForwarding && error instanceof RedirectRefusedError) {
    const advice = '. If this lasts, pass all nodes of the cluster to the client';
    return election(`${exchange.node} cannot forward the request to the active node`, error, advice);
  }
  // A standby keeps redirecting to a leader that has died until there is a new one.
  if (hops > 0 && error instanceof RequestFailedError && error.unsent && error.retryable)
    return election(`${start} redirects to ${exchange.node}, which cannot be reached`, error.cause);
  return error;
}
