import { resolve } from 'node:path';
import { InvalidInputError } from '../../core/errors.ts';
import { strayProblem } from '../../core/stray-characters.ts';
import { parseAddress } from '../../http/request/build-url.ts';
import { warnIfPlaceholder } from '../../http/request/placeholder.ts';
import { encodingAdvice, type Userinfo, userinfoOf } from '../transport/userinfo.ts';
import { type Environment, readSetting } from './environment.ts';

/** An address that a client accepts, and the credentials that were removed from it. */
export interface ServerAddress {
  readonly origin: string;
  readonly userinfo?: Userinfo | undefined;
}

/** Reads the address, unless one is given. As in the CLIs, it may have credentials, or be the relative path of a socket. */
export function addressFromEnv(environment: Environment, given?: string): ServerAddress {
  const setting =
    given === undefined
      ? (readSetting(environment, 'AGENT_ADDR') ?? readSetting(environment, 'ADDR'))
      : { variable: 'address', value: given };
  if (setting === undefined)
    throw new InvalidInputError('BAO_ADDR or VAULT_ADDR', 'must be set to the address of the server');
  const { variable, value } = setting;
  if (typeof value !== 'string') throw new InvalidInputError(variable, 'must be a string');
  // The process may change its working directory later.
  if (/^unix:\/\/[^/]/.test(value))
    return { origin: parseAddress(`unix://${resolve(value.slice('unix://'.length))}`, variable) };
  if (!/^https?:\/\/.*@/i.test(value)) return { origin: parseAddress(value, variable) };
  const bare = value.replace(/^(\w+:\/\/)[^/?#\\]*@/, '$1');
  // A further "@" may be the real end of the password, of which a part would then be taken for the host.
  if (!URL.canParse(value) || (bare !== value && bare.includes('@')))
    throw new InvalidInputError(
      variable,
      strayProblem(value) ?? `is not a URL; check its host and port, and ${encodingAdvice}`,
    );
  const userinfo = userinfoOf(new URL(value), variable);
  warnIfPlaceholder(`the password in ${variable}`, userinfo?.password);
  return { origin: parseAddress(bare, variable), userinfo };
}
