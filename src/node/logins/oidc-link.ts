import { AuthMountMissingError } from '../../auth/auth-mount-missing-error.ts';
import { isVaultError } from '../../core/errors.ts';
import type { ResponseErrorFields } from '../../http/errors/error-from-response.ts';
import type { LoginContext } from '../../session/methods/auth-method.ts';
import { anonymous } from '../../session/methods/send-login.ts';
import { oidcFailure } from './oidc-listener.ts';

export interface LinkRequest {
  readonly role: string | undefined;
  /** The first that the role allows is used. */
  readonly redirectUris: readonly string[];
  readonly client_nonce: string;
}

/** The fields that OpenBao adds for a role in the direct or device mode. */
interface PollFields {
  readonly state?: string;
  /** In seconds. */
  readonly poll_interval?: string;
  /** Missing if the link contains the code. */
  readonly user_code?: string;
}

/** Begins a login. `url` is missing unless it is a web link, because programs pass it to a command such as `open`. */
export async function requestLink(
  { vault, signal }: LoginContext,
  oidc: string,
  { role, redirectUris, client_nonce }: LinkRequest,
): Promise<PollFields & { readonly url: URL | undefined }> {
  const route = 'POST /auth/{+oidc}/oidc/auth_url';
  for (const redirect_uri of redirectUris) {
    const body = { role, redirect_uri, client_nonce };
    const reply = await vault
      .send({ route, params: { oidc }, body, authority: anonymous, repeat: 'safe', signal })
      .catch((error: ResponseErrorFields) => {
        throw isVaultError(error, 'PERMISSION_DENIED') ? new AuthMountMissingError(error) : error;
      });
    const data = (reply.body as { data?: PollFields & { auth_url?: string } } | undefined)?.data;
    const text = data?.auth_url;
    if (text)
      return { ...data, url: /^https?:/.test(text) && URL.canParse(text) ? new URL(text) : undefined };
  }
  throw oidcFailure(
    `the server returned no link; check that "callbackMode" matches the role, that its allowed_redirect_uris has ${redirectUris[0]}, and that the server can reach the provider`,
  );
}
