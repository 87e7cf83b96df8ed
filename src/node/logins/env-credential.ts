import { CredentialsError } from '../../auth/credentials-error.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import type { CredentialSource } from '../../session/methods/credential-source.ts';
import type { Environment } from '../environment/environment.ts';

/**
 * Returns a credential source that reads a JWT, a token or a password from an environment variable for every
 * login. Trailing line breaks are removed. An unset variable fails only the current login, so `firstOf`
 * continues with its next method.
 *
 * @example
 * ```ts
 * const method = userpass({ username: 'app', password: envCredential('APP_PASSWORD') });
 * ```
 */
export function envCredential(name: string, environment: Environment = process.env): CredentialSource {
  rejectExtra('envCredential', arguments[2]);
  if (typeof name !== 'string' || !/^[A-Za-z_]\w*$/.test(name)) {
    throw new InvalidInputError('name', 'must be the name of an environment variable, not its value');
  }
  // A name with lower-case letters is not shown in errors, because it may be a password that was passed by
  // mistake.
  const shown = /[a-z]/.test(name) ? 'the variable of envCredential' : name;
  return {
    read() {
      const value = environment[name]?.replace(/(?<![\r\n])[\r\n]+$/, '');
      if (!value) throw new CredentialsError(`${shown} is not set, or empty`);
      return value;
    },
  };
}
