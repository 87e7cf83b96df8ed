import type { SealConfig } from '../storage/barrier.ts';

/** PGP keys in base64, and their fingerprints. */
export interface PgpKeys {
  readonly keys: readonly string[];
  readonly fingerprints: readonly string[];
}

/** A rekey (Vault) or root key rotation (OpenBao) in progress. It is immutable, so replace it to change it. */
export interface RekeyAttempt {
  readonly config: SealConfig;
  readonly nonce: string;
  readonly startedMs: number;
  readonly backup: boolean;
  /** One key for each new share, if shares are encrypted. */
  readonly pgp: PgpKeys | undefined;
  readonly verificationRequired: boolean;
  /** The submitted shares of the current unseal key. */
  readonly parts: readonly Uint8Array[];
  /** Set when new shares were issued and must be verified. */
  readonly verification: RekeyVerification | undefined;
}

export interface RekeyVerification {
  readonly nonce: string;
  /** The new shares that were submitted for verification. */
  readonly parts: readonly Uint8Array[];
  readonly unsealKey: Uint8Array;
}

/** A root token that is being generated. */
export interface GenerateRootAttempt {
  readonly nonce: string;
  /** Empty if a PGP key is used. */
  readonly otp: string;
  readonly pgp: PgpKeys | undefined;
  readonly parts: readonly Uint8Array[];
}

export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, index) => byte === b[index]);
}
