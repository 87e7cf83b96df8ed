import { CredentialsError } from '../../auth/credentials-error.ts';
import { MfaRequiredError } from '../../auth/mfa.ts';
import { annotateError } from '../../core/annotate-error.ts';
import { checkTimeLimit } from '../../core/check-number.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { classifyLogin, withheldFor } from '../../renewal/classify-failure.ts';
import { never } from '../../renewal/state.ts';
import type { AuthMethod } from './auth-method.ts';
import { ProviderUnavailable } from './provider-unavailable.ts';

/**
 * Returns a login method that tries several methods in order and uses the first that succeeds. Every login
 * starts with the first method, so the preferred one is used again as soon as it works.
 *
 * A method is skipped if it has no credentials, its cloud provider does not respond, or the server rejects
 * it. The session then emits `method-skipped`. No method is skipped because the server is unreachable, sealed
 * or overloaded, or because the login needs control group approval.
 *
 * @example
 * ```ts
 * import { appRole, openSession, tokenMethod, VaultClient } from '@org/vault-lifecycle';
 * import { firstOf } from '@org/vault-lifecycle/auth/methods';
 * import { secretIdFile, tokenFile } from '@org/vault-lifecycle/node';
 *
 * const vault = new VaultClient({ address: 'https://vault.example:8200' });
 * const machine = appRole({ roleId: 'my-role-id', secretId: secretIdFile('/run/secrets/secret-id') });
 * // On a developer's machine there is no secret-id file, but a token from "vault login".
 * const session = await openSession(vault, firstOf(machine, tokenMethod(tokenFile())));
 * ```
 */
export function firstOf(...methods: readonly AuthMethod[]): AuthMethod {
  if (methods.length === 0) throw new InvalidInputError('methods', 'must name at least one');
  if (methods.some(method => method === undefined || method === null || Array.isArray(method)))
    throw new InvalidInputError('methods', 'must each be a login method, as in firstOf(first, second)');
  for (const { loginMs } of methods) if (loginMs !== undefined) checkTimeLimit('method.loginMs', loginMs);
  const name = `firstOf(${methods.map(method => method.name).join(', ')})`;
  const loginMs = methods.reduce((sum, method) => sum + (method.loginMs ?? 0), 0);
  // An interactive method that has failed for good must not prompt the user again on every retry.
  const givenUp = new Map<AuthMethod, unknown>();
  return {
    name,
    ...(loginMs > 0 && { loginMs }),
    wrappedSources: methods.flatMap(method => method.wrappedSources ?? []),
    async login(context) {
      if (context.reason === 'asked') givenUp.clear();
      const failures: string[] = [];
      let noLockout = true;
      let mayRetry = false;
      let soonestMs = never;
      let denied: VaultError | undefined;
      let unavailable: ProviderUnavailable | undefined;
      for (const method of methods) {
        try {
          if (givenUp.has(method)) throw givenUp.get(method);
          return await method.login(context);
        } catch (error) {
          if (context.signal.aborted) throw error;
          const { kind, withheldMs = kind === 'hopeless' ? never : 0 } = classifyLogin(error);
          soonestMs = Math.min(soonestMs, withheldMs);
          if (error instanceof ProviderUnavailable) unavailable = error;
          else if (kind === 'transient' && isVaultError(error)) throw error;
          // If such a method were skipped, every later login would start another approval.
          if (isVaultError(error, 'APPROVAL_PENDING') || error instanceof MfaRequiredError) throw error;
          if (kind !== 'hopeless') mayRetry = true;
          else if (method.loginMs !== undefined) givenUp.set(method, error);
          if (kind === 'denied') {
            denied = error as VaultError;
            noLockout &&= 'noLockout' in denied;
          }
          context.skipped(method.name, error);
          failures.push(isVaultError(error) ? error.message : `${method.name}: its source failed`);
        }
      }
      const message = `none of the methods worked: ${failures.join('; ')}`;
      if (denied !== undefined) {
        throw annotateError(
          new VaultError('LOGIN_FAILED', message, { cause: denied }),
          noLockout ? { noLockout } : {},
        );
      }
      if (unavailable !== undefined) throw new ProviderUnavailable(unavailable.code, message);
      throw withheldFor(
        soonestMs,
        new CredentialsError(message, { remedy: mayRetry ? 'ask-again' : 'none' }),
      );
    },
    watch(changed) {
      const stops = methods.map(method => method.watch?.(changed));
      return () => {
        for (const stop of stops) stop?.();
      };
    },
  };
}
