import { VaultError } from '../../core/errors.ts';
import { expectRequestError } from '../../lifecycle/backups/store-errors.ts';
import { ignoreS3Errors, isS3Error } from './bucket-error.ts';
import type { BucketObjects } from './bucket-objects.ts';
import type { BackupBucketOptions } from './bucket-options.ts';
import { MultipartUpload, permissionsToCreate } from './multipart-upload.ts';
import { conditionHeaders, protectionHeaders } from './object-headers.ts';

const content = 'Backups use this object to test the server. It is made again if you delete it.\n';
/** The probe object must stay locked for longer than the probe takes. */
const minLockMs = 600_000;

/**
 * Tests whether the server honors the headers that backups rely on. Some servers accept every header and
 * ignore it.
 *
 * The probe object is left in the bucket and reused. That way, concurrent runs do not interfere with each
 * other, and a bucket that locks every object does not gain a new one with each run.
 *
 * @throws {@link VaultError} `UNSUPPORTED_BY_SERVER`, naming the feature that the server ignores.
 */
export async function probeBucket(objects: BucketObjects, options: BackupBucketOptions): Promise<void> {
  const { lock, encryption, allowUnconditionalWrites } = options;
  const probe = new Probe(objects, {
    ...options,
    lock: lock && { ...lock, forMs: Math.max(lock.forMs, minLockMs) },
  });
  const unsupported = (problem: string): VaultError =>
    new VaultError('UNSUPPORTED_BY_SERVER', `${objects.client.locationOf()}: ${problem}`);

  if (lock && !(await objects.hasObjectLock()))
    throw unsupported(
      'the bucket has no Object Lock, so "lock" would protect nothing; create a bucket with it',
    );
  // The first deletion may succeed because the lock of an earlier probe has expired, so only a second one is
  // proof.
  if (lock && (await probe.canDelete()) && (await probe.canDelete()))
    throw unsupported(
      'the server ignores Object Lock: it deleted a locked object; use another server, or no "lock"',
    );
  await probe.create();
  if (encryption && (await probe.encryption()) !== encryption.type) {
    // The unencrypted probe object is deleted, or the test would still fail after the server is fixed.
    await objects.delete(probe.name).catch(expectRequestError);
    throw unsupported('the server ignores "encryption"; set encryption up there, or leave the option out');
  }
  if (!allowUnconditionalWrites && (await probe.canOverwrite()))
    throw unsupported(
      'the server ignores If-None-Match, so one run could overwrite the backup of another; if only one runs at a time, set "allowUnconditionalWrites"',
    );
}

class Probe {
  /** It cannot collide with a backup, because backup names contain no underscore. */
  readonly name: string;
  readonly #objects: BucketObjects;
  readonly #options: BackupBucketOptions;

  constructor(objects: BucketObjects, options: BackupBucketOptions) {
    this.name = `_probe${options.encryption ? `-${options.encryption.type.replace(':', '-')}` : ''}`;
    this.#objects = objects;
    this.#options = options;
  }

  /**
   * Creates the probe object if it is missing. Credentials that may list only their own folder get a 403 for
   * a missing object.
   */
  async create(): Promise<void> {
    if ((await this.#objects.head(this.name).catch(ignoreS3Errors(403))) === undefined)
      await this.#put().catch(ignoreS3Errors(412));
  }

  async encryption(): Promise<string | undefined> {
    return (await this.#objects.head(this.name))?.header('x-amz-server-side-encryption');
  }

  async canDelete(): Promise<boolean> {
    await this.create();
    return await succeeds(this.#objects.delete(this.name), 400, 403);
  }

  /**
   * Tests both a simple and a multipart upload, because servers implement the condition separately for each.
   */
  async canOverwrite(): Promise<boolean> {
    if (await succeeds(this.#put(), 412)) return true;
    const upload = new MultipartUpload(
      this.#objects.client,
      this.name,
      this.#headers(),
      new AbortController().signal,
    );
    try {
      await upload.add(Buffer.from(content));
      return await succeeds(upload.complete(conditionHeaders(this.#options)), 412);
    } finally {
      await upload.close();
    }
  }

  #put(): Promise<unknown> {
    const headers = { ...this.#headers(), ...conditionHeaders(this.#options) };
    return this.#objects.client.send({
      method: 'PUT',
      name: this.name,
      headers,
      body: content,
      permission: permissionsToCreate(headers),
    });
  }

  #headers(): Record<string, string> {
    return protectionHeaders(this.#options, this.#objects.client.serverNowMs());
  }
}

async function succeeds(work: Promise<unknown>, ...rejectionStatuses: readonly number[]): Promise<boolean> {
  try {
    await work;
    return true;
  } catch (error) {
    if (isS3Error(error, ...rejectionStatuses)) return false;
    throw error;
  }
}
