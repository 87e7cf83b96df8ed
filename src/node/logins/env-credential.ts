import { CredentialsError } from '../../auth/credentials-error.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { CredentialSource } from '../../session/methods/credential-source.ts';
import type { Environment } from '../environment/environment.ts';

/**
 * Reads a JWT, a token or a password from an environment variable, anew for every login. Line breaks at its end are
 * removed. A variable that is not set fails that login only, so `firstOf` goes on to its next method.
 */
export function envCredential(name: string, environment: Environment = process.env): CredentialSource {
  if (typeof name !== 'string' || !/^[A-Za-z_]\w*$/.test(name)) {
    throw new InvalidInputError('name', 'must be the name of an environment variable, not its value');
  }
  // A password that was passed by mistake can look like a name.
  const shown = /[a-z]/.test(name) ? 'the variable of envCredential' : name;
  return {
    read() {
      const value = environment[name]?.replace(/[\r\n]+$/, '');
      if (!value) throw new CredentialsError(`${shown} is not set, or empty`);
      return value;
    },
  };
}
