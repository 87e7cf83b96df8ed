import type { TokenInfo } from '../../auth/routes.ts';
import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';
import type { Look } from './look.ts';
import { notAsked, type SeenList } from './seen.ts';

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
}

export function surveyedToken(info: TokenInfo): SurveyedToken {
  return {
    accessor: info.accessor,
    displayName: info.display_name,
    isRoot: info.policies?.includes('root') === true,
    expires: Boolean(info.expire_time) || info.ttl !== 0,
    renewsForever: info.orphan && Boolean(info.period) && !info.explicit_max_ttl,
    createdAt: new Date(info.creation_time * 1000).toISOString(),
  };
}

/** Looks up every token, and keeps only those that a check can be about. */
export async function surveyTokens(
  vault: VaultClient,
  look: Look,
  isWanted: boolean,
): Promise<SeenList<SurveyedToken>> {
  const path = 'auth/token/accessors';
  if (!isWanted)
    return [{ path, ...notAsked('looking up tokens takes POST requests; allow them with lookUpTokens') }];
  return await look.each(vault, path, accessor =>
    look.see(vault, 'auth/token/lookup-accessor', async call => {
      try {
        const { data } = await vault.request('POST /auth/token/lookup-accessor', {
          ...call,
          body: { accessor },
        });
        const token = surveyedToken(data);
        return token.isRoot || !token.expires || token.renewsForever ? token : null;
      } catch (error) {
        // It has ended since it was listed.
        if (isVaultError(error) && /invalid accessor|bad token/.test(error.message)) return null;
        throw error;
      }
    }),
  );
}
