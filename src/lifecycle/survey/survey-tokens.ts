import type { TokenInfo } from '../../auth/routes.ts';
import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';
import type { Look } from './look.ts';
import { notAsked, type SeenList } from './seen.ts';
import type { SurveyedTokenRole } from './surveyed-roles.ts';

/** A token, without the token itself. */
export interface SurveyedToken {
  readonly accessor: string;
  readonly displayName: string;
  readonly isRoot: boolean;
  readonly expires: boolean;
  /** True for a periodic token that has no parent and no `explicit_max_ttl`. */
  readonly renewsForever: boolean;
  /** In ISO 8601. */
  readonly createdAt: string;
  /** Its own, and those of its entity and groups. */
  readonly policies?: readonly string[] | undefined;
  /** Not set in the root namespace. */
  readonly namespace?: string | undefined;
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

/** Looks up every token, and keeps only those that a check can be about. */
export async function surveyTokens(
  vault: VaultClient,
  look: Look,
  isWanted: boolean,
  roles: SeenList<SurveyedTokenRole>,
): Promise<SeenList<SurveyedToken>> {
  const path = 'auth/token/accessors';
  if (!isWanted)
    return [{ path, ...notAsked('looking up tokens takes POST requests; allow them with lookUpTokens') }];
  const byPath = new Map(roles.map(({ path, value }) => [path, value]));
  return await look.each(vault, path, accessor =>
    look.see(vault, 'auth/token/lookup-accessor', async call => {
      try {
        const { body } = await vault.send({
          ...call,
          route: 'POST /{+path}',
          params: { path: `${look.namespace}auth/token/lookup-accessor` },
          body: { accessor },
        });
        const { data } = body as { readonly data: TokenInfo };
        const token = surveyedToken(withLimitsOf(byPath.get(`auth/token/roles/${data.role ?? ''}`), data));
        return token.isRoot || !token.expires || token.renewsForever ? token : null;
      } catch (error) {
        // It has ended since it was listed.
        if (isVaultError(error) && /invalid accessor|bad token/.test(error.message)) return null;
        throw error;
      }
    }),
  );
}

/** Each renewal takes these from the token's role, and a lookup does not show them. */
function withLimitsOf(role: SurveyedTokenRole | undefined, info: TokenInfo): TokenInfo {
  if (role === undefined || !info.renewable) return info;
  return { ...info, period: role.token_period, explicit_max_ttl: role.token_explicit_max_ttl };
}
