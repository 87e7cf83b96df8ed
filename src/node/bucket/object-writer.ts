import { randomUUID } from 'node:crypto';
import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { abortedError } from '../../core/on-abort.ts';
import { expectRequestError } from '../../lifecycle/backups/store-errors.ts';
import type { SnapshotWriting } from '../../lifecycle/snapshots/snapshot-sink.ts';
import { isS3Error } from './bucket-error.ts';
import type { BucketObjects } from './bucket-objects.ts';
import type { BackupBucketOptions } from './bucket-options.ts';
import { MultipartUpload, permissionsToCreate } from './multipart-upload.ts';
import { conditionHeaders, idHeader, protectionHeaders } from './object-headers.ts';

/** One buffer is filled while the others are uploaded. */
const maxBuffers = 4;

/**
 * Buffers chunks into parts, and creates the object on `commit`. Data that fits into one part is uploaded
 * with a single request.
 */
export class ObjectWriter implements SnapshotWriting {
  readonly #objects: BucketObjects;
  readonly #name: string;
  readonly #options: BackupBucketOptions;
  readonly #id = randomUUID();
  readonly #discarded = new AbortController();
  /** The parts in flight. Each resolves with its buffer, which can then be reused. */
  readonly #inFlight: Promise<Uint8Array>[] = [];
  #buffer: Uint8Array;
  #filled = 0;
  #upload: MultipartUpload | undefined;
  #publishing: Promise<void> | undefined;

  constructor(objects: BucketObjects, name: string, options: BackupBucketOptions) {
    this.#objects = objects;
    this.#name = name;
    this.#options = options;
    this.#buffer = new Uint8Array(options.partBytes ?? 8 << 20);
  }

  async write(chunk: Uint8Array): Promise<void> {
    for (let at = 0; at < chunk.length;) {
      if (this.#filled === this.#buffer.length) {
        this.#sendPart();
        if (this.#inFlight.length < maxBuffers) this.#buffer = new Uint8Array(this.#filled);
        else this.#buffer = await this.#freeBuffer();
        this.#filled = 0;
      }
      const fitting = chunk.subarray(at, at + this.#buffer.length - this.#filled);
      this.#buffer.set(fitting, this.#filled);
      this.#filled += fitting.length;
      at += fitting.length;
    }
  }

  async commit(): Promise<string> {
    if (this.#upload !== undefined) this.#sendPart();
    await Promise.all(this.#inFlight);
    this.#throwIfDiscarded();
    this.#publishing = this.#publish();
    await this.#publishing;
    // The object exists, so a failure to remove the marker is ignored. A later run removes it.
    await this.#upload?.close().catch(expectRequestError);
    return this.#location;
  }

  async discard(reason: unknown): Promise<void> {
    this.#discarded.abort();
    const [published] = await Promise.allSettled([this.#publishing, ...this.#inFlight]);
    await this.#upload?.close();
    if (this.#publishing === undefined) return;
    // If the commit succeeded and was only too slow, the object is kept, because the error tells the caller
    // to check for it.
    const unwanted = published.status === 'rejected' || isVaultError(reason, 'ABORTED');
    if (unwanted && (await this.#isOurs())) await this.#objects.delete(this.#name);
  }

  get #location(): string {
    return this.#objects.client.locationOf(this.#name);
  }

  #sendPart(): void {
    this.#throwIfDiscarded();
    const buffer = this.#buffer;
    this.#upload ??= new MultipartUpload(
      this.#objects.client,
      this.#name,
      this.#headers(),
      this.#discarded.signal,
    );
    const sent = this.#upload.add(buffer.subarray(0, this.#filled)).then(() => buffer);
    // A failure is thrown by a later `write` or `commit`.
    sent.catch(() => {});
    this.#inFlight.push(sent);
  }

  /** A part that failed stays in the queue, so that no commit can succeed without it. */
  async #freeBuffer(): Promise<Uint8Array> {
    const buffer = (await this.#inFlight[0]) as Uint8Array;
    void this.#inFlight.shift();
    return buffer;
  }

  async #publish(): Promise<void> {
    const condition = conditionHeaders(this.#options);
    try {
      if (this.#upload !== undefined) return await this.#upload.complete(condition);
      const headers = { ...this.#headers(), ...condition };
      const body = this.#buffer.subarray(0, this.#filled);
      await this.#objects.client.send({
        method: 'PUT',
        name: this.#name,
        headers,
        body,
        permission: permissionsToCreate(headers),
      });
    } catch (error) {
      if (isS3Error(error, 404, 412) && (await this.#isOurs())) return;
      throw isS3Error(error, 412) ? alreadyExistsError(this.#location) : error;
    }
  }

  async #isOurs(): Promise<boolean> {
    return (await this.#objects.head(this.#name))?.header(idHeader) === this.#id;
  }

  #headers(): Record<string, string> {
    return { ...protectionHeaders(this.#options, this.#objects.client.serverNowMs()), [idHeader]: this.#id };
  }

  #throwIfDiscarded(): void {
    if (this.#discarded.signal.aborted) throw abortedError(this.#discarded.signal, this.#location);
  }
}

export function alreadyExistsError(location: string): InvalidInputError {
  return new InvalidInputError('name', `${location} already exists; a backup is never overwritten`);
}
