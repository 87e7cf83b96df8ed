import { type MatchedRequest, type RequestMatch, requestMatches } from './request-match.ts';

/** The segments that KV v2 puts between its mount and the path of a secret. */
const operations = ['data', 'metadata', 'detailed-metadata', 'subkeys', 'delete', 'undelete', 'destroy'];

/**
 * Whether a rule matches a request as it was sent, or names its target as `seed` does: without the `data/` of KV v2, or
 * with the namespace that the request has in a header. `kvMount` is the KV v2 mount that the request is for.
 */
export function matchesAnyPath(
  match: RequestMatch,
  request: MatchedRequest,
  kvMount: string | undefined,
): boolean {
  // A regular expression may be written to exclude paths, and would then match their other spellings.
  if (typeof match.path !== 'string') return requestMatches(match, request);
  const namespace = request.headers?.['x-vault-namespace']?.replace(/^\/+|\/+$/g, '');
  return (namespace ? ['', `${namespace}/`] : ['']).some(prefix => {
    const prefixed = { ...request, path: request.path.replace(/^\/v1\//, api => api + prefix) };
    return (
      requestMatches(match, prefixed) ||
      (kvMount !== undefined && secretMatches(match, prefixed, prefix + kvMount))
    );
  });
}

/**
 * Whether a rule such as `secret/app/db` matches a request such as `secret/data/app/db`. If the rule has `+` or the name
 * of an operation after the mount, it is an API path. `secret/config` matches both the engine's settings and the secret
 * `config`.
 */
function secretMatches(match: RequestMatch, request: MatchedRequest, mount: string): boolean {
  const depth = mount.split('/').length - 1;
  const operation = request.path.split('/')[depth + 2] ?? '';
  if (!operations.includes(operation)) return false;
  const segments = withoutApiPrefix(String(match.path), mount.startsWith('v1/')).split('/');
  const first = segments[depth]?.replaceAll('*', '') ?? '';
  if (first === '+' || operations.includes(first)) return false;
  segments.splice(depth, 0, operation);
  return requestMatches({ ...match, path: `/v1/${segments.join('/')}` }, request);
}

function withoutApiPrefix(pattern: string, isMountedAtV1: boolean): string {
  return pattern.replace(isMountedAtV1 ? /^\/(?:v1\/)?/ : /^\/?(?:v1\/)?/, '');
}
