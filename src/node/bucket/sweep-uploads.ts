import { timeInName } from '../../lifecycle/backups/backup-manifest.ts';
import { type PartialName, readPartialName } from '../files/partial-file.ts';
import type { BucketClient } from './bucket-client.ts';
import { ignoreS3Errors } from './bucket-error.ts';
import { entriesOf, listPages } from './list-pages.ts';
import { abortUpload, type UnfinishedUpload } from './multipart-upload.ts';
import { elementsOf, textOf } from './xml.ts';

interface ListedUpload extends UnfinishedUpload {
  /** Set for the marker of a `MultipartUpload`. */
  readonly marker: PartialName | undefined;
  readonly initiated: string | undefined;
}

/**
 * Aborts abandoned uploads and returns their names. An upload is abandoned if its process on this machine has
 * exited, or if it has received no part for `maxIdleMs`. Only a marker proves that an upload is ours, so the
 * uploads of other programs are kept, whatever their name.
 */
export async function sweepUploads(client: BucketClient, maxIdleMs: number): Promise<string[]> {
  const all = await listUploads(client);
  const removed: string[] = [];
  for (const name of new Set(all.flatMap(({ marker }) => marker?.finalName ?? []))) {
    const markers = all.filter(({ marker }) => marker?.finalName === name);
    const uploads = [...all.filter(upload => upload.name === name), ...markers];
    const ended = markers.every(({ marker }) => marker?.writerExited);
    if (!ended && (await idleMs(client, name, uploads)) < maxIdleMs) continue;
    for (const upload of uploads) await abortUpload(client, upload);
    removed.push(name);
  }
  return removed;
}

/** Lists without a prefix, because MinIO returns nothing if the prefix is a folder. */
async function listUploads(client: BucketClient): Promise<ListedUpload[]> {
  // rclone reports an empty list as `NoSuchUpload`.
  const pages = await listPages(client, 'uploads').catch(ignoreS3Errors('NoSuchUpload'));
  return entriesOf(client, pages ?? '', 'Upload').flatMap(({ name, xml }) => {
    const uploadId = textOf(xml, 'UploadId');
    return uploadId
      ? { name, uploadId, marker: readPartialName(name), initiated: textOf(xml, 'Initiated') }
      : [];
  });
}

/** Returns the time since the last activity of these uploads, by the server's clock. */
async function idleMs(client: BucketClient, of: string, uploads: readonly ListedUpload[]): Promise<number> {
  const timestamps = uploads.flatMap(({ initiated }) => initiated ?? []);
  for (const { name, uploadId } of uploads) {
    const parts = await listPages(client, 'parts', { name, query: { uploadId } }).catch(ignoreS3Errors(404));
    timestamps.push(...elementsOf(parts ?? '', 'LastModified'));
  }
  const times = timestamps.map(Date.parse).filter(Number.isFinite);
  // SeaweedFS does not report when an upload started, so the time in the backup's name is the fallback.
  const lastMs = times.length > 0 ? Math.max(...times) : timeInName(of);
  return lastMs === undefined ? 0 : Math.max(client.serverNowMs() - lastMs, 0);
}
