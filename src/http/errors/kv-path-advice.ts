import { isPolicyDenial } from './required-capability.ts';

/** The fields of an error that the advice depends on. */
interface Rejection {
  readonly route: string;
  readonly request?: string | undefined;
  readonly status: number;
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

const kv2Route = /^\S+ \/\{\+kv2\}\/(data|metadata)(?:\/|$)/;
const kv2Section = /\/(?:data|metadata|subkeys|delete|undelete|destroy)(?:\/|$)|^[^/]+\/config(?:\/|$)/;
/** Paths that belong to the server itself, or to the usual operations of other engines. */
const notKv = /^(?:sys|auth|identity|cubbyhole)\/|\/(?:(?:static-)?creds|issue|sign|encrypt|decrypt)\//;

/**
 * Returns advice on the paths of KV v2, which `vault kv` spells without `data/`, and the HTTP API and policies
 * with it. The client does not query the mounts for this, so the advice is conditional unless the server has
 * named the engine.
 */
export function adviceOnKvPath(rejection: Rejection): string | undefined {
  return adviceOnSpelling(rejection) ?? adviceOnPatch(rejection);
}

/** Servers give no reason when there is nothing to patch. */
function adviceOnPatch({ request = '', status, errors, warnings }: Rejection): string | undefined {
  if (status !== 404 || !request.startsWith('PATCH ') || errors.length + warnings.length > 0)
    return undefined;
  return /\/(data|metadata)\//.exec(request)?.[1] === 'data'
    ? 'the secret does not exist, or its newest version is deleted or destroyed; write it, or undelete it before the patch'
    : 'there is nothing to patch at this path; write it instead';
}

function adviceOnSpelling(rejection: Rejection): string | undefined {
  const { route, request = '' } = rejection;
  const [, verb, path] = /^(\S+) \/(.+)$/.exec(request) ?? [];
  if (verb === undefined || path === undefined) return undefined;
  const literal = rejection.status === 404 ? adviceOnUrlSyntax(path) : undefined;
  if (literal !== undefined) return literal;
  const section = kv2Route.exec(route)?.[1];
  if (section !== undefined) return adviceOnMethod(rejection, path, section);
  if (route.endsWith(' /{+path}')) return adviceOnRawPath(rejection, verb, path);
  const mayBeKv2 = route.includes(' /{+kv1}') && isPolicyDenial(rejection.errors);
  return mayBeKv2 ? 'if the engine is KV v2, use vault.kv instead' : undefined;
}

/** Returns advice for a path that was not found, if it has a query or percent-encoding as in a URL. */
export function adviceOnUrlSyntax(path: string): string | undefined {
  if (path.includes('?')) return 'paths are literal, so "?" is part of the name and does not start a query';
  return /%[\da-f]{2}/i.test(path) ? 'paths are literal, so do not percent-encode them' : undefined;
}

/** The advice for a method of `vault.kv`, which builds the path from a mount and a name. */
function adviceOnMethod(rejection: Rejection, path: string, section: string): string | undefined {
  const { status, errors } = rejection;
  if (namesKv2(rejection))
    return 'pass only the mount to vault.kv, and the folders with the name of the secret';
  const isDenied = isPolicyDenial(errors);
  if (!isDenied && (status !== 404 || errors.length > 0)) return undefined;
  const name = new RegExp(`^(.+?)/${section}/(?:(?:\\1/)?(?:data|${section})|\\1)/(.+)`).exec(path)?.[2];
  if (name !== undefined)
    return `the client adds the mount and "${section}/" itself; did you mean "${name}"?`;
  return isDenied ? `a KV v2 policy must include the "${section}/" of the path` : undefined;
}

function adviceOnRawPath(rejection: Rejection, verb: string, path: string): string | undefined {
  const { status, errors } = rejection;
  const isKv2 = namesKv2(rejection);
  const isDenied = isPolicyDenial(errors);
  if (!isKv2 && notKv.test(path)) return undefined;
  const hasData = /\/data(?:\/|$)/.test(path);
  if (verb === 'LIST' && hasData && (isKv2 || isDenied || status === 405))
    return `KV v2 lists secrets at "${path.replace(/\/data(?=\/|$)/, '/metadata')}"`;
  if (isKv2 || (isDenied && !kv2Section.test(path))) {
    const section = verb === 'LIST' ? 'metadata' : 'data';
    const [mount, ...rest] = path.split('/');
    const example = `as in "${[mount, section, ...rest].join('/')}" for the mount "${mount}"`;
    return `${isKv2 ? '' : 'if the engine is KV v2, first '}add "${section}/" after the mount, ${example}`;
  }
  if (!hasData) return undefined;
  if (status === 400 && errors.includes('no data provided'))
    return 'KV v2 takes the fields of a secret inside "data"; pass { data: { ... } }';
  const isMissing = verb === 'GET' && status === 404 && errors.length === 0;
  return isMissing
    ? `nothing was found; if the engine is KV v1, read "${path.replace('/data/', '/')}"`
    : undefined;
}

/** A KV v2 engine responds with this warning to a path that it does not serve. */
function namesKv2({ warnings }: Rejection): boolean {
  return warnings.some(text => text.includes('versioned K/V'));
}
