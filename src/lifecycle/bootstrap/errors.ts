import { annotateError } from '../../core/annotate-error.ts';
import { VaultError, type VaultErrorOptions } from '../../core/errors.ts';
import { redactKeys } from '../../seal/stores/redact-keys.ts';
import type { InitResult } from '../../sys/routes.ts';

/**
 * Thrown when a node was initialized, but the response with its keys was lost. Unless someone else
 * initialized it at the same time, the keys exist nowhere, and the node must be restarted with an empty data
 * directory. `sealed` is false if the node is already unsealed, either by a KMS or by someone who does have
 * the keys.
 */
export class InitResultLostError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'InitResultLostError';
  override readonly name: string = 'InitResultLostError';
  readonly node: string;
  readonly sealed: boolean;

  constructor(node: string, options: VaultErrorOptions & { readonly sealed: boolean }) {
    const state = options.sealed
      ? 'It is sealed'
      : 'It is unsealed already: it unseals itself, or someone else has keys to it and may have written data';
    super(
      'INIT_RESULT_LOST',
      `init: ${node} is initialized, and its response with every key share and the root token was lost in transit. ${state}. ` +
        'Make sure that nobody else initialized it at the same time: that person would have the keys. If nobody did, ' +
        'stop it, move its data directory aside, start it with an empty one, and run this again',
      options,
    );
    this.node = node;
    this.sealed = options.sealed;
  }
}

/**
 * Thrown when keys were generated but could not be stored. This error holds the only copy, which `takeKeys()`
 * returns. The keys do not appear in the message, in JSON or in `util.inspect`.
 */
export class KeysNotHandedOverError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'KeysNotHandedOverError';
  override readonly name: string = 'KeysNotHandedOverError';
  readonly #keys: InitResult;

  constructor(node: string, keys: InitResult, cause: unknown, message?: string) {
    super(
      'KEYS_NOT_HANDED_OVER',
      message ??
        `init: ${node} is initialized, but "onKeys" failed to store the key shares and the root token. They are only in this error: ` +
          'call takeKeys() and store them now. Nothing was unsealed',
      { cause: withoutKeys(cause, keys) },
    );
    this.#keys = keys;
  }

  /** Returns the key shares and the root token. Store them now: they exist nowhere else. */
  takeKeys(): InitResult {
    return this.#keys;
  }
}

/**
 * Returns a copy of the error with the keys redacted, because the errors of HTTP libraries carry the request
 * body.
 */
function withoutKeys(cause: unknown, keys: InitResult): Error {
  const shown = new Error(redactKeys(cause, keys));
  const { code } = (cause ?? {}) as { code?: unknown };
  return typeof code === 'string' && !Object.values(keys).flat().includes(code)
    ? annotateError(shown, { code })
    : shown;
}
