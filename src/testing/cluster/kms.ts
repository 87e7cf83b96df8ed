import { createHash } from 'node:crypto';

/** The `seal` block of a server's configuration. The fake also simulates the KMS. */
export interface FakeSeal {
  /** `shamir`, or a type of auto-unseal such as `transit` or `awskms`. */
  readonly type: string;
  /** The name of the KMS key. All fakes with the same type and key name share one key. */
  readonly key?: string;
}

export const shamir: FakeSeal = { type: 'shamir' };

/** The key that the KMS holds. A Shamir seal has none. */
export function kmsKey({ type, key = '' }: FakeSeal): Uint8Array | undefined {
  return type === 'shamir' ? undefined : createHash('sha256').update(`${type} ${key}`).digest();
}
