import { AppRoleApi } from '../../auth/approle.ts';
import type { SecretIdRequest } from '../../auth/routes.ts';
import type { VaultClient } from '../../client.ts';
import { leaderAmong } from '../../cluster/find-leader.ts';
import { checkTimeLimit } from '../../core/check-number.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { Secret } from '../../core/secret.ts';
import { checkOptions } from '../../http/request/check-options.ts';
import { withOptions } from '../../http/request/with-options.ts';
import type { CallOptions } from '../../routes.ts';
import { proveSecretId, untilKnown } from './prove-secret-id.ts';

export interface RotateSecretIdOptions extends CallOptions {
  readonly role: string;
  /** Where AppRole is mounted, below `auth/`. Default `approle`. */
  readonly mount?: string | undefined;
  /** The one to destroy at the end: itself, or its accessor. Without it, none is. */
  readonly old?: { readonly secretId: string | Secret } | { readonly accessor: string } | undefined;
  /** How the new one is made: TTL, uses, metadata. */
  readonly request?: SecretIdRequest | undefined;
  /** Puts the new one where its users find it. Awaited; when it throws, the old one stays and the new one goes. */
  readonly store: (secretId: Secret, accessor: string) => void | Promise<void>;
}

export interface RotatedSecretId {
  readonly accessor: string;
  /** `login`; or `lookup` when a login would have spent it, or is only allowed from other addresses. */
  readonly provedBy: 'login' | 'lookup';
  /** False when there was no old one to destroy, and when it could not be destroyed: then `problem` says why. */
  readonly oldDestroyed: boolean;
  /** The accessor of the old one while that still lives. Destroy it with `destroySecretIdAccessor`. */
  readonly oldAccessor?: string | undefined;
  /** Why the old one could not be destroyed. */
  readonly problem?: string | undefined;
}

/**
 * Replaces a secret_id: makes a new one, proves that it works, has it stored, and only then destroys the old one.
 * When a step before that fails, the new one is destroyed and the old one goes on working. Once the new one is stored this
 * always returns: when only the old one could not be destroyed, the result says so, and both work.
 *
 * The proof is a login at the active node, whose token is revoked. A secret_id that may be used once, or only from other
 * addresses, is looked up instead.
 *
 * Token: update on the role's `secret-id` paths and read on its `role-id`; with read on the role itself, no login is tried
 * that the role's addresses forbid. Tokens that the old secret_id gave out live on.
 *
 * @throws what the failed step threw. `LOGIN_FAILED` when the new secret_id does not work.
 */
export async function rotateSecretId(
  source: ClientOrSession<VaultClient>,
  plan: RotateSecretIdOptions,
  more?: CallOptions,
): Promise<RotatedSecretId> {
  const vault = clientOf(source);
  for (const each of [plan, more]) checkOptions(each, { rejects: ['planOnly', 'wrapTtl'] });
  const { role, mount = 'approle', old, request, store, signal, timeoutMs } = withOptions(plan, more);
  if (typeof store !== 'function')
    throw new InvalidInputError('store', 'must be a function that stores the new secret_id');
  if (old !== undefined && (typeof old !== 'object' || old === null))
    throw new InvalidInputError('old', 'must be { secretId } or { accessor }');
  if (timeoutMs !== undefined) checkTimeLimit('timeoutMs', timeoutMs);
  const call: CallOptions = { signal, timeoutMs };
  // A standby of OpenBao refuses a secret_id that is younger than its copy, and five refusals lock the role there.
  const leader = await leaderAmong(vault, { signal, timeoutMs: 30_000 });
  const api = new AppRoleApi(leader, mount);
  const oldAccessor = await accessorOf(api, role, old, call);
  const made = await create(api, role, request, call);
  const accessor = made.secret_id_accessor;
  const secretId = new Secret(made.secret_id);
  let provedBy: RotatedSecretId['provedBy'];
  try {
    provedBy = await proveSecretId(
      leader,
      api,
      { role, secretId, uses: made.secret_id_num_uses, request },
      call,
    );
    await store(secretId, accessor);
  } catch (error) {
    throw await undo(leader, api, { role, secretId, accessor }, error);
  }
  if (old === undefined) return { accessor, provedBy, oldDestroyed: false };
  try {
    if ('accessor' in old) await api.destroySecretIdAccessor(role, old.accessor, call);
    else await api.destroySecretId(role, old.secretId, call);
    return { accessor, provedBy, oldDestroyed: true };
  } catch (error) {
    const problem = isVaultError(error) ? error.message : 'the request failed';
    return { accessor, provedBy, oldDestroyed: false, oldAccessor, problem };
  }
}

/** Found out beforehand: it is needed when the old one can no longer be reached. */
async function accessorOf(
  api: AppRoleApi,
  role: string,
  old: RotateSecretIdOptions['old'],
  call: CallOptions,
): Promise<string | undefined> {
  if (old === undefined) return undefined;
  if ('accessor' in old) return old.accessor;
  const known = await api.lookupSecretId(role, old.secretId, call).catch(() => undefined);
  return known?.secret_id_accessor;
}

async function create(
  api: AppRoleApi,
  role: string,
  request: SecretIdRequest | undefined,
  call: CallOptions,
): ReturnType<AppRoleApi['createSecretId']> {
  try {
    return await api.createSecretId(role, request, call);
  } catch (error) {
    const lost = isVaultError(error, 'NETWORK') || isVaultError(error, 'TIMEOUT');
    if (!lost || (error as { unsent?: boolean }).unsent === true) throw error;
    throw new VaultError(
      error.code,
      `rotateSecretId: the answer with the new secret_id was lost (${error.message}). The old one still works. ` +
        `If the server made one, nobody has its value; look for it with listSecretIdAccessors('${role}')`,
      { cause: error, retryable: true },
    );
  }
}

/** Destroys the new one, and returns what the rotation failed with. Has its own time: the caller's may be over. */
async function undo(
  leader: VaultClient,
  api: AppRoleApi,
  made: { readonly role: string; readonly secretId: Secret; readonly accessor: string },
  error: unknown,
): Promise<unknown> {
  const { role, secretId, accessor } = made;
  try {
    // A standby that does not know it yet would say that it is destroyed.
    await untilKnown(leader, api, { role, secretId }, {});
    await api.destroySecretId(role, secretId);
    return error;
  } catch (failure) {
    const reason = messageOf(error);
    const why = isVaultError(failure) ? ` (${failure.message})` : '';
    return new VaultError(
      isVaultError(error) ? error.code : 'NOT_CONVERGED',
      `rotateSecretId: ${reason}. The old secret_id still works. The new one could not be destroyed${why}: ` +
        `destroy it with destroySecretIdAccessor('${role}', '${accessor}')`,
      { cause: error },
    );
  }
}
