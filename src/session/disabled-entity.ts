import { isVaultError, VaultError } from '../core/errors.ts';
import { propertiesOf } from '../core/properties-of.ts';
import { isBlocked } from '../http/ignore-failure.ts';
import { addedCheck } from '../http/request/added-check.ts';
import { transportErrorCode } from '../http/transport.ts';
import { isInvalidTokenError } from '../renewal/classify-failure.ts';
import type { CallOptions, Requester } from '../routes.ts';

/**
 * Returns an error if a denied token belongs to a disabled entity, or if an outage leaves that unknown.
 *
 * OpenBao denies such a token exactly like an invalid one. A path that needs no token tells them apart, because it
 * ignores an invalid token. A gateway or a mock that blocks the path does so without a token too.
 */
export async function findDisabledEntity(
  vault: Requester,
  token: string,
  call: CallOptions,
): Promise<unknown> {
  const failureWith = (text: string | undefined): Promise<unknown> =>
    vault
      .send(
        addedCheck({
          ...call,
          route: 'GET /identity/oidc/.well-known/keys',
          repeat: 'never',
          authority: { current: () => text },
        }),
      )
      .then(
        () => undefined,
        (error: unknown) => error,
      );
  const failure = await failureWith(token);
  if (!isInvalidTokenError(failure)) return isInconclusive(failure) ? failure : undefined;
  const control = await failureWith(undefined);
  if (control !== undefined) return isInconclusive(control) ? control : undefined;
  return new VaultError(
    'PERMISSION_DENIED',
    'the entity of the token is disabled or deleted. The token works again if that is enabled, so revoke it by its accessor',
  );
}

function isInconclusive(error: unknown): boolean {
  // A mock throws an error without a code for a path that it does not know.
  if (isVaultError(error, 'NETWORK'))
    return transportErrorCode(error.cause) !== undefined && !isBlocked(error);
  return (
    isVaultError(error, 'TIMEOUT') ||
    isVaultError(error, 'ABORTED') ||
    Number(propertiesOf(error).status) >= 500
  );
}
