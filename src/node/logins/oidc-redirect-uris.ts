import { isVaultError } from '../../core/errors.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import type { LoginContext } from '../../session/methods/auth-method.ts';
import { anonymous } from '../../session/methods/send-login.ts';
import type { LoginClient } from '../../session/token-requests.ts';
import { callbackPath, oidcFailure } from './oidc-listener.ts';

/**
 * Returns the redirect URIs of the direct mode, in the order in which to try them. A role compares them as text, so
 * one that was made for `bao` allows only its spelling.
 */
export async function directRedirectUris(context: LoginContext, mount: string): Promise<string[]> {
  const { nodes, requestNamespace = '' }: LoginClient = context.vault;
  const address = nodes?.[0] ?? '';
  if (!/^https?:/.test(address))
    throw oidcFailure('the client has no address that a browser can open; pass "redirectUri"');
  const { origin, port, protocol } = new URL(address);
  // `bao` writes a default port as its address does, and keeps the colon even without one.
  const ports = port === '' ? ['', ':', protocol === 'https:' ? ':443' : ':80'] : [''];
  const method = `auth/${mount.replace(/^\/|\/$/g, '')}`;
  // `bao` 2.6 keeps the slash at the end of the mount.
  const paths = [method, `${method}/`];
  if (!['', 'root'].includes(requestNamespace)) {
    const namespaced = `${requestNamespace}/${method}`;
    if (await isUnknownMount(context, namespaced)) paths.push(namespaced);
    else paths.unshift(namespaced);
  }
  const prefix = address.slice(origin.length);
  return paths.flatMap(path => ports.map(suffix => `${origin}${suffix}${prefix}/v1/${path}${callbackPath}`));
}

/**
 * Returns whether the server finds no mount at this path if it is requested as a browser would, without a namespace
 * header. A gateway then sets the namespace itself. The request is incomplete, so it starts no login.
 */
async function isUnknownMount({ vault, signal }: LoginContext, oidc: string): Promise<boolean> {
  const call = { params: { oidc }, body: {}, namespace: '', authority: anonymous, signal };
  return await vault.send(addedCheck({ route: 'POST /{+oidc}/oidc/auth_url', ...call })).then(
    () => false,
    // The login itself reports any other failure.
    (error: unknown) => isVaultError(error, 'PERMISSION_DENIED'),
  );
}
