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
  /** Whether the key can be exported. It cannot be turned off again. */
  readonly exportable?: boolean | undefined;
  /** Whether the key can be backed up in plaintext. It cannot be turned off again. */
  readonly allow_plaintext_backup?: boolean | undefined;
  /** The time between automatic rotations: at least an hour, or 0 for never. */
  readonly auto_rotate_period?: Duration | undefined;
}

export interface TransitKeyRequest extends TransitKeySettings {
  /** Default `aes256-gcm96`. */
  readonly type?: TransitKeyType | undefined;
  /** Whether every use needs a `context`, from which a subkey is derived. */
  readonly derived?: boolean | undefined;
  /** Whether the same plaintext and context always produce the same ciphertext. It requires `derived`. */
  readonly convergent_encryption?: boolean | undefined;
  /** The key size in bytes, for the type `hmac`. */
  readonly key_size?: number | undefined;
}

export interface TransitKeyConfig extends TransitKeySettings {
  /** The oldest version that can decrypt or verify. You can lower it again until you trim the key. */
  readonly min_decryption_version?: number | undefined;
  readonly min_encryption_version?: number | undefined;
  readonly deletion_allowed?: boolean | undefined;
}

export interface TransitPublicKey {
  readonly name: string;
  /** The public key as PEM, or as base64 for Ed25519. */
  readonly public_key: string;
  readonly creation_time: string;
  readonly certificate_chain?: string;
}

export interface TransitKey {
  readonly name: string;
  readonly type: TransitKeyType;
  /**
   * For each version, the public key or, for a symmetric key, its creation time in seconds since the Unix
   * epoch.
   */
  readonly keys?: Readonly<Record<string, number | TransitPublicKey>>;
  readonly latest_version: number;
  readonly min_available_version: number;
  readonly min_decryption_version: number;
  readonly min_encryption_version: number;
  /** The time between automatic rotations, in seconds. */
  readonly auto_rotate_period: number;
  readonly derived: boolean;
  readonly convergent_encryption?: boolean;
  /** The key size in bytes, for the type `hmac`. */
  readonly key_size?: number;
  readonly exportable: boolean;
  readonly allow_plaintext_backup: boolean;
  readonly deletion_allowed: boolean;
  readonly imported_key: boolean;
  readonly supports_encryption: boolean;
  readonly supports_decryption: boolean;
  readonly supports_signing: boolean;
  readonly supports_derivation: boolean;
  /** OpenBao only. */
  readonly soft_deleted?: boolean;
}
