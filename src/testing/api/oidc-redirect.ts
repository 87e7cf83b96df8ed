import { InvalidInputError } from '../../core/errors.ts';
import { rejectExtra } from '../../core/options/read-options.ts';

/**
 * Returns the callback URL that an identity provider would redirect the browser to, after a user has followed
 * the link of an OIDC login at the fake. Fetch that URL to complete the login. Sends no request.
 *
 * @param claims - The claims of the user's ID token.
 * @example
 * ```ts
 * await openSession(vault, oidc({ role: 'app', onLink: link => fetch(oidcRedirect(link, { sub: 'ada' })) }));
 * ```
 */
export function oidcRedirect(link: string, claims: Readonly<Record<string, unknown>>): string {
  rejectExtra('oidcRedirect', arguments[2]);
  const {
    redirect_uri = '',
    state = '',
    nonce,
  } = Object.fromEntries(URL.canParse(link) ? new URL(link).searchParams : []);
  if (!URL.canParse(redirect_uri))
    throw new InvalidInputError('oidcRedirect link', 'must be the auth_url of an OIDC login');
  if (typeof claims !== 'object' || claims === null)
    throw new InvalidInputError('oidcRedirect claims', 'must be an object, such as { sub: "ada" }');
  const url = new URL(redirect_uri);
  url.searchParams.set('state', state);
  // The fake calls no provider, so the code itself carries the claims.
  url.searchParams.set('code', Buffer.from(JSON.stringify({ nonce, ...claims })).toString('base64url'));
  return url.href;
}
