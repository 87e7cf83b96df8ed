import { VaultError } from '../../core/errors.ts';
import type { OptionTable } from '../../core/options/table.ts';
import type { CallOptions } from '../../routes.ts';
import {
  decryptOptions,
  encryptOptions,
  hmacOptions,
  rewrapOptions,
  signOptions,
  verifyHmacOptions,
  verifyOptions,
} from './transit-options.ts';

/** What a single call and a batch need to know about an endpoint. */
export interface Operation<Value> {
  /** Whether its result is meant for one `context` only. Values that were made without one must stay usable. */
  readonly bindsContext?: true;
  readonly methodName: string;
  readonly options: OptionTable<CallOptions>;
  readonly route: string;
  /** The fields that every item must have. An item that is not an object stands for the first. */
  readonly required: readonly [string, ...string[]];
  /**
   * The options that servers read from each item of a batch, and ignore at the top level of a batch request.
   */
  readonly perItem: readonly string[];
  /** The options that apply to a whole request. */
  readonly shared: readonly string[];
  /** Returns more fields for a request with these options. */
  readonly also?: (options: Readonly<Record<string, unknown>>) => object;
  readonly result: string;
  readonly decode: (result: unknown) => Value;
}

function text(result: unknown): string {
  if (typeof result === 'string') return result;
  throw new VaultError(
    'PROTOCOL',
    'transit: the response has no result; is there another service at this address?',
  );
}

/** Returns the bytes of a result in base64. */
export function bytesOf(result: unknown): Uint8Array {
  try {
    return Uint8Array.fromBase64(text(result));
  } catch {
    throw new VaultError(
      'PROTOCOL',
      'transit: a result is not base64; is there another service at this address?',
    );
  }
}

/** In a batch, OpenBao leaves `valid` out for a wrong HMAC. */
const isTrue = (result: unknown): boolean => result === true;

export const encrypt: Operation<string> = {
  methodName: 'transit.encrypt',
  bindsContext: true,
  options: encryptOptions,
  route: 'POST /{+transit}/encrypt/{name}',
  required: ['plaintext'],
  perItem: ['context', 'associated_data', 'key_version'],
  shared: [],
  result: 'ciphertext',
  decode: text,
};

export const decrypt: Operation<Uint8Array> = {
  methodName: 'transit.decrypt',
  options: decryptOptions,
  route: 'POST /{+transit}/decrypt/{name}',
  required: ['ciphertext'],
  perItem: ['context', 'associated_data'],
  shared: [],
  result: 'plaintext',
  decode: bytesOf,
};

export const rewrap: Operation<string> = {
  methodName: 'transit.rewrap',
  options: rewrapOptions,
  route: 'POST /{+transit}/rewrap/{name}',
  required: ['ciphertext'],
  perItem: ['context', 'key_version'],
  shared: [],
  result: 'ciphertext',
  decode: text,
};

export const sign: Operation<string> = {
  methodName: 'transit.sign',
  bindsContext: true,
  options: signOptions,
  route: 'POST /{+transit}/sign/{name}',
  required: ['input'],
  perItem: ['context'],
  shared: [
    'hash_algorithm',
    'prehashed',
    'signature_algorithm',
    'marshaling_algorithm',
    'salt_length',
    'key_version',
  ],
  result: 'signature',
  decode: text,
};

export const verify: Operation<boolean> = {
  methodName: 'transit.verify',
  options: verifyOptions,
  route: 'POST /{+transit}/verify/{name}',
  required: ['input', 'signature'],
  perItem: ['context'],
  shared: ['hash_algorithm', 'prehashed', 'signature_algorithm', 'marshaling_algorithm', 'salt_length'],
  result: 'valid',
  decode: isTrue,
};

export const hmac: Operation<string> = {
  methodName: 'transit.hmac',
  options: hmacOptions,
  route: 'POST /{+transit}/hmac/{name}',
  required: ['input'],
  perItem: [],
  shared: ['algorithm', 'key_version'],
  result: 'hmac',
  decode: text,
};

export const verifyHmac: Operation<boolean> = {
  methodName: 'transit.verifyHmac',
  options: verifyHmacOptions,
  route: 'POST /{+transit}/verify/{name}',
  required: ['input', 'hmac'],
  perItem: [],
  shared: ['algorithm'],
  // OpenBao 2.6 ignores `algorithm` here, and would call a correct HMAC invalid.
  also: ({ algorithm }) => ({ hash_algorithm: algorithm }),
  result: 'valid',
  decode: isTrue,
};
