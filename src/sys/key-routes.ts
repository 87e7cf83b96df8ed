import type { Duration } from '../core/duration.ts';
import type { Envelope } from '../core/envelope.ts';
import type { Secret } from '../core/secret.ts';

/** How many new key shares to create, and how many of them are needed to unseal. */
export interface RekeyRequest {
  /** 1 to 255. */
  readonly secret_shares: number;
  /** 1 only when `secret_shares` is 1. */
  readonly secret_threshold: number;
  /** Binary public keys in base64, one for each share. */
  readonly pgp_keys?: readonly string[] | undefined;
  /** Also keeps the encrypted shares on the server, until you delete them. Only with `pgp_keys`. */
  readonly backup?: boolean | undefined;
  /** The old shares stay valid until you have sent enough new ones to `verify`. */
  readonly require_verification?: boolean | undefined;
}

/** The state of a rekey. Servers omit fields that do not apply. */
export interface RekeyStatus {
  readonly started: boolean;
  readonly nonce?: string;
  /** Threshold of the new scheme. */
  readonly t: number;
  /** Shares of the new scheme. */
  readonly n: number;
  readonly progress?: number;
  /** How many of the current shares the rekey needs. */
  readonly required: number;
  readonly pgp_fingerprints?: readonly string[] | null;
  readonly backup?: boolean;
  readonly verification_required?: boolean;
  /** Not empty while the new shares wait for their verification. */
  readonly verification_nonce?: string;
  /**
   * The new shares. Present only when recovery keys are created for the first time, which needs no
   * authorization. Keep them secret.
   */
  readonly keys?: readonly string[];
  readonly keys_base64?: readonly string[];
}

export interface KeyPartRequest {
  /** A key share, hex or base64. */
  readonly key: string | Secret;
  /** The nonce of the attempt. */
  readonly nonce: string;
}

/** The new shares, from the response to the last submitted share. There is no other copy. */
export interface RekeyResult {
  readonly complete: true;
  readonly nonce: string;
  /** The new shares in lower-case hex, or encrypted with the PGP keys. Keep them secret. */
  readonly keys: readonly string[];
  /** The same shares in base64. Keep them secret. */
  readonly keys_base64: readonly string[];
  readonly pgp_fingerprints: readonly string[] | null;
  readonly backup: boolean;
  readonly verification_required: boolean;
  readonly verification_nonce?: string;
}

/** The response to a submitted share: the new shares, or how many shares are still needed. */
export type RekeyUpdate = RekeyResult | (RekeyStatus & { readonly complete?: undefined });

export interface RekeyVerifyStatus {
  readonly nonce: string;
  readonly started: boolean;
  readonly t: number;
  readonly n: number;
  readonly progress: number;
  readonly complete?: undefined;
}

export type RekeyVerifyUpdate = RekeyVerifyStatus | { readonly nonce: string; readonly complete: true };

/**
 * Encrypted new shares that a rekey with `backup` left on the server, by the fingerprint of their PGP key.
 */
export interface RekeyBackup {
  readonly nonce: string;
  readonly keys: Readonly<Record<string, readonly string[]>>;
  readonly keys_base64: Readonly<Record<string, readonly string[]>>;
}

/** When the server rotates the encryption key automatically. */
export interface KeyringConfig {
  readonly enabled: boolean;
  /** Rotates the key after this many encryptions. */
  readonly max_operations: number;
  /** Rotates the key at this interval. 0 means never. */
  readonly interval: Duration;
}

export interface GenerateRootRequest {
  /**
   * A one-time password with the length in `otp_length`. If you pass neither it nor `pgp_key`, the server
   * generates one.
   */
  readonly otp?: string | Secret | undefined;
  /** A binary public key in base64. */
  readonly pgp_key?: string | undefined;
}

/** The state of an attempt to generate a root token. Servers omit fields that do not apply. */
export interface GenerateRootStatus {
  readonly started: boolean;
  readonly nonce?: string;
  readonly progress: number;
  /** How many key shares the attempt needs. */
  readonly required: number;
  readonly complete: boolean;
  /**
   * The token, encoded with the one-time password or encrypted with the PGP key. Together with the password
   * it reveals the token, so keep it secret.
   */
  readonly encoded_token?: string;
  readonly pgp_fingerprint?: string;
  /**
   * The one-time password. Present only in the response to `start`, and only if the server generated it. Keep
   * it secret.
   */
  readonly otp?: string;
  readonly otp_length?: number;
}

/**
 * Routes that create key shares and root tokens. Where Vault and OpenBao have different paths, both are here.
 */
