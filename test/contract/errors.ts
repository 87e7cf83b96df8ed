import { isVaultError, type VaultError, type VaultErrorCode } from '../../src/core/errors.ts';
import { ResponseError } from '../../src/http/errors/error-from-response.ts';
import { watchError } from './leak-watch.ts';

/** The error that a call ends with. Fails when it ends well, or with something that is not of this package. */
export async function failure(call: Promise<unknown> | (() => unknown)): Promise<VaultError> {
  let value: unknown;
  try {
    value = await (typeof call === 'function' ? call() : call);
  } catch (error) {
    watchError(error);
    if (isVaultError(error)) return error;
    throw new Error('the call failed with an error that is not a VaultError', { cause: error });
  }
  throw new Error(
    `the call should have been refused and gave ${value === undefined ? 'nothing' : 'an answer'}`,
  );
}

/** The refusal of a server, of the one code a test expects. */
export async function refusal(code: VaultErrorCode, call: Promise<unknown>): Promise<ResponseError> {
  const error = await failure(call);
  if (!(error instanceof ResponseError)) {
    throw new Error(`the server should have refused, but ${error.name} came`, { cause: error });
  }
  if (error.code !== code) throw new Error(`expected ${code}, not ${error.code}: ${error.message}`);
  return error;
}

/** Matches a whole message. A placeholder such as `{+path}` stands for a real name, and does not match itself. */
export function messageLike(template: string): RegExp {
  const literals = template.split(/\{\+?\w+\}/).map(text => text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
  return new RegExp(`^${literals.join('[\\w/-]+')}$`);
}
