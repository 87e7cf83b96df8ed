import type { VaultClient } from '../../client.ts';
import type { Policy } from '../../sys/routes.ts';
import { allFields, type Look, type RequestBudget } from './look.ts';
import { notAsked, type SeenList } from './seen.ts';
import { folders, surveyMounts } from './survey-mounts.ts';
import { surveySecretIds } from './survey-secret-ids.ts';
import { surveyTokens } from './survey-tokens.ts';
import { surveyedAppRole, surveyedLoginRole, surveyedMfa, surveyedTokenRole } from './surveyed-roles.ts';
import type { NamespaceSettings } from './types/settings.ts';

export const loginTypes: readonly string[] = ['kubernetes', 'jwt', 'oidc', 'cert'];

/**
 * Reads the settings of the namespace that `reader` is scoped to.
 *
 * @param lookups - The budget for secret ID lookups. Without one, neither secret IDs nor tokens are looked
 *   up.
 */
export function surveyNamespace(
  vault: VaultClient,
  look: Look,
  lookups: RequestBudget | undefined,
): Promise<NamespaceSettings> {
  const tables = {
    secrets: surveyMounts(vault, look, 'sys/mounts'),
    auth: surveyMounts(vault, look, 'sys/auth'),
  };
  const inEach = async <Data, Value>(
    kind: keyof typeof tables,
    types: readonly string[],
    keep: (data: Data) => Value,
  ): Promise<SeenList<Value>> => {
    const { value: mounts, unseen } = await tables[kind];
    if (unseen !== undefined) return [{ path: kind === 'auth' ? 'sys/auth' : 'sys/mounts', unseen }];
    const lists: SeenList<Value>[] = [];
    for (const { path, type, answers } of mounts.filter(({ type }) => types.includes(type))) {
      const list = await look.readAll(vault, path + folders[kind].get(type), keep);
      // A mount whose plugin is missing responds with 404, just like an empty list.
      const isDoubtful = list.length === 0 && answers?.value !== true;
      lists.push(isDoubtful ? [{ path, ...notAsked(`${look.namespace}${path} did not respond`) }] : list);
    }
    return lists.flat();
  };
  const tokenRoles = look.readAll(vault, 'auth/token/roles', surveyedTokenRole);
  const appRoles = inEach('auth', ['approle'], surveyedAppRole);
  const tokens = Promise.all([tokenRoles, tables.auth]).then(([roles, authMethods]) =>
    surveyTokens(vault, look, lookups !== undefined, roles, authMethods),
  );
  return allFields<NamespaceSettings>({
    mounts: tables.secrets,
    authMethods: tables.auth,
    policies: look.readAll(vault, 'sys/policies/acl', ({ policy }: Policy) => policy),
    tokens: tokens.then(found => found.tokens),
    issuedTokens: tokens.then(found => found.issuedTokens),
    tokenRoles,
    appRoles,
    secretIds: appRoles.then(roles => surveySecretIds(vault, look, roles, lookups)),
    loginRoles: inEach('auth', loginTypes, surveyedLoginRole),
    mfa: look.readAll(vault, 'identity/mfa/login-enforcement', surveyedMfa),
    transitKeys: inEach(
      'secrets',
      ['transit'],
      switchedOn('exportable', 'allow_plaintext_backup', 'deletion_allowed'),
    ),
    pkiRoles: inEach('secrets', ['pki'], switchedOn('allow_any_name')),
  });
}

/**
 * Reads all namespaces below the root, one after the other.
 *
 * @param home - The namespace of the survey's token. It is added explicitly, because the token cannot list
 *   the parent namespaces to discover it.
 */
export async function surveyNamespaces(
  vault: VaultClient,
  root: Look,
  { lookups, home = '' }: { readonly lookups: RequestBudget | undefined; readonly home: string | undefined },
): Promise<SeenList<NamespaceSettings>> {
  const found: SeenList<NamespaceSettings>[number][] = [];
  const paths = new Set(['', home]);
  for (const path of paths) {
    const look = root.inNamespace(path);
    const { value: children = [], unseen } = await look.list(vault, 'sys/namespaces');
    for (const child of children) paths.add(path + child.replace(/\/?$/, '/'));
    if (unseen !== undefined) found.push({ path: `${path}sys/namespaces`, unseen });
    if (path !== '' && (unseen === undefined || unseen.code === 'PERMISSION_DENIED'))
      found.push({ path, value: await surveyNamespace(vault, look, lookups) });
  }
  return found;
}

function switchedOn(
  ...names: readonly string[]
): (data: Readonly<Record<string, unknown>>) => readonly string[] {
  return data => names.filter(name => data[name] === true);
}
