import type { Duration } from '../../core/duration.ts';

/** Only OpenBao has `xchacha20-poly1305`. Any other type that your server knows works too. */
export type TransitKeyType =
  | `aes${128 | 256}-gcm96`
  | 'chacha20-poly1305'
  | 'xchacha20-poly1305'
  | 'ed25519'
  | `ecdsa-p${256 | 384 | 521}`
  | `rsa-${2048 | 3072 | 4096}`
  | 'hmac'
  | (string & {});

export interface TransitKeySettings {
  /** Cannot be turned off again. */
  readonly exportable?: boolean | undefined;
  /** Cannot be turned off again. */
  readonly allow_plaintext_backup?: boolean | undefined;
  /** At least an hour; 0 for never. */
  readonly auto_rotate_period?: Duration | undefined;
}

export interface TransitKeyRequest extends TransitKeySettings {
  /** Default `aes256-gcm96`. */
  readonly type?: TransitKeyType | undefined;
  /** Every use needs a `context`, which selects a subkey. */
  readonly derived?: boolean | undefined;
  /** The same plaintext and context always produce the same ciphertext. Needs `derived`. */
  readonly convergent_encryption?: boolean | undefined;
  /** Bytes, for the type `hmac`. */
  readonly key_size?: number | undefined;
}

export interface TransitKeyConfig extends TransitKeySettings {
  /** Older versions no longer decrypt or verify. You can lower it again until you trim the key. */
  readonly min_decryption_version?: number | undefined;
  readonly min_encryption_version?: number | undefined;
  readonly deletion_allowed?: boolean | undefined;
}

export interface TransitPublicKey {
  readonly name: string;
  /** PEM; base64 for Ed25519. */
  readonly public_key: string;
  readonly creation_time: string;
  readonly certificate_chain?: string;
}

export interface TransitKey {
  readonly name: string;
  readonly type: TransitKeyType;
  /** By version: the public key, or for a symmetric key its creation time in seconds since 1970. */
  readonly keys?: Readonly<Record<string, number | TransitPublicKey>>;
  readonly latest_version: number;
  readonly min_available_version: number;
  readonly min_decryption_version: number;
  readonly min_encryption_version: number;
  /** Seconds. */
  readonly auto_rotate_period: number;
  readonly derived: boolean;
  readonly convergent_encryption?: boolean;
  readonly exportable: boolean;
  readonly allow_plaintext_backup: boolean;
  readonly deletion_allowed: boolean;
  readonly imported_key: boolean;
  readonly supports_encryption: boolean;
  readonly supports_decryption: boolean;
  readonly supports_signing: boolean;
  readonly supports_derivation: boolean;
  /** OpenBao. */
  readonly soft_deleted?: boolean;
}
