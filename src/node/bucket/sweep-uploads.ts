import { timeInName } from '../../lifecycle/backups/backup-manifest.ts';
import { type PartialName, readPartialName } from '../files/partial-file.ts';
import type { BucketClient } from './bucket-client.ts';
import { unlessAnswered } from './bucket-error.ts';
import { entriesOf, listPages } from './list-pages.ts';
import { abortUpload, type UnfinishedUpload } from './multipart-upload.ts';
import { elementsOf, textOf } from './xml.ts';

interface Listed extends UnfinishedUpload {
  /** Set for the marker of a `MultipartUpload`. */
  readonly marker: PartialName | undefined;
  readonly initiated: string | undefined;
}

/**
 * Aborts abandoned uploads and returns their names. An upload is abandoned if its process on this machine has
 * exited, or if it has received no part for `maxIdleMs`. Only a marker proves that an upload is ours, so the
 * uploads of other programs are kept, whatever their name.
 */
export async function sweepUploads(client: BucketClient, silentMs: number): Promise<string[]> {
  const all = await listUploads(client);
  const removed: string[] = [];
  for (const name of new Set(all.flatMap(({ marker }) => marker?.of ?? []))) {
    const markers = all.filter(({ marker }) => marker?.of === name);
    const uploads = [...all.filter(upload => upload.name === name), ...markers];
    const ended = markers.every(({ marker }) => marker?.ended);
    if (!ended && (await silenceMs(client, name, uploads)) < silentMs) continue;
    for (const upload of uploads) await abortUpload(client, upload);
    removed.push(name);
  }
  return removed;
}

/** Lists without a prefix, because MinIO returns nothing if the prefix is a folder. */
async function listUploads(client: BucketClient): Promise<Listed[]> {
  // rclone reports an empty list as `NoSuchUpload`.
  const pages = await listPages(client, 'uploads').catch(unlessAnswered('NoSuchUpload'));
  return entriesOf(client, pages ?? '', 'Upload').flatMap(({ name, xml }) => {
    const uploadId = textOf(xml, 'UploadId');
    return uploadId
      ? { name, uploadId, marker: readPartialName(name), initiated: textOf(xml, 'Initiated') }
      : [];
  });
}

/** Returns the time since the last activity of these uploads, by the server's clock. */
async function silenceMs(client: BucketClient, of: string, uploads: readonly Listed[]): Promise<number> {
  const signs = uploads.flatMap(({ initiated }) => initiated ?? []);
  for (const { name, uploadId } of uploads) {
    const parts = await listPages(client, 'parts', { name, query: { uploadId } }).catch(unlessAnswered(404));
    signs.push(...elementsOf(parts ?? '', 'LastModified'));
  }
  const times = signs.map(Date.parse).filter(Number.isFinite);
  // SeaweedFS does not report when an upload started, so the time in the backup's name is the fallback.
  const lastMs = times.length > 0 ? Math.max(...times) : timeInName(of);
  return lastMs === undefined ? 0 : Math.max(client.serverNowMs() - lastMs, 0);
}
