import type { AppRoleApi } from '../../auth/approle.ts';
import type { SecretIdInfo } from '../../auth/routes.ts';
import type { VaultClient } from '../../client.ts';
import { isBlocked } from '../../http/ignore-failure.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { howToGetRootToken } from './root-token-advice.ts';

/** A limit that will eventually prevent the administrator from logging in. */
export interface AdminLimit {
  /** True if the limit is already reached, so that the next login fails. */
  readonly reached: boolean;
  readonly message: string;
}

/**
 * Finds out when the administrator's access expires. Returns `undefined` if it never does, or if the server
 * cannot know, as with OIDC.
 *
 * Request: `GET /auth/token/lookup-self` as `admin`; the role and its secret_id accessors as `reader`.
 */
export async function findAdminLimit(
  run: BootstrapRun,
  admin: VaultClient,
  reader: VaultClient,
): Promise<AdminLimit | undefined> {
  const { path, meta, expire_time } = await admin.auth.token.lookupSelf(run.call);
  if (path.startsWith('auth/token/')) {
    if (!expire_time) return undefined;
    return expiryWarning(
      run,
      `token expires at ${inUtc(expire_time)}`,
      'set up a login for administrators, such as AppRole or OIDC',
    );
  }
  const mount = /^auth\/(.+)\/login$/.exec(path)?.[1];
  const role = meta?.['role_name'];
  if (mount === undefined || role === undefined) return undefined;
  try {
    if ((await reader.sys.auth.list(run.call))[`${mount}/`]?.type !== 'approle') return undefined;
    return await limitOfRole(run, reader.auth.approle(mount), role);
  } catch (error) {
    // The administrator may lack permission to read this. The run that revoked the root token has already
    // reported the limit.
    if (reader === admin && isBlocked(error)) return undefined;
    throw error;
  }
}

async function limitOfRole(
  run: BootstrapRun,
  approle: AppRoleApi,
  role: string,
): Promise<AdminLimit | undefined> {
  if (!(await approle.readRole(role, run.call)).bind_secret_id) return undefined;
  const limits = new Set<string>();
  for (const accessor of await approle.listSecretIdAccessors(role, run.call)) {
    const secretId = await approle.lookupSecretIdAccessor(role, accessor, run.call);
    if (secretId === undefined) continue;
    const own = limitsOf(secretId);
    if (own.length === 0) return undefined;
    limits.add(own.join(' and '));
  }
  if (limits.size > 0)
    return expiryWarning(
      run,
      `secret_id (role ${role}) ${[...limits].join(', another ')}`,
      'replace it with rotateSecretId',
    );
  const message = `"admin" cannot log in again: role ${role} has no secret_id left. Allow more uses ("secret_id_num_uses")`;
  return { reached: true, message };
}

function limitsOf({ secret_id_ttl, expiration_time, secret_id_num_uses: uses }: SecretIdInfo): string[] {
  return [
    ...(secret_id_ttl > 0 ? [`expires at ${inUtc(expiration_time)}`] : []),
    ...(uses > 0 ? [`allows ${uses} more ${uses === 1 ? 'login' : 'logins'}`] : []),
  ];
}

function expiryWarning(run: BootstrapRun, limit: string, fix: string): AdminLimit {
  const message = `the administrator's ${limit}. Before that, ${fix}. Afterwards "admin" cannot log in. ${howToGetRootToken(run.plan)}`;
  return { reached: false, message };
}

function inUtc(time: string): string {
  return new Date(time).toISOString();
}
