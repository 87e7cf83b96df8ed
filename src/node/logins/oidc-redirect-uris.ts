import type { LoginClient } from '../../session/token-requests.ts';
import { callbackPath, oidcFailure } from './oidc-listener.ts';

/**
 * Returns the redirect URIs of the direct mode, in the order in which to try them. A role compares them as text, so
 * one that was made for `bao` allows only its spelling.
 */
export function directRedirectUris({ nodes, requestNamespace = '' }: LoginClient, mount: string): string[] {
  const address = nodes?.[0] ?? '';
  if (!/^https?:/.test(address))
    throw oidcFailure('the client has no address that a browser can open; pass "redirectUri"');
  const { origin, port, protocol } = new URL(address);
  // `bao` writes a default port as its address does, and keeps the colon even without one.
  const ports = port === '' ? ['', ':', protocol === 'https:' ? ':443' : ':80'] : [''];
  const method = `auth/${mount.replace(/^\/|\/$/g, '')}`;
  // A gateway may set the browser's namespace, and `bao` 2.6 keeps the slash at the end of the mount.
  const paths = [method, `${method}/`];
  if (!['', 'root'].includes(requestNamespace)) paths.unshift(`${requestNamespace}/${method}`);
  const prefix = address.slice(origin.length);
  return paths.flatMap(path => ports.map(suffix => `${origin}${suffix}${prefix}/v1/${path}${callbackPath}`));
}
