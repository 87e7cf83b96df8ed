import { lookupListedToken, pauseAfterListing } from '../../auth/lookup-listed-token.ts';
import type { TokenInfo } from '../../auth/routes.ts';
import type { VaultClient } from '../../client.ts';
import { notAsked, type Seen, type SeenList } from './seen.ts';
import { defaultMaxTtlSeconds, listPaths } from './survey-mounts.ts';
import type { SurveyReader } from './survey-reader.ts';
import type { IssuedToken, SurveyedToken, SurveyedTokenRole } from './types/credentials.ts';
import type { SurveyedMount } from './types/settings.ts';

interface RelevantToken {
  readonly lasting: SurveyedToken | undefined;
  readonly issued: IssuedToken | undefined;
}

export function surveyedToken(info: TokenInfo): SurveyedToken {
  return {
    accessor: info.accessor,
    displayName: info.display_name,
    isRoot: info.policies?.includes('root') === true,
    expires: Boolean(info.expire_time) || info.ttl !== 0,
    renewsForever: info.orphan && Boolean(info.period) && !info.explicit_max_ttl,
    createdAt: new Date(info.creation_time * 1000).toISOString(),
    policies: [...(info.policies ?? []), ...(info.identity_policies ?? [])],
    namespace: info.namespace_path || undefined,
  };
}

/** Looks up every token, and keeps only those that are relevant to a check. */
export async function surveyTokens(
  vault: VaultClient,
  reader: SurveyReader,
  isWanted: boolean,
  roles: SeenList<SurveyedTokenRole>,
  authMethods: Seen<readonly SurveyedMount[]>,
): Promise<{ readonly tokens: SeenList<SurveyedToken>; readonly issuedTokens: SeenList<IssuedToken> }> {
  const path = 'auth/token/accessors';
  if (!isWanted) {
    const unseen = notAsked('looking up tokens takes POST requests; allow them with lookUpTokens');
    const inUse = await prefixesWithTokens(vault, reader, authMethods.value ?? []);
    return {
      tokens: [{ path, ...unseen }],
      issuedTokens: inUse.map(folder => ({ path: folder, ...unseen })),
    };
  }
  const byPath = new Map(roles.map(({ path, value }) => [path, value]));
  const lookUp = (accessor: string): Promise<Seen<RelevantToken | null>> =>
    reader.attempt(vault, 'auth/token/lookup-accessor', async call => {
      const reply = await lookupListedToken(vault.clock, accessor, call, (one, options) =>
        vault.send({
          ...options,
          route: 'POST /{+path}',
          params: { path: `${reader.namespace}auth/token/lookup-accessor` },
          body: { accessor: one },
        }),
      );
      if (reply === undefined) return null;
      const { data } = reply.body as { readonly data: TokenInfo };
      const token = surveyedToken(withLimitsOf(byPath.get(`auth/token/roles/${data.role ?? ''}`), data));
      const lasting = token.isRoot || !token.expires || token.renewsForever ? token : undefined;
      const issued = issuedToken(data, authMethods.value ?? []);
      return lasting || issued ? { lasting, issued } : null;
    });
  const found = await reader.each(vault, path, lookUp, {
    // A survey with a very short time limit keeps half of it for the requests.
    pause: call => pauseAfterListing(vault.clock, call, call.timeoutMs / 2),
  });
  const gaps = found.filter(entry => entry.unseen !== undefined);
  return {
    tokens: [
      ...found.flatMap(({ path, value }) => (value?.lasting ? { path, value: value.lasting } : [])),
      ...gaps,
    ],
    issuedTokens: [
      ...found.flatMap(({ path, value }) => (value?.issued ? { path, value: value.issued } : [])),
      ...gaps,
    ],
  };
}

/**
 * Returns the path prefixes of the auth methods that may have issued tokens, such as `auth/approle/`. Every
 * token from a login has a lease, so the list of leases shows them.
 */
async function prefixesWithTokens(
  vault: VaultClient,
  reader: SurveyReader,
  authMethods: readonly SurveyedMount[],
): Promise<readonly string[]> {
  if (!authMethods.some(({ type }) => listPaths.auth.has(type))) return ['auth/'];
  const { value: names } = await reader.optional().list(vault, 'sys/leases/lookup/auth');
  // The token store is always included, because its tokens may have no lease. The initial root token has
  // none.
  return names === undefined ? ['auth/'] : [...new Set(['token/', ...names])].map(name => `auth/${name}`);
}

function issuedToken(info: TokenInfo, authMethods: readonly SurveyedMount[]): IssuedToken | undefined {
  const role = roleOf(info, authMethods);
  if (role === undefined && info.ttl <= defaultMaxTtlSeconds) return undefined;
  // All three values come from the server, so the client's clock does not affect the age.
  const age = Date.parse(info.expire_time ?? '') / 1000 - info.ttl - info.creation_time;
  return {
    ...surveyedToken(info),
    policies: info.policies ?? [],
    role,
    ageSeconds: age > 0 ? Math.floor(age) : 0,
    ttl: info.ttl,
    explicit_max_ttl: info.explicit_max_ttl,
    renewable: info.renewable === true,
  };
}

/**
 * Returns the path of the role that issued a token. The mount type decides which metadata key names the role,
 * because a secret ID can add arbitrary keys to the metadata.
 */
function roleOf({ path, role, meta }: TokenInfo, authMethods: readonly SurveyedMount[]): string | undefined {
  if (role) return `auth/token/roles/${role}`;
  const mount = authMethods.find(one => path.startsWith(one.path));
  const folder = mount && listPaths.auth.get(mount.type);
  if (mount === undefined || folder === undefined) return undefined;
  const key = mount.type === 'approle' ? 'role_name' : mount.type === 'cert' ? 'cert_name' : 'role';
  return `${mount.path}${folder}/${meta?.[key] ?? ''}`;
}

/**
 * Applies the period and explicit maximum TTL of the token's role. Every renewal uses them, but a token
 * lookup does not show them.
 */
function withLimitsOf(role: SurveyedTokenRole | undefined, info: TokenInfo): TokenInfo {
  if (role === undefined || !info.renewable) return info;
  return { ...info, period: role.token_period, explicit_max_ttl: role.token_explicit_max_ttl };
}
