import type { SecretIdInfo } from '../../auth/routes.ts';
import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';
import { notAsked, type Seen, type SeenList } from './seen.ts';
import type { RequestBudget, SurveyReader } from './survey-reader.ts';
import type { SurveyedAppRole, SurveyedSecretId } from './types/credentials.ts';

/** The maximum number of secret IDs that one survey looks up, across all namespaces. */
export const maxSecretIds = 1000;

/**
 * Looks up the secret IDs of these roles.
 *
 * @param budget - The number of lookups allowed, or `undefined` if the survey must not send `POST` requests.
 */
export async function surveySecretIds(
  vault: VaultClient,
  reader: SurveyReader,
  roles: SeenList<SurveyedAppRole>,
  budget: RequestBudget | undefined,
): Promise<SeenList<SurveyedSecretId>> {
  const ofRole = async (role: string): Promise<SeenList<SurveyedSecretId>> => {
    const path = `${role}/secret-id`;
    if (budget === undefined)
      return [
        { path, ...notAsked('looking up secret IDs takes POST requests; allow them with lookUpTokens') },
      ];
    const lookup = `${role}/secret-id-accessor/lookup`;
    const lookUp = (accessor: string): Promise<Seen<SurveyedSecretId | null>> =>
      reader.attempt(vault, lookup, async call => {
        try {
          const { body } = await vault.send({
            ...call,
            route: 'POST /{+path}',
            params: { path: reader.namespace + lookup },
            body: { secret_id_accessor: accessor },
          });
          // A secret ID that has expired since it was listed gets an empty response.
          const info = (body as { readonly data: SecretIdInfo } | undefined)?.data;
          return info === undefined ? null : surveyedSecretId(role, info);
        } catch (error) {
          // It was used up or destroyed since it was listed.
          if (isVaultError(error, 'NOT_FOUND')) return null;
          throw error;
        }
      });
    return await reader.each(vault, path, lookUp, { budget });
  };
  const lists = roles.filter(({ value }) => value?.bind_secret_id).map(({ path }) => ofRole(path));
  return (await Promise.all(lists)).flat();
}

function surveyedSecretId(role: string, info: SecretIdInfo): SurveyedSecretId {
  return {
    accessor: info.secret_id_accessor,
    role,
    createdAt: new Date(info.creation_time).toISOString(),
    secret_id_ttl: info.secret_id_ttl,
    secret_id_num_uses: info.secret_id_num_uses,
    cidr_list: info.cidr_list ?? [],
    token_bound_cidrs: info.token_bound_cidrs ?? [],
  };
}
