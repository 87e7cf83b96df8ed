import { VaultError } from '../../core/errors.ts';
import { partialPath } from '../files/partial-file.ts';
import type { BucketClient } from './bucket-client.ts';
import { ignoreS3Errors } from './bucket-error.ts';
import { element, textOf } from './xml.ts';

type Headers = Readonly<Record<string, string>>;

export interface UnfinishedUpload {
  readonly name: string;
  readonly uploadId: string;
}

const permission = 's3:PutObject';
const maxParts = 10_000;

/**
 * A multipart upload. The object is not visible before `complete`.
 *
 * S3 does not record which process an upload belongs to. A second, empty upload is therefore created as a
 * marker, with the process encoded in its name. Unlike an object, this marker is never versioned, locked or
 * listed among the objects.
 */
export class MultipartUpload {
  readonly #client: BucketClient;
  readonly #name: string;
  readonly #signal: AbortSignal;
  readonly #id: Promise<string>;
  /** The uploads that `close` must abort: first the marker, then the upload itself. */
  readonly #unfinished: UnfinishedUpload[] = [];
  readonly #etags: string[] = [];
  #parts = 0;

  constructor(client: BucketClient, name: string, headers: Headers, signal: AbortSignal) {
    this.#client = client;
    this.#name = name;
    this.#signal = signal;
    this.#id = this.#create(partialPath(name), headers).then(() => this.#create(name, headers));
  }

  /** Uploads the next part. Several parts can be in flight at once. */
  async add(body: Uint8Array): Promise<void> {
    const number = ++this.#parts;
    const name = this.#name;
    if (number > maxParts)
      throw new VaultError(
        'SNAPSHOT_NOT_TAKEN',
        `${this.#client.locationOf(name)} needs more than ${maxParts} parts; raise "partBytes"`,
      );
    const query = { partNumber: String(number), uploadId: await this.#id };
    const { response } = await this.#client.send({
      method: 'PUT',
      name,
      query,
      body,
      permission,
      signal: this.#signal,
    });
    this.#etags[number - 1] = response.header('etag') ?? '';
  }

  async complete(headers: Headers): Promise<void> {
    const parts = this.#etags.map(
      (etag, at) => `<Part>${element('PartNumber', at + 1)}${element('ETag', etag)}</Part>`,
    );
    await this.#client.send({
      method: 'POST',
      name: this.#name,
      query: { uploadId: await this.#id },
      headers: { ...headers, 'content-type': 'application/xml' },
      body: `<CompleteMultipartUpload>${parts.join('')}</CompleteMultipartUpload>`,
      permission,
      expects: 'CompleteMultipartUploadResult',
    });
    this.#unfinished.pop();
  }

  /**
   * Aborts whatever is incomplete. The marker is removed last, because the next run needs it if this cleanup
   * fails.
   */
  async close(): Promise<void> {
    await this.#id.catch(() => {});
    for (const upload of this.#unfinished.splice(0).reverse()) await abortUpload(this.#client, upload);
  }

  /**
   * Starts an upload. The request ignores the upload's signal, because an upload whose id never arrives could
   * not be aborted.
   */
  async #create(name: string, headers: Headers): Promise<string> {
    const query = { uploads: '' };
    const { xml } = await this.#client.send({
      method: 'POST',
      name,
      query,
      headers,
      permission: permissionsToCreate(headers),
      expects: 'UploadId',
    });
    const uploadId = textOf(xml, 'UploadId') as string;
    this.#unfinished.push({ name, uploadId });
    return uploadId;
  }
}

/** Aborts an upload and removes its parts. It is not an error if the upload no longer exists. */
export async function abortUpload(client: BucketClient, { name, uploadId }: UnfinishedUpload): Promise<void> {
  await client
    .send({
      method: 'DELETE',
      name,
      query: { uploadId },
      permission: 's3:AbortMultipartUpload',
      cleansUp: true,
    })
    .catch(ignoreS3Errors(404));
}

/** Returns the IAM actions that a new object with these headers needs. */
export function permissionsToCreate(headers: Headers): string {
  return 'x-amz-object-lock-mode' in headers ? `${permission} and s3:PutObjectRetention` : permission;
}
