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
const login = /^(?:auth\/.+\/(?:login|oidc\/auth_url|oidc\/callback)|sys\/mfa\/validate)(?:\/|$)/;

/** Returns what a denied request needs from a policy. `request` comes from `describeRequest`. */
export function adviceOnDenial(request: string): string | undefined {
  const [, verb = '', path = ''] = /^(\S+) \/(.*)$/.exec(request) ?? [];
  if (login.test(path)) return undefined;
  const candidatePaths = verb === 'LIST' ? [path, `${path}/`] : [path];
  const needsSudo = sudoPaths.some(pattern => {
    const matcher = new RegExp(`^${pattern.replace('+', '[^/]+').replace('*', '.*')}$`);
    return candidatePaths.some(one => matcher.test(one));
  });
  const capability = capabilities[verb] ?? '"update"';
  const ifNew = verb in capabilities ? '' : ', or "create" for something new';
  return `the token needs ${needsSudo ? '"sudo" and ' : ''}${capability} on this path${ifNew}, or it has expired`;
}
