import { VaultError } from '../../core/errors.ts';

/** A redirect was not followed, because it leads to an unknown or unsafe address. Nothing was sent there. */
export class RedirectRefusedError extends VaultError {
  override readonly name: string = 'RedirectRefusedError';

  constructor(message: string) {
    super('REDIRECT_REFUSED', message);
  }
}

export const maxRedirects = 3;

/**
 * Returns whether a status is a redirect that is followed. The method and body stay the same, as in Vault's own
 * clients.
 */
export function isRedirect(status: number): boolean {
  return status === 307 || status === 308 || status === 301 || status === 302;
}

/**
 * Returns where a redirect leads. Throws if that is not the API of a known node, since it would get the token, or if it
 * leads from https to http.
 */
export function followRedirect(
  route: string,
  from: { readonly origin: string; readonly path: string },
  location: string | undefined,
  allowed: ReadonlySet<string>,
): { origin: string; path: string } {
  if (location === undefined || location === '') {
    throw new RedirectRefusedError(`${route}: ${from.origin} redirects without a Location`);
  }
  const here = from.origin.startsWith('unix:') ? 'http://localhost' : from.origin;
  let to: URL;
  try {
    to = new URL(location, here + from.path);
  } catch {
    throw new RedirectRefusedError(`${route}: ${from.origin} redirects to an invalid URL`);
  }
  const { origin, pathname: base } = new URL(here);
  const sameNode = to.origin === origin;
  const path = to.pathname + to.search;
  // If a proxy serves Vault below a path, the Location may contain that path or not.
  const below = sameNode && base !== '/' && path.startsWith(`${base}/`) ? path.slice(base.length) : path;
  const target = { origin: sameNode ? from.origin : to.origin, path: below };
  if (here.startsWith('https:') && to.protocol !== 'https:') {
    throw new RedirectRefusedError(
      `${route}: a redirect from https to ${to.origin} was refused; it would send the token unencrypted`,
    );
  }
  if (!sameNode && !allowed.has(to.origin)) {
    throw new RedirectRefusedError(
      `${route}: ${from.origin} redirects to ${to.origin}, which is not among the nodes of this client; ` +
        `add it to "nodes" if it belongs to the cluster. Nothing was sent there`,
    );
  }
  if (!to.pathname.includes('/v1/')) {
    throw new RedirectRefusedError(
      `${route}: ${from.origin} redirects to a page outside the API; if a gateway needs credentials, ` +
        'pass them as "headers" of the client. Nothing was sent there',
    );
  }
  return target;
}