export interface KeyRoutes {
  'GET /sys/rekey/init': { reply: RekeyStatus };
  'POST /sys/rekey/init': { body: RekeyRequest; reply: RekeyStatus };
  'DELETE /sys/rekey/init': { body?: { readonly nonce?: string | undefined }; reply: undefined };
  'POST /sys/rekey/update': { body: KeyPartRequest; reply: RekeyUpdate };
  'GET /sys/rekey/verify': { reply: RekeyVerifyStatus };
  'POST /sys/rekey/verify': { body: KeyPartRequest; reply: RekeyVerifyUpdate };
  'DELETE /sys/rekey/verify': { reply: RekeyVerifyStatus };
  'GET /sys/rekey/backup': { reply: Envelope<RekeyBackup> };
  'DELETE /sys/rekey/backup': { reply: undefined };

  'GET /sys/rekey-recovery-key/init': { reply: RekeyStatus };
  'POST /sys/rekey-recovery-key/init': { body: RekeyRequest; reply: RekeyStatus };
  'DELETE /sys/rekey-recovery-key/init': { body?: { readonly nonce?: string | undefined }; reply: undefined };
  'POST /sys/rekey-recovery-key/update': { body: KeyPartRequest; reply: RekeyUpdate };
  'GET /sys/rekey-recovery-key/verify': { reply: RekeyVerifyStatus };
  'POST /sys/rekey-recovery-key/verify': { body: KeyPartRequest; reply: RekeyVerifyUpdate };
  'DELETE /sys/rekey-recovery-key/verify': { reply: RekeyVerifyStatus };

  /**
   * OpenBao: creates a new root key for the same shares. OpenBao 2.4.0 to 2.5.1 lose all shares when this is
   * called.
   */
  'POST /sys/rotate/root': { reply: undefined };
  'GET /sys/rotate/root/init': { reply: Envelope<RekeyStatus> };
  'POST /sys/rotate/root/init': { body: RekeyRequest; reply: Envelope<RekeyStatus> };
  'DELETE /sys/rotate/root/init': { reply: undefined };
  'POST /sys/rotate/root/update': { body: KeyPartRequest; reply: Envelope<RekeyUpdate> };
  'GET /sys/rotate/root/verify': { reply: Envelope<RekeyVerifyStatus> };
  'POST /sys/rotate/root/verify': { body: KeyPartRequest; reply: Envelope<RekeyVerifyUpdate> };
  'DELETE /sys/rotate/root/verify': { reply: Envelope<RekeyVerifyStatus> };
  'GET /sys/rotate/root/backup': { reply: Envelope<RekeyBackup> };
  'DELETE /sys/rotate/root/backup': { reply: undefined };

  'GET /sys/rotate/recovery/init': { reply: Envelope<RekeyStatus> };
  'POST /sys/rotate/recovery/init': { body: RekeyRequest; reply: Envelope<RekeyStatus> };
  'DELETE /sys/rotate/recovery/init': { reply: undefined };
  'POST /sys/rotate/recovery/update': { body: KeyPartRequest; reply: Envelope<RekeyUpdate> };
  'GET /sys/rotate/recovery/verify': { reply: Envelope<RekeyVerifyStatus> };
  'POST /sys/rotate/recovery/verify': { body: KeyPartRequest; reply: Envelope<RekeyVerifyUpdate> };
  'DELETE /sys/rotate/recovery/verify': { reply: Envelope<RekeyVerifyStatus> };

  'POST /sys/rotate': { reply: undefined };
  'GET /sys/rotate/config': { reply: Envelope<KeyringConfig> };
  'POST /sys/rotate/config': {
    body: { readonly [Key in keyof KeyringConfig]?: KeyringConfig[Key] | undefined };
    reply: undefined;
  };

  'GET /sys/generate-root/attempt': { reply: GenerateRootStatus };
  'POST /sys/generate-root/attempt': { body: GenerateRootRequest; reply: GenerateRootStatus };
  'DELETE /sys/generate-root/attempt': { reply: undefined };
  'POST /sys/generate-root/update': { body: KeyPartRequest; reply: GenerateRootStatus };

  'GET /sys/generate-root-token/attempt': { reply: Envelope<GenerateRootStatus> };
  'POST /sys/generate-root-token/attempt': { body: GenerateRootRequest; reply: Envelope<GenerateRootStatus> };
  'DELETE /sys/generate-root-token/attempt': { reply: undefined };
  'POST /sys/generate-root-token/update': { body: KeyPartRequest; reply: Envelope<GenerateRootStatus> };

  'POST /sys/decode-token': {
    body: { readonly encoded_token: string; readonly otp: string };
    reply: Envelope<{ readonly token: string }>;
  };
}
