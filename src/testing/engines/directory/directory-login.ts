import type { Core } from '../../endpoint/core.ts';
import type { Call, Engine } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Storage } from '../../storage/storage.ts';
import type { ErrorResponse } from '../../wire/server-error.ts';
import { checkAddress, checkSamePolicies, grantOf, limitsOf } from '../login-grant.ts';
import type { LoginSettings } from '../login-settings.ts';

export type Credentials = { readonly username: string; readonly password: string };

interface Member {
  /** The name of the entity's alias. */
  readonly name: string;
  readonly groups: readonly string[];
  readonly policies: readonly string[];
  readonly metadata: Readonly<Record<string, string>>;
}

/** How one auth method queries its directory. */
export interface Directory {
  readonly unconfigured: ErrorResponse;
  /** The error for a renewal after the policies have changed, if it differs from the usual one. */
  readonly changed?: ErrorResponse;
  /** Authenticates the user against the directory. Throws an `ErrorResponse` if that fails. */
  memberOf(
    credentials: Credentials,
    mount: { readonly storage: Storage; readonly core: Core; readonly config: LoginSettings },
  ): Member;
}

export function logInAt(
  directory: Directory,
  call: Call<unknown, unknown>,
  credentials: Credentials,
): LogicalResponse {
  const { storage, core } = call;
  const config = configOf(directory, storage);
  checkAddress(call, config);
  const { name, groups, policies, metadata } = directory.memberOf(credentials, { storage, core, config });
  return {
    login: {
      ...grantOf(call, config, credentials.username || name),
      policies: [...config.token_policies, ...policies],
      metadata,
      alias: { name },
      groupAliases: groups,
      internal: credentials,
    },
  };
}

/** Servers store the password with the token, and query the directory again at every renewal. */
export function renewalAt(directory: Directory): NonNullable<Engine['renewed']> {
  return (entry, storage, core) => {
    const config = configOf(directory, storage);
    const { groups, policies } = directory.memberOf(entry.internal as Credentials, { storage, core, config });
    checkSamePolicies(entry, [...config.token_policies, ...policies], directory.changed);
    return { ...limitsOf(config), groupAliases: groups };
  };
}

function configOf({ unconfigured }: Directory, storage: Storage): LoginSettings {
  const config = storage.get<LoginSettings>('config');
  if (config === undefined) throw unconfigured;
  return config;
}
