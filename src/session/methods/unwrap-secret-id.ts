import { CredentialsError, type CredentialsRemedy } from '../../auth/credentials-error.ts';
import { backgroundController, isBackground } from '../../core/background.ts';
import type { Clock } from '../../core/clock.ts';
import { isVaultError } from '../../core/errors.ts';
import { abortedError } from '../../core/on-abort.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { Secret } from '../../core/secret.ts';
import type { CredentialContext } from './credential-source.ts';

/** Where a wrapping token must have been created, and what can help if it is unusable. */
export interface ExpectedWrap {
  readonly mount: string;
  readonly role: string;
  readonly remedy: CredentialsRemedy;
}

/** The name of a wrapped secret_id in errors and events. */
export const wrappedName = 'wrapped secret_id';

/**
 * Checks that a wrapping token is unused and has the expected creation path. Returns the time until half of its
 * TTL is over, or 0 if the response does not tell.
 *
 * @throws {@link CredentialsError} if this token can never be unwrapped.
 */
export async function lookUpWrappingToken(
  { vault, signal }: CredentialContext,
  token: string,
  { mount, role, remedy }: ExpectedWrap,
  clock: Clock,
): Promise<number> {
  const lookup = await vault
    .send({ route: 'POST /sys/wrapping/lookup', body: { token }, repeat: 'safe', signal })
    .catch((error: unknown) => rethrow(error, remedy));
  const { creation_path: path, creation_time, creation_ttl } = dataOf(lookup);
  if (!isCreationPathOfRole(path, mount, role))
    throw tampered(`was created at ${String(path)}, not at auth/${mount}/role/${role}/secret-id`, remedy);
  // The server's clock decides when the token expires. Its `Date` header is rounded down to whole seconds.
  const nowMs = Date.parse(lookup.header?.('date') ?? '') + 1000 || clock.nowMs();
  const ageMs = Math.max(0, nowMs - Date.parse(String(creation_time)));
  return Math.max(0, (Number(creation_ttl) * 1000) / 2 - ageMs) || 0;
}

/**
 * Unwraps a token. Each call needs a lookup of its own before it, because a failed call may have used the token.
 *
 * @throws {@link CredentialsError} if this token can never be unwrapped.
 */
export async function unwrapSecretId(
  { vault, signal }: CredentialContext,
  token: string,
  { remedy }: ExpectedWrap,
): Promise<Secret> {
  if (signal.aborted) throw abortedError(signal, wrappedName);
  // This request is never aborted, because its response is the only copy of the secret_id.
  const unwrapped = await vault
    .send({
      route: 'POST /sys/wrapping/unwrap',
      authority: { current: () => token },
      repeat: 'never',
      signal: isBackground(signal) ? backgroundController().signal : undefined,
    })
    .catch((error: unknown) => rethrow(error, remedy));
  const { secret_id } = dataOf(unwrapped);
  if (typeof secret_id !== 'string') throw tampered('contains no secret_id', remedy);
  return new Secret(secret_id);
}

function dataOf({ body }: { readonly body: unknown }): Readonly<Record<string, unknown>> {
  return propertiesOf(propertiesOf(body).data);
}

function tampered(what: string, remedy: CredentialsRemedy): CredentialsError {
  return new CredentialsError(
    `${wrappedName}: the wrapping token ${what}; somebody may have unwrapped the secret_id and wrapped it again. Destroy it by its accessor`,
    { code: 'WRAP_TAMPERED', remedy },
  );
}

function rethrow(error: unknown, remedy: CredentialsRemedy): never {
  if (!isVaultError(error, 'WRAPPING_TOKEN_INVALID')) throw error;
  throw new CredentialsError(
    `${wrappedName}: the wrapping token was used already, has expired, or has not reached an OpenBao standby yet. If none of your processes used it, somebody else may have the secret_id: destroy it by its accessor`,
    { code: 'WRAPPING_TOKEN_INVALID', remedy, cause: error },
  );
}

/** Compares a creation path with that of the role. Mounts are case-sensitive, but role names are not. */
function isCreationPathOfRole(path: unknown, mount: string, role: string): boolean {
  if (typeof path !== 'string') return false;
  const before = `auth/${mount}/role/`;
  return (
    path.startsWith(before) && path.slice(before.length).toLowerCase() === `${role.toLowerCase()}/secret-id`
  );
}
