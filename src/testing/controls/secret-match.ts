import { type MatchedRequest, type RequestMatch, requestMatches } from './request-match.ts';

/** The segments that KV v2 puts between its mount and the path of a secret. */
const operations = ['data', 'metadata', 'detailed-metadata', 'subkeys', 'delete', 'undelete', 'destroy'];

/**
 * Whether a rule that names a secret as `seed` does, such as `secret/app/db`, matches a request to the KV v2 engine at
 * `mount`, such as `secret/data/app/db`. A rule whose segment after the mount could mean `data`, `metadata`
 * or another operation keeps that meaning. `secret/config` matches both the engine's settings and the secret `config`.
 */
export function secretMatches(match: RequestMatch, request: MatchedRequest, mount: string): boolean {
  if (typeof match.path !== 'string') return false;
  const depth = mount.split('/').length - 1;
  const operation = request.path.split('/')[depth + 2] ?? '';
  const segments = match.path.replace(/^\/(?:v1\/)?/, '').split('/');
  const first = { path: `/v1/${segments[depth] ?? ''}` };
  const isApiPath = operations.some(name =>
    requestMatches(first, { method: 'GET', path: `/v1/${name}`, node: request.node }),
  );
  if (isApiPath || !operations.includes(operation)) return false;
  segments.splice(depth, 0, operation);
  return requestMatches({ ...match, path: `/v1/${segments.join('/')}` }, request);
}
