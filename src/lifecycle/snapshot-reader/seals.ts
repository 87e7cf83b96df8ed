import { concatBytes } from '../../core/bytes.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import type { Envelope } from '../../core/envelope.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import { waitFor } from '../../core/wait.ts';
import type { Requester } from '../../routes.ts';
import { asFolder } from '../../secrets/kv/walk-folders.ts';
import { where } from './errors.ts';
import { decrypt, importKey } from './keyring.ts';
import { base64Key, ProtobufMessage, textOf } from './record-parsers.ts';

/** A value that a seal has encrypted. Fields that the seal does not use are empty. */
export interface SealedBlob {
  readonly ciphertext: Uint8Array;
  readonly iv: Uint8Array;
  readonly keyId: string;
  /** The encrypted data key, if the seal uses envelope encryption. */
  readonly wrappedKey: Uint8Array;
  /** The whole protobuf message. */
  readonly bytes: Uint8Array;
}

interface TransitSeal {
  readonly type: 'transit';
  /**
   * A client of the server that hosts the transit key. Permissions: update on `<mount_path>/decrypt/<key_name>`.
   */
  readonly vault: ClientOrSession<Requester>;
  readonly mount_path: string;
  readonly key_name: string;
}

interface StaticSeal {
  readonly type: 'static';
  /** The key that was in use when the snapshot was taken: 32 bytes, either raw or in hex or base64. */
  readonly key: Uint8Array | string | Secret;
}

/**
 * The auto-unseal configuration of a snapshot. For a seal other than transit or static, pass a function that
 * decrypts a blob with your KMS.
 *
 * The function is called two or three times. It must return the plaintext of `ciphertext`, not the data key
 * in `wrappedKey`. A snapshot of the fake with any auto-unseal opens as `static`, and its key is the SHA-256
 * of the seal's `type`, a space, and its `key` if it has one.
 */
export type AutoSeal =
  | TransitSeal
  | StaticSeal
  | ((
      blob: SealedBlob,
      options: { readonly signal: AbortSignal | undefined },
    ) => Uint8Array | Promise<Uint8Array>);

/** Decrypts a blob, or returns `undefined` if the key is wrong. The caller may overwrite the result. */
export type BlobDecryptor = (blob: SealedBlob) => Promise<Uint8Array | undefined>;

export function readBlob(record: string, bytes: Uint8Array): SealedBlob {
  const blob = new ProtobufMessage(record, bytes);
  const key = blob.message(5);
  return {
    ciphertext: blob.bytes(1),
    iv: blob.bytes(2),
    keyId: key.text(3),
    wrappedKey: key.bytes(5),
    bytes,
  };
}

/**
 * Returns a decryptor for a static seal, or for a Shamir seal, whose ciphertext begins with the nonce.
 * Overwrites `bytes`.
 */
export async function keyDecryptor(bytes: Uint8Array): Promise<BlobDecryptor> {
  const key = await importKey(bytes);
  return ({ iv, ciphertext }) => decrypt(key, concatBytes([iv, ciphertext]));
}

/** Validates the option `seal` and returns its decryptor, without sending a request. */
export async function sealDecryptor(seal: AutoSeal, signal: AbortSignal | undefined): Promise<BlobDecryptor> {
  if (typeof seal === 'function') {
    return async blob => {
      const plain = await waitFor(Promise.resolve(seal(blob, { signal })), { signal, where });
      if (!ArrayBuffer.isView(plain))
        throw new InvalidInputError('seal', 'must return the plaintext as a Uint8Array');
      return new Uint8Array(plain);
    };
  }
  if (seal?.type === 'static') return await keyDecryptor(staticKey(seal));
  if (seal?.type === 'transit') return transitDecryptor(seal, signal);
  throw new InvalidInputError(
    'seal',
    'must have the type "transit" or "static", or be a function that decrypts a blob',
  );
}

function staticKey({ key }: StaticSeal): Uint8Array {
  if (ArrayBuffer.isView(key) && key.length === 32) return new Uint8Array(key);
  const given = ArrayBuffer.isView(key) ? textOf(key) : key instanceof Secret ? key.reveal() : String(key);
  const text = given.trim();
  if (base64Key.test(text)) return Uint8Array.fromBase64(text);
  if (/^[0-9a-f]{64}$/i.test(text)) return Uint8Array.fromHex(text);
  throw new InvalidInputError(
    'seal.key',
    'must be the key itself: 32 bytes, or those in hex or base64 as UTF-8',
  );
}

function transitDecryptor(seal: TransitSeal, signal: AbortSignal | undefined): BlobDecryptor {
  const vault = clientOf(seal.vault, 'seal.vault');
  const params = {
    transit: asFolder('seal.mount_path', seal.mount_path),
    name: asFolder('seal.key_name', seal.key_name).slice(0, -1),
  };
  return async ({ ciphertext, keyId }) => {
    try {
      const { body } = await vault.send({
        route: 'POST /{+transit}/decrypt/{name}',
        params,
        body: { ciphertext: textOf(ciphertext) },
        needs: ['data.plaintext'],
        repeat: 'safe',
        signal,
      });
      return Uint8Array.fromBase64((body as Envelope<{ readonly plaintext: string }>).data.plaintext);
    } catch (cause) {
      if (!isVaultError(cause, 'INVALID_REQUEST')) throw cause;
      const advice = `The snapshot needs the key version ${JSON.stringify(keyId)}; check key_name and min_decryption_version`;
      throw new VaultError('INVALID_REQUEST', `${where}: ${cause.message}. ${advice}`, { cause });
    }
  };
}
