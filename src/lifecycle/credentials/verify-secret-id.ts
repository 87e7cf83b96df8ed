import type { AppRoleApi } from '../../auth/approle.ts';
import type { SecretIdInfo, SecretIdRequest } from '../../auth/routes.ts';
import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';
import { pollUntil } from '../../core/poll.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import type { Secret } from '../../core/secret.ts';
import { readForWarning, undefinedIf } from '../../http/ignore-failure.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import type { CallOptions } from '../../routes.ts';

interface NewSecretId {
  readonly role: string;
  readonly secretId: Secret;
}

/**
 * Throws if the server denies both ways to verify a secret_id: reading the role_id for a login, and a lookup. Such a
 * token can rarely destroy the secret_id either, so it must not create one. Any other failure proves nothing.
 */
export async function expectVerifiable(
  vault: VaultClient,
  api: AppRoleApi,
  { mount, role }: { readonly mount: string; readonly role: string },
  call: CallOptions,
): Promise<void> {
  // The capabilities come first, so that a token that has them sends none of the rotation's requests twice.
  const path = `auth/${mount}/role/${role}/role-id`;
  const { data, errors } = await readForWarning(vault, {
    ...call,
    route: 'POST /sys/capabilities-self',
    body: { paths: [path] },
    accept: status => status === 403,
  });
  const held = propertiesOf(data)[path];
  const lacksRead = Array.isArray(held) && !held.includes('read') && !held.includes('root');
  if (!lacksRead && errors === undefined) return;
  const denial = await denialOf(api.readRoleId(role, addedCheck(call)));
  if (denial && (await denialOf(api.lookupSecretId(role, 'no-such-secret-id', addedCheck(call)))))
    throw denial;
}

function denialOf(request: Promise<unknown>): Promise<Error | undefined> {
  return request.then(
    () => undefined,
    (error: unknown) => (isVaultError(error, 'PERMISSION_DENIED') ? error : undefined),
  );
}

/**
 * Verifies that a new secret_id works by logging in with it. It is looked up instead if a login would use it
 * up or is allowed only from other addresses, or if the role_id may not be read. At most one login is attempted.
 *
 * @param known - The result of {@link untilSecretIdReplicated}. A login before that could lock the role out.
 */
export async function verifySecretId(
  vault: VaultClient,
  api: AppRoleApi,
  created: NewSecretId & { readonly uses: number; readonly request: SecretIdRequest | undefined },
  known: SecretIdInfo | undefined,
  call: CallOptions,
): Promise<'login' | 'lookup'> {
  if (known && (created.uses === 1 || (await isBoundElsewhere(api, created, call)))) return 'lookup';
  const role_id = await api
    .readRoleId(created.role, call)
    .catch(undefinedIf(error => known !== undefined && isVaultError(error, 'PERMISSION_DENIED')));
  if (role_id === undefined) return 'lookup';
  try {
    const auth = await api.login({ role_id, secret_id: created.secretId }, call);
    if (auth.token_type !== 'batch') await revoke(vault, auth.client_token, call);
    return 'login';
  } catch (error) {
    // Behind a load balancer, the login may have reached another node that has not replicated the secret_id
    // yet.
    const lags = isVaultError(error, 'CREDENTIALS_REJECTED');
    const bound = isVaultError(error) && /unauthorized (?:through|by) CIDR restrictions/.test(error.message);
    if (known && (lags || bound)) return 'lookup';
    throw error;
  }
}

/**
 * Waits until the server knows a new secret_id, because OpenBao standbys replicate it with a short delay.
 * Returns its lookup, or `undefined` if the token is not allowed to look it up.
 */
export async function untilSecretIdReplicated(
  vault: VaultClient,
  api: AppRoleApi,
  { role, secretId }: NewSecretId,
  { signal, timeoutMs }: CallOptions,
): Promise<SecretIdInfo | undefined> {
  const seen = await pollUntil(
    async pollSignal => {
      try {
        return await api.lookupSecretId(role, secretId, { signal: pollSignal, timeoutMs });
      } catch (error) {
        if (isVaultError(error, 'PERMISSION_DENIED')) return 'denied' as const;
        throw error;
      }
    },
    found => found !== undefined,
    {
      clock: vault.clock,
      where: 'rotateSecretId',
      timeoutMs: 10_000,
      intervalMs: 100,
      signal,
      missing: () => 'the server does not know the new secret_id',
    },
  );
  return seen === 'denied' ? undefined : seen;
}

/**
 * Returns whether the secret_id is bound to CIDR blocks. The role's bindings count only if the token can read
 * the role.
 */
async function isBoundElsewhere(
  api: AppRoleApi,
  { role, request }: { readonly role: string; readonly request: SecretIdRequest | undefined },
  call: CallOptions,
): Promise<boolean> {
  const binds = (list: readonly string[] | null | undefined): boolean => (list ?? []).length > 0;
  if (binds(request?.cidr_list) || binds(request?.token_bound_cidrs)) return true;
  try {
    const rules = await api.readRole(role, call);
    return binds(rules.secret_id_bound_cidrs) || binds(rules.token_bound_cidrs);
  } catch (error) {
    if (isVaultError(error, 'PERMISSION_DENIED')) return false;
    throw error;
  }
}

async function revoke(vault: VaultClient, token: string, call: CallOptions): Promise<void> {
  const authority = { current: () => token };
  // If the role's policies do not allow revoke-self, the test token is left to expire.
  await vault
    .send({ ...call, route: 'POST /auth/token/revoke-self', authority, repeat: 'safe' })
    .catch(() => {});
}
