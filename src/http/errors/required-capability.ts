import { sudoPaths } from '../../core/sudo-paths.ts';

const capabilities: Readonly<Record<string, string>> = {
  GET: '"read"',
  HEAD: '"read"',
  LIST: '"list"',
  SCAN: '"scan"',
  PATCH: '"patch"',
  DELETE: '"delete"',
};

/** No policy applies to these, because they are sent without a token. */
const login = /^(?:auth\/.+\/(?:login|oidc\/(?:auth_url|callback|poll))|sys\/mfa\/validate)(?:\/|$)/;

/** Returns whether a request is a step of a login. `request` comes from `describeRequest`. */
export function isLoginRequest(request: string): boolean {
  return login.test(request.replace(/^\S+ \//, ''));
}

/**
 * Returns whether the server has recognized the token, and a policy denies the request. Servers report that as
 * a list of errors, and a missing or invalid token with a bare message or, on Vault, as `invalid token`.
 */
export function isPolicyDenial(errors: readonly string[]): boolean {
  return errors.some(text => text.includes('* permission denied') && !text.includes('invalid token'));
}

/**
 * Returns the advice for a denied request.
 *
 * @param request - From `describeRequest`.
 * @param hasToken - False if the client sent no token. An agent or a proxy may still have added one.
 */
export function adviceOnDenial(
  { route, request = route }: { readonly route: string; readonly request?: string | undefined },
  errors: readonly string[],
  hasToken: boolean,
): string | undefined {
  if (isLoginRequest(request)) {
    // The login methods find out themselves whether the mount exists.
    return route.endsWith(' /{+path}')
      ? 'check that an auth method is mounted at this path, and the namespace'
      : undefined;
  }
  if (isPolicyDenial(errors)) return `the token needs ${requiredCapability(request)}, or it has expired`;
  if (!hasToken)
    return 'no token was sent; set "token" (VAULT_TOKEN), or log in with openSession and use session.vault';
  const invalid = 'expired, revoked or not valid here; log in again';
  if (errors.some(text => text.includes('invalid token'))) return `the token is ${invalid}`;
  // Some endpoints check permissions themselves, and deny a valid token with a bare message too.
  return `the token is probably ${invalid}. A valid token needs ${requiredCapability(request)}`;
}

function requiredCapability(request: string): string {
  const [, verb = '', path = ''] = /^(\S+) \/(.*)$/.exec(request) ?? [];
  const candidatePaths = verb === 'LIST' ? [path, `${path}/`] : [path];
  const needsSudo = sudoPaths.some(pattern => {
    const matcher = new RegExp(`^${pattern.replace('+', '[^/]+').replace('*', '.*')}$`);
    return candidatePaths.some(one => matcher.test(one));
  });
  const capability = capabilities[verb] ?? '"update"';
  const ifNew = verb in capabilities ? '' : ', or "create" for something new';
  return `${needsSudo ? '"sudo" and ' : ''}${capability} on this path${ifNew}`;
}
