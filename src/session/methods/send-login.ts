import { AuthMountMissingError } from '../../auth/auth-mount-missing-error.ts';
import { completeLogin } from '../../auth/mfa.ts';
import type { AuthInfo } from '../../core/envelope.ts';
import { isVaultError } from '../../core/errors.ts';
import type { TokenAuthority } from '../../http/call.ts';
import {
  InvalidRequestError,
  PermissionDeniedError,
  type ResponseErrorFields,
} from '../../http/error-from-response.ts';
import type { LoginContext } from './auth-method.ts';

export interface LoginRequest {
  /** The type of the auth method, which names the mount in the route. */
  readonly type: string;
  readonly mount: string;
  /** For the methods that have it in the path. */
  readonly username?: string;
  readonly body: object;
  /** What to check after a 403, for which servers often give no reason. */
  readonly ifDenied?: string | undefined;
  /** The refusals that this method answers with status 500, as if the server had failed. */
  readonly refusals?: RegExp;
}

/** Sends a request without a token. */
export const anonymous: TokenAuthority = { current: () => undefined };

/** A 403 of a method that locks nobody out. */
class LoginDeniedError extends PermissionDeniedError {
  readonly noLockout = true;
}

/** Sends one login, with its second factor if the server wants one. It is repeated only if it never reached a server. */
export async function sendLogin(context: LoginContext, request: LoginRequest): Promise<AuthInfo> {
  const { vault, signal, mfa } = context;
  const { type, mount, username, body, ifDenied, refusals } = request;
  const path = `/auth/{+${type}}/login${username === undefined ? '' : '/{username}'}`;
  const route = `POST ${path}`;
  const call = { params: { [type]: mount, username }, authority: anonymous, signal };
  let auth: AuthInfo;
  try {
    const reply = await vault.send({ ...call, route, body, needs: ['auth.client_token'], repeat: 'unsent' });
    auth = (reply.body as { auth: AuthInfo }).auth;
  } catch (error) {
    const refusal = error as ResponseErrorFields;
    if (isVaultError(error, 'SERVER_ERROR') && refusals?.test(error.message)) {
      throw new InvalidRequestError('INVALID_REQUEST', refusal, undefined);
    }
    if (!isVaultError(error, 'PERMISSION_DENIED')) throw error;
    // A read, which logs nobody in and locks nobody out, is denied only if nothing is mounted.
    const probe = `GET ${path.replace('{username}', 'mount-check')}`;
    const answer = await vault.send({ ...call, route: probe, repeat: 'never' }).catch((why: unknown) => why);
    if (isVaultError(answer, 'PERMISSION_DENIED')) throw new AuthMountMissingError(refusal);
    throw type === 'userpass' || type === 'ldap'
      ? error
      : new LoginDeniedError(error.code, refusal, ifDenied);
  }
  return await completeLogin(vault, route, auth, { signal, mfa });
}
