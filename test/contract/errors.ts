import { isVaultError, type VaultError, type VaultErrorCode } from '../../src/core/errors.ts';
import { ResponseError } from '../../src/http/errors/error-from-response.ts';
import { watchError } from './leak-watch.ts';

/** The `VaultError` that a call throws. Fails if the call succeeds, or throws anything else. */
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
    `the call should have failed, but returned ${value === undefined ? 'undefined' : 'a value'}`,
  );
}

/** The error of a request that the server rejected. Fails unless it has this code. */
export async function responseError(code: VaultErrorCode, call: Promise<unknown>): Promise<ResponseError> {
  const error = await failure(call);
  if (!(error instanceof ResponseError)) {
    throw new Error(`expected an error response from the server, not ${error.name}`, { cause: error });
  }
  if (error.code !== code) throw new Error(`expected ${code}, not ${error.code}: ${error.message}`);
  return error;
}

/** Matches a complete message. A placeholder such as `{+path}` stands for a real name, and does not match itself. */
export function messageLike(template: string): RegExp {
  const literals = template.split(/\{\+?\w+\}/).map(text => text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
  return new RegExp(`^${literals.join('[\\w/-]+')}$`);
}
