import type { VaultError } from '../../core/errors.ts';
import type { Secret } from '../../core/secret.ts';
import type { CallOptions } from '../../routes.ts';

/** Bytes, or a string that is encoded as UTF-8. The client does the base64 encoding. */
export type TransitInput = Uint8Array | string | Secret;

export type TransitHash = 'sha1' | `sha${2 | 3}-${224 | 256 | 384 | 512}`;

export interface TransitContext {
  /** Selects the subkey of a key with `derived: true`, for example a tenant. Pass none for other keys. */
  readonly context?: TransitInput | undefined;
}

export interface TransitBinding extends TransitContext {
  /**
   * Data that is authenticated but not encrypted, such as the id of a row. Decryption needs the same value.
   */
  readonly associated_data?: TransitInput | undefined;
}

export interface TransitVersion {
  /** Default: the newest version of the key. */
  readonly key_version?: number | undefined;
}

export interface DecryptOptions extends CallOptions, TransitBinding {}
export interface EncryptOptions extends DecryptOptions, TransitVersion {}
export interface RewrapOptions extends CallOptions, TransitContext, TransitVersion {}

export interface VerifySignatureOptions extends CallOptions, TransitContext {
  /** The hash function. Default `sha2-256`. Ed25519 always uses its own. */
  readonly hash_algorithm?: TransitHash | 'none' | undefined;
  /** Whether the input is already a digest. Use it for large files. */
  readonly prehashed?: boolean | undefined;
  /** The signature scheme for RSA keys. Default `pss`. */
  readonly signature_algorithm?: 'pss' | 'pkcs1v15' | undefined;
  /** The signature encoding for ECDSA keys. Default `asn1`. */
  readonly marshaling_algorithm?: 'asn1' | 'jws' | undefined;
  /** The salt length for RSA with PSS. Default `auto`. */
  readonly salt_length?: 'auto' | 'hash' | number | undefined;
}

export interface SignOptions extends VerifySignatureOptions, TransitVersion {}

export interface VerifyHmacOptions extends CallOptions {
  /** Default `sha2-256`. */
  readonly algorithm?: TransitHash | undefined;
}

export interface HmacOptions extends VerifyHmacOptions, TransitVersion {}

export interface DataKeyOptions extends RewrapOptions {
  /** Default 256. */
  readonly bits?: 128 | 256 | 512 | undefined;
}

export interface DataKey {
  /** The key itself. Not enumerable, so logs and JSON leave it out. */
  readonly plaintext: Uint8Array;
  /** The encrypted key, to store with the data. `decrypt` turns it into the key again. */
  readonly ciphertext: string;
}

/** An array, a generator, a database cursor or a stream of objects. */
export type TransitItems<Item> = Iterable<Item> | AsyncIterable<Item>;

/** The results in the order of the items, each with the item as you passed it. */
export type TransitResults<Item, Value> = AsyncGenerator<
  { readonly item: Item; readonly value: Value },
  void,
  undefined
>;

export interface TransitBatchOptions<Item> {
  /**
   * The maximum number of items in one request. Default 250. Batches are smaller where the server's limits
   * require it. OpenBao rejects JSON with more than 1,000 strings, field names included, so the client splits
   * a batch at 490 values, even on Vault. It splits sooner at 1 MB, or if values have `context` or
   * `associated_data`.
   */
  readonly batchSize?: number | undefined;
  /**
   * The maximum number of concurrent requests. Default 4. The client reads ahead by `batchSize` times
   * `concurrency` items and waits for them, so use single calls for values that arrive slowly.
   */
  readonly concurrency?: number | undefined;
  /**
   * Called for an item that fails, which is then skipped. Without it, the first such item ends the loop with
   * its error.
   */
  readonly onError?: ((error: VaultError, item: Item) => unknown) | undefined;
  /** Called after each batch. */
  readonly onProgress?: ((progress: { readonly done: number; readonly failed: number }) => void) | undefined;
}
