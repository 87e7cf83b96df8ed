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
 * Removes the uploads of processes of this machine that have ended, and those that got no part for `silentMs`. Only a
 * marker proves that an upload is ours, so those of other programs stay, whatever their name. Returns the names.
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

/** Asks without a prefix: with a folder as prefix, MinIO lists nothing. */
async function listUploads(client: BucketClient): Promise<Listed[]> {
  const pages = await listPages(client, 'uploads').catch(unlessAnswered('NoSuchUpload')); // rclone's empty list
  return entriesOf(client, pages ?? '', 'Upload').flatMap(({ name, xml }) => {
    const uploadId = textOf(xml, 'UploadId');
    return uploadId
      ? { name, uploadId, marker: readPartialName(name), initiated: textOf(xml, 'Initiated') }
      : [];
  });
}

/** The time since the last sign of life, by the server's clock. */
async function silenceMs(client: BucketClient, of: string, uploads: readonly Listed[]): Promise<number> {
  const signs = uploads.flatMap(({ initiated }) => initiated ?? []);
  for (const { name, uploadId } of uploads) {
    const parts = await listPages(client, 'parts', { name, query: { uploadId } }).catch(unlessAnswered(404));
    signs.push(...elementsOf(parts ?? '', 'LastModified'));
  }
  const times = signs.map(Date.parse).filter(Number.isFinite);
  // SeaweedFS does not say when an upload began.
  const lastMs = times.length > 0 ? Math.max(...times) : timeInName(of);
  return lastMs === undefined ? 0 : Math.max(client.serverNowMs() - lastMs, 0);
}
