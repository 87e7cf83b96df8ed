import { AuthMountMissingError } from '../../auth/auth-mount-missing-error.ts';
import { completeLogin } from '../../auth/mfa.ts';
import { annotateError } from '../../core/annotate-error.ts';
import type { AuthInfo } from '../../core/envelope.ts';
import { isVaultError } from '../../core/errors.ts';
import { describeRequest } from '../../http/errors/describe-request.ts';
import {
  InvalidRequestError,
  PermissionDeniedError,
  type ResponseError,
} from '../../http/errors/error-from-response.ts';
import type { Call, TokenAuthority } from '../../http/request/call.ts';
import type { LoginContext } from './auth-method.ts';

export interface LoginRequest {
  /** The type of the auth method, which names the mount in the route. */
  readonly type: string;
  readonly mount: string;
  /** The user name, for the methods that have it in the path. */
  readonly username?: string | undefined;
  readonly body: object;
  /** A hint on what to check after a 403, for which servers often give no reason. */
  readonly ifDenied?: string | undefined;
  /** Matches the rejections that this auth method reports with status 500, as if the server had failed. */
  readonly rejections?: RegExp;
}

/** Sends a request without a token. */
export const anonymous: TokenAuthority = { current: () => undefined };

/**
 * Sends one login, with its second factor if the server requires one. It is retried only if it never reached
 * a server.
 */
export async function sendLogin(context: LoginContext, request: LoginRequest): Promise<AuthInfo> {
  const { vault, signal, mfa } = context;
  const { type, body } = request;
  const call = callOf('POST', request, signal);
  let auth: AuthInfo;
  try {
    const needs = ['auth.client_token'];
    const reply = await vault.send({ ...call, body, needs, repeat: 'unsent', methodName: `${type} login` });
    auth = (reply.body as { auth: AuthInfo }).auth;
  } catch (error) {
    if (!isVaultError(error) || !('errors' in error)) throw error;
    const rejection = await explainLoginError(context, request, error as ResponseError);
    // Among these methods, only userpass and ldap have a user lockout. For the others, the session may try
    // new credentials at once.
    throw type === 'userpass' || type === 'ldap' ? rejection : annotateError(rejection, { noLockout: true });
  }
  return await completeLogin(vault, describeRequest(call), auth, { signal, mfa });
}

function callOf(method: string, { type, mount, username }: LoginRequest, signal: AbortSignal): Call {
  const route = `${method} /auth/{+${type}}/login${username === undefined ? '' : '/{username}'}`;
  return { route, params: { [type]: mount, username }, authority: anonymous, signal };
}

async function explainLoginError(
  { vault, signal }: LoginContext,
  request: LoginRequest,
  error: ResponseError,
): Promise<ResponseError> {
  if (error.code === 'SERVER_ERROR' && request.rejections?.test(error.errors.join('\n'))) {
    return new InvalidRequestError('INVALID_REQUEST', error, undefined);
  }
  if (error.code !== 'PERMISSION_DENIED') return error;
  // A GET of the login path, for a user who is not locked out, is denied only if nothing is mounted there.
  const probe = callOf('GET', { ...request, username: request.username && 'mount-check' }, signal);
  const response = await vault.send({ ...probe, repeat: 'never' }).catch((why: unknown) => why);
  if (isVaultError(response, 'PERMISSION_DENIED')) return new AuthMountMissingError(error);
  return new PermissionDeniedError(error.code, error, request.ifDenied);
}
