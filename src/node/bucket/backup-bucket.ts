import { checkNumber } from '../../core/check-number.ts';
import { VaultError } from '../../core/errors.ts';
import { type BackupStore, checkStoredName, isStoredName } from '../../lifecycle/backups/backup-store.ts';
import { expectRequestError } from '../../lifecycle/backups/store-errors.ts';
import { heartbeatTimeoutMs } from '../files/partial-file.ts';
import { BucketClient } from './bucket-client.ts';
import { BucketObjects } from './bucket-objects.ts';
import { type BackupBucketOptions, checkBucketOptions } from './bucket-options.ts';
import { alreadyExistsError, ObjectWriter } from './object-writer.ts';
import { probeBucket } from './probe-bucket.ts';
import { readObject } from './read-object.ts';
import { sweepUploads } from './sweep-uploads.ts';

/**
 * Returns a backup store for a bucket on S3 or an S3-compatible server.
 *
 * An object becomes visible only after its snapshot has been verified, and it never overwrites another
 * object. In a bucket with Object Lock, the store also finds backups that someone has deleted or overwritten,
 * although a delete marker or a newer version hides them from other tools. It recognizes its objects by
 * `x-amz-meta-write-id`, so preserve metadata when you copy them. An archived object, as in Glacier, must be
 * retrieved from that storage class before it can be read.
 *
 * This call sends no requests. Before its first write, the store tests whether the server honors conditional
 * writes, `lock` and `encryption`. If it does not, that write throws `UNSUPPORTED_BY_SERVER`. Retried: each
 * request and each part, up to 4 times.
 *
 * The test leaves an object whose name begins with `_probe`, and its rejected requests appear in the server's
 * log. Credentials that may not delete versions can only check that the bucket reports Object Lock.
 * `rclone serve s3` needs `allowUnconditionalWrites`, and has no Object Lock.
 *
 * Nothing is written to disk, and an interrupted download resumes at the next byte. On a connection slower
 * than 300 kB/s, raise `sinkTimeoutMs` of `takeBackup`. A backup aborts the incomplete uploads of killed
 * runs: at once for this machine, and after 15 idle minutes for another. The store honors `HTTPS_PROXY`,
 * `HTTP_PROXY` and `NO_PROXY`.
 *
 * @throws {@link InvalidInputError} for an option that is invalid or unknown.
 *
 * @example
 * ```ts
 * const store = backupBucket({ bucket: 'example-backups', region: 'eu-west-1' });
 * await takeBackup(vault, store);
 * ```
 */
export function backupBucket(options: BackupBucketOptions): BackupStore {
  checkBucketOptions(options);
  const client = new BucketClient(options);
  const objects = new BucketObjects(client, options.lock !== undefined);
  let probing: Promise<void> | undefined;

  const open = async (name: string): Promise<ObjectWriter> => {
    // This read comes before any write, because a write makes SeaweedFS create a misspelled bucket.
    if (await objects.has(name)) throw alreadyExistsError(client.locationOf(name));
    // A failure to remove abandoned uploads must not prevent a backup. `sweep` reports that failure.
    await sweepUploads(client, heartbeatTimeoutMs).catch(expectRequestError);
    probing ??= probeBucket(objects, options).catch((error: unknown) => {
      probing = undefined;
      throw error;
    });
    await probing;
    return new ObjectWriter(objects, name, options);
  };

  return {
    list: async () => await objects.names(isStoredName),
    put(name) {
      checkStoredName(name);
      return { open: () => open(name) };
    },
    async *read(name) {
      yield* readObject(objects, checkStoredName(name));
    },
    async delete(name) {
      if (await objects.isRetained(checkStoredName(name)))
        throw new VaultError(
          'INVALID_REQUEST',
          `${client.locationOf(name)} is locked; delete it when its lock or legal hold has ended`,
        );
      await objects.delete(name);
    },
    isRetained: async name => await objects.isRetained(checkStoredName(name)),
    sweep: async olderThanMs =>
      await sweepUploads(client, checkNumber('olderThanMs', olderThanMs, { min: 0, max: Infinity })),
  };
}
