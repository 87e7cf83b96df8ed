/** Paths of secrets engines, at any mount, where a read creates a user or a key, or changes a password. */
const creatingReads = /\/(?:creds|sts|key)\/.|\/(?:roleset|static-account)\/[^/]+\/key$|\/rotate-root$/;
/** Reads that return a one-time response. */
const oneTimeReads = /^\/v1\/(?:auth\/.+\/oidc\/callback|sys\/mfa\/method\/totp\/[^/]+\/generate)$/;
/** Paths where users choose the names, and where a read has no side effects. */
const plainReads = /^\/v1\/(?:sys|auth|identity|cubbyhole|[^/]+\/(?:data|metadata|subkeys))\//;

/**
 * Returns whether a `GET` may create something, in which case it must not be retried after a lost response. A
 * path does not reveal its engine, so a read that looks like one of these is not retried either.
 *
 * @param target - The path and query of the request, from `/v1` on.
 */
export function readCreates(route: string, target: string): boolean {
  if (!route.startsWith('GET ') || route.startsWith('GET /{+kv')) return false;
  if (route.startsWith('GET /{+') && creatingReads.test(route)) return true;
  const [path = ''] = target.split('?');
  return oneTimeReads.test(path) || (creatingReads.test(path) && !plainReads.test(path));
}
