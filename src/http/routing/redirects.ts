import { VaultError } from '../../core/errors.ts';
import { describeRequest, type Exchange } from '../errors/describe-request.ts';
import type { Target } from './target.ts';

/** A redirect was not followed, because it leads to an unknown or unsafe address. Nothing was sent there. */
export class RedirectRefusedError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'RedirectRefusedError';
  override readonly name: string = 'RedirectRefusedError';

  constructor(message: string, options?: { readonly retryable?: boolean }) {
    super('REDIRECT_REFUSED', message, { retryable: options?.retryable ?? false });
  }
}

const maxRedirects = 3;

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
 *
 * @param redirect.mayBeElection - True if a standby redirects this request only while it cannot forward it. A
 *   redirect to the API of another address is then `retryable`.
 */
export function followRedirect(
  exchange: Exchange,
  from: Target,
  redirect: { readonly location: string | undefined; readonly mayBeElection: boolean },
  allowed: readonly string[],
): Target {
  const { location, mayBeElection } = redirect;
  const request = describeRequest(exchange);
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
  const isApi = to.pathname.includes('/v1/');
  const refusal = (problem: string): RedirectRefusedError =>
    new RedirectRefusedError(`${request}: ${problem}`, { retryable: mayBeElection && isApi && !sameNode });
  if (from.redirects >= maxRedirects) throw refusal(`more than ${maxRedirects} redirects in a row`);
  if (here.startsWith('https:') && to.protocol !== 'https:')
    throw refusal(
      `a redirect from https to ${to.origin} was not followed; it would send the token unencrypted`,
    );
  if (!sameNode && !allowed.includes(to.origin)) {
    throw refusal(
      `${from.origin} redirects to ${to.origin}, which is not among the nodes of this client; ` +
        `add it to "nodes" if it belongs to the cluster. Nothing was sent there`,
    );
  }
  if (!isApi) {
    throw refusal(
      `${from.origin} redirects to a page outside the API; if a gateway needs credentials, ` +
        'pass them as "headers" of the client. Nothing was sent there',
    );
  }
  const path = to.pathname + to.search;
  // If a proxy serves Vault below a path, the Location may contain that path or not.
  const below = sameNode && base !== '/' && path.startsWith(`${base}/`) ? path.slice(base.length) : path;
  return { ...from, origin: sameNode ? from.origin : to.origin, path: below, redirects: from.redirects + 1 };
}
