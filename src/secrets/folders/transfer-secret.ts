import { InvalidInputError } from '../../core/errors.ts';
import { changesText, isSame, losesPrecision } from '../../core/json.ts';
import type { CallOptions } from '../../routes.ts';
import type { AnyKvSecret } from '../kv/any-kv.ts';
import { Kv2 } from '../kv/kv2.ts';
import type { Kv2Metadata } from '../routes.ts';
import { unlessMissing } from '../unless-missing.ts';
import { differencesOf, lacksCustomMetadata } from './compare-copy.ts';
import { type Folder, readLive } from './open-folder.ts';
import { writeCopy } from './write-copy.ts';

export interface Transfer {
  readonly from: Folder;
  readonly to: Folder;
  readonly overwrite: boolean;
  readonly source: 'keep' | 'delete' | 'purge';
  readonly call: CallOptions;
}

/**
 * Copies one secret, reads the copy back, and only then removes the original. It can be retried after any
 * step.
 */
export async function transferSecret(
  transfer: Transfer,
  path: string,
  onDifference: (text: string) => void,
): Promise<'done' | 'skipped' | 'conflict' | 'changed'> {
  const { from, to, overwrite, source } = transfer;
  // KV version 1 stores the text of a number.
  const call = { ...transfer.call, keepsDigits: to.kv instanceof Kv2 ? losesPrecision : changesText };
  const secret = await readLive(from.kv, path, call);
  if (secret === undefined) return 'skipped';
  const metadata = await metadataOf(from, path, call);
  const original = { secret, metadata };

  const target = to.path + path.slice(from.path.length);
  // The metadata is read before the data, so that `cas` detects every write after the data was read.
  const before = await metadataOf(to, target, call);
  let found = await readLive(to.kv, target, call);
  if (!isSame(found?.data, secret.data)) {
    if (found !== undefined && !overwrite) return 'conflict';
    const copying = { ...call, isCopy: true };
    if (to.kv instanceof Kv2) await writeCopy({ kv: to.kv, path: target, before }, original, copying);
    else await to.kv.write(target, secret.data, copying);
    found = await readLive(to.kv, target, call);
  }
  if (found === undefined || !isSame(found.data, secret.data)) return 'conflict';

  // A secret that is new at a KV v2 target was given the settings of the original.
  const copy = { secret: found, metadata: to.kv instanceof Kv2 ? (before ?? metadata) : undefined };
  if (source === 'purge' && lacksCustomMetadata(original, copy))
    throw new InvalidInputError(
      'purge',
      'would remove custom_metadata that the target lacks; copy or clear it, or move without "purge"',
    );
  for (const text of differencesOf(original, copy)) onDifference(text);
  return source === 'keep' ? 'done' : await removeOriginal({ ...transfer, call }, path, secret, metadata);
}

async function metadataOf({ kv }: Folder, path: string, call: CallOptions): Promise<Kv2Metadata | undefined> {
  return kv instanceof Kv2 ? await unlessMissing(kv.readMetadata(path, call)) : undefined;
}

async function removeOriginal(
  { from: { kv }, source, call }: Transfer,
  path: string,
  copied: AnyKvSecret,
  metadata: Kv2Metadata | undefined,
): Promise<'done' | 'changed'> {
  if (!isSame(await readLive(kv, path, call), copied)) return 'changed';
  if (!(kv instanceof Kv2)) await kv.delete(path, call);
  else {
    // Versions are deleted by number, so that one that somebody writes at this moment survives.
    const versions = Object.keys(metadata?.versions ?? {}).map(Number);
    await kv.delete(path, { ...call, versions });
    // The purge must follow the soft delete: if Vault crashes while it purges a live secret, every later read
    // of that secret fails with 500.
    if (source === 'purge') {
      if ((await readLive(kv, path, call)) !== undefined) return 'changed';
      await kv.deleteMetadata(path, call);
    }
  }
  return 'done';
}
