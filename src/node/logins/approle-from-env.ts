import { CredentialsError } from '../../auth/credentials-error.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import { appRole } from '../../session/methods/approle-method.ts';
import type { AuthMethod } from '../../session/methods/auth-method.ts';
import type { CredentialSource } from '../../session/methods/credential-source.ts';
import { type Environment, readSetting } from '../environment/environment.ts';
import { roleIdFile, secretIdFile } from './credential-file.ts';
import { envCredential } from './env-credential.ts';

/**
 * Returns an AppRole login method that is configured from the environment. It uses `VAULT_ROLE_ID` and
 * `VAULT_SECRET_ID`, or the files in `VAULT_ROLE_ID_FILE` and `VAULT_SECRET_ID_FILE`, and the mount in
 * `VAULT_APPROLE_MOUNT`.
 *
 * `BAO_*` takes precedence over `VAULT_*`. A missing role_id fails the login and not this call, so `firstOf`
 * continues with its next method.
 *
 * @example
 * ```ts
 * await openSession(new VaultClient(fromEnv()), appRoleFromEnv());
 * ```
 *
 * @throws {@link InvalidInputError} if both a value and its file are set.
 */
export function appRoleFromEnv(environment: Environment = process.env): AuthMethod {
  rejectExtra('appRoleFromEnv', arguments[1]);
  const sourceOf = (
    name: string,
    fromFile: (path: string) => CredentialSource,
  ): CredentialSource | undefined => {
    const value = readSetting(environment, name);
    const file = readSetting(environment, `${name}_FILE`);
    if (value && file)
      throw new InvalidInputError(value.variable, `and ${file.variable} are both set; unset one of them`);
    return file ? fromFile(file.value) : value && envCredential(value.variable, environment);
  };
  return appRole({
    roleId: sourceOf('ROLE_ID', roleIdFile) ?? noRoleId,
    secretId: sourceOf('SECRET_ID', secretIdFile),
    mount: readSetting(environment, 'APPROLE_MOUNT')?.value,
  });
}

function noRoleId(): never {
  throw new CredentialsError('approle: set VAULT_ROLE_ID or VAULT_ROLE_ID_FILE', { remedy: 'none' });
}
