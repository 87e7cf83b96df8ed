/** Paths of secrets engines, at any mount, where a read creates a user or a key, or changes a password. */
const inEngines = /\/(?:creds|sts|key)\/.|\/(?:roleset|static-account)\/[^/]+\/key$|\/rotate-root$/;
/** Reads whose answer exists once. */
const once = /^\/v1\/(?:auth\/.+\/oidc\/callback|sys\/mfa\/method\/totp\/[^/]+\/generate)$/;
/** Places where users choose the names, and a read only reads. */
const stored = /^\/v1\/(?:sys|auth|identity|cubbyhole|[^/]+\/(?:data|metadata|subkeys))\//;

/**
 * Returns whether a `GET` may create something, so that it must not be repeated after a lost answer. A path does not say
 * which engine it belongs to: in doubt, a read goes without that retry.
 *
 * @param target - The path and query of the request, from `/v1` on.
 */
export function readCreates(route: string, target: string): boolean {
  if (!route.startsWith('GET ') || route.startsWith('GET /{+kv')) return false;
  if (route.startsWith('GET /{+') && inEngines.test(route)) return true;
  const [path = ''] = target.split('?');
  return once.test(path) || (inEngines.test(path) && !stored.test(path));
}
