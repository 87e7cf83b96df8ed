import { checkNumber } from '../../core/check-number.ts';
import { VaultError } from '../../core/errors.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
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
 * Returns a backup store for a bucket on S3 or an S3-compatible server. This call sends no requests.
 *
 * An object becomes visible only after its snapshot has been verified, and it never overwrites another
 * object.
 *
 * Do not let the cluster that you back up issue the bucket's credentials or act as its KMS, or you lose the
 * backups together with the cluster.
 *
 * See `docs/backup.md#back-up-to-s3`.
 *
 * Retries: each request and each part, up to 4 times.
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
  rejectExtra('backupBucket', arguments[1]);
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
