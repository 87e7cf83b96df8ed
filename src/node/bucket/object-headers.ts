import type { BackupBucketOptions } from './bucket-options.ts';

/**
 * Marks an object as written by this store. Its value identifies the write, so that success can be verified
 * after a lost response.
 */
export const idHeader = 'x-amz-meta-write-id';

/** Returns the headers that encrypt and lock a new object. */
export function protectionHeaders(
  { encryption, lock }: BackupBucketOptions,
  nowMs: number,
): Record<string, string> {
  return {
    ...(encryption && { 'x-amz-server-side-encryption': encryption.type }),
    ...(encryption?.keyId && { 'x-amz-server-side-encryption-aws-kms-key-id': encryption.keyId }),
    ...(lock && {
      'x-amz-object-lock-mode': lock.mode,
      // One second is added because `nowMs` comes from a Date header, which is rounded down.
      'x-amz-object-lock-retain-until-date': new Date(
        Math.ceil((nowMs + lock.forMs) / 1000 + 1) * 1000,
      ).toISOString(),
    }),
  };
}

/** Returns the header that makes the server reject a write to an existing name. */
export function conditionHeaders({ allowUnconditionalWrites }: BackupBucketOptions): Record<string, string> {
  return allowUnconditionalWrites ? {} : { 'if-none-match': '*' };
}
