import type { VaultClient } from '../../client.ts';
import type { Policy } from '../../sys/routes.ts';
import { notAsked, type SeenList } from './seen.ts';
import { listPaths, surveyMounts } from './survey-mounts.ts';
import { allFields, type PendingFields, type RequestBudget, type SurveyReader } from './survey-reader.ts';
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
  reader: SurveyReader,
  lookups: RequestBudget | undefined,
): PendingFields<NamespaceSettings> {
  const tables = {
    secrets: surveyMounts(vault, reader, 'sys/mounts'),
    auth: surveyMounts(vault, reader, 'sys/auth'),
  };
  const readFromMounts = async <Data, Value>(
    kind: keyof typeof tables,
    types: readonly string[],
    keep: (data: Data) => Value,
  ): Promise<SeenList<Value>> => {
    const { value: mounts, unseen } = await tables[kind];
    if (unseen !== undefined) return [{ path: kind === 'auth' ? 'sys/auth' : 'sys/mounts', unseen }];
    const lists: SeenList<Value>[] = [];
    for (const { path, type, answers: responds } of mounts.filter(({ type }) => types.includes(type))) {
      const list = await reader.readAll(vault, path + listPaths[kind].get(type), keep);
      // A mount whose plugin is missing responds with 404, just like an empty list.
      const isDoubtful = list.length === 0 && responds?.value !== true;
      lists.push(isDoubtful ? [{ path, ...notAsked(`${reader.namespace}${path} did not respond`) }] : list);
    }
    return lists.flat();
  };
  const tokenRoles = reader.readAll(vault, 'auth/token/roles', surveyedTokenRole);
  const appRoles = readFromMounts('auth', ['approle'], surveyedAppRole);
  const tokens = Promise.all([tokenRoles, tables.auth]).then(([roles, authMethods]) =>
    surveyTokens(vault, reader, lookups !== undefined, roles, authMethods),
  );
  return {
    mounts: tables.secrets,
    authMethods: tables.auth,
    policies: reader.readAll(vault, 'sys/policies/acl', ({ policy }: Policy) => policy),
    tokens: tokens.then(found => found.tokens),
    issuedTokens: tokens.then(found => found.issuedTokens),
    tokenRoles,
    appRoles,
    secretIds: appRoles.then(roles => surveySecretIds(vault, reader, roles, lookups)),
    loginRoles: readFromMounts('auth', loginTypes, surveyedLoginRole),
    mfa: reader.readAll(vault, 'identity/mfa/login-enforcement', surveyedMfa),
    transitKeys: readFromMounts(
      'secrets',
      ['transit'],
      enabledOptions('exportable', 'allow_plaintext_backup', 'deletion_allowed'),
    ),
    pkiRoles: readFromMounts('secrets', ['pki'], enabledOptions('allow_any_name')),
  };
}

/**
 * Reads all namespaces below the root, one after the other. Only their token lookups overlap, so that the pauses
 * before them do not add up.
 *
 * @param home - The namespace of the survey's token. It is added explicitly, because the token cannot list
 *   the parent namespaces to discover it.
 */
export async function surveyNamespaces(
  vault: VaultClient,
  root: SurveyReader,
  { lookups, home = '' }: { readonly lookups: RequestBudget | undefined; readonly home: string | undefined },
): Promise<SeenList<NamespaceSettings>> {
  const found: Promise<SeenList<NamespaceSettings>[number]>[] = [];
  const paths = new Set(['', home]);
  for (const path of paths) {
    const reader = root.inNamespace(path);
    const { value: children = [], unseen } = await reader.list(vault, 'sys/namespaces');
    for (const child of children) paths.add(path + child.replace(/\/?$/, '/'));
    if (unseen !== undefined) found.push(Promise.resolve({ path: `${path}sys/namespaces`, unseen }));
    if (path === '' || (unseen !== undefined && unseen.code !== 'PERMISSION_DENIED')) continue;
    const fields = surveyNamespace(vault, reader, lookups);
    const complete = allFields<NamespaceSettings>(fields).then(value => ({ path, value }));
    found.push(complete);
    const { tokens, issuedTokens, ...others } = fields;
    await Promise.race([complete, allFields(others)]);
  }
  return await Promise.all(found);
}

function enabledOptions(
  ...names: readonly string[]
): (data: Readonly<Record<string, unknown>>) => readonly string[] {
  return data => names.filter(name => data[name] === true);
}
