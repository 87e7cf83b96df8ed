import { InvalidInputError } from '../core/errors.ts';
import type { TlsOptions, Transport } from './transport.ts';

/** Where there is no Node there is nothing better than the platform's `fetch`, which the client has itself. */
export function defaultTransport(tls?: TlsOptions): Transport | undefined {
  if (tls === undefined) return undefined;
  throw new InvalidInputError(
    'tls',
    'is supported only on Node; this runtime decides itself which certificates to trust',
  );
}

/** Where there is no Node there are no diagnostics channels. */
export function observed(_channel: string): boolean {
  return false;
}

/** Tells nobody; see `observed`. */
export function publish(_channel: string, _message: () => object): void {}

/** Other runtimes have no process warnings. */
export function warn(message: string): void {
  console.warn(message);
}

/** Where there is no Node there are no faster sums than ours. */
export const nativeSums: { readonly hasher: undefined; readonly crc32: undefined } = {
  hasher: undefined,
  crc32: undefined,
};
