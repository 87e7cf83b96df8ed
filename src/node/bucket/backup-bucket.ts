import { checkNumber } from '../../core/check-number.ts';
import { VaultError } from '../../core/errors.ts';
import { type BackupStore, checkStoredName, isStoredName } from '../../lifecycle/backups/backup-store.ts';
import { expectRequestError } from '../../lifecycle/backups/store-errors.ts';
import { silentMs } from '../files/partial-file.ts';
import { BucketClient } from './bucket-client.ts';
import { BucketObjects } from './bucket-objects.ts';
import { type BackupBucketOptions, checkBucketOptions } from './bucket-options.ts';
import { nameTaken, ObjectWriting } from './object-writing.ts';
import { probeBucket } from './probe-bucket.ts';
import { readObject } from './read-object.ts';
import { sweepUploads } from './sweep-uploads.ts';

/**
 * Keeps backups in a bucket of S3, or of a server with its protocol. An object appears only when its snapshot is verified,
 * and never replaces another. In a bucket with Object Lock, the store also finds backups that someone deleted or wrote over.
 *
 * This call sends nothing. Before its first write, the store tests whether the server obeys conditions, `lock` and
 * `encryption`. If not, that write throws `UNSUPPORTED_BY_SERVER`. Retried: each request and each part, 4 times.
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

  const open = async (name: string): Promise<ObjectWriting> => {
    // Before any write: that would make SeaweedFS create a misspelt bucket.
    if (await objects.has(name)) throw nameTaken(client.placeOf(name));
    // Leftovers must not prevent a backup. `sweep` reports the failure.
    await sweepUploads(client, silentMs).catch(expectRequestError);
    probing ??= probeBucket(objects, options).catch((error: unknown) => {
      probing = undefined;
      throw error;
    });
    await probing;
    return new ObjectWriting(objects, name, options);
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
          `${client.placeOf(name)} is locked; delete it when its lock or legal hold has ended`,
        );
      await objects.delete(name);
    },
    isRetained: async name => await objects.isRetained(checkStoredName(name)),
    sweep: async olderThanMs =>
      await sweepUploads(client, checkNumber('olderThanMs', olderThanMs, { min: 0, max: Infinity })),
  };
}
