import { isVaultError } from '../../core/errors.ts';
import type { CallOptions } from '../../routes.ts';
import type { AnyKvSecret } from '../kv/any-kv.ts';
import { isSame } from '../kv/find-lost-write.ts';
import { Kv2 } from '../kv/kv2.ts';
import type { Kv2Metadata, SecretData } from '../routes.ts';
import { unlessMissing } from '../unless-missing.ts';
import { type Folder, readLive } from './open-folder.ts';

export interface Transfer {
  readonly from: Folder;
  readonly to: Folder;
  readonly overwrite: boolean;
  readonly source: 'keep' | 'delete' | 'purge';
  readonly call: CallOptions;
}

/** Copies one secret, reads the copy back, and only then removes the original. It can be repeated after any step. */
export async function transferSecret(
  transfer: Transfer,
  path: string,
): Promise<'done' | 'skipped' | 'conflict' | 'changed'> {
  const { from, to, overwrite, source, call } = transfer;
  const secret = await readLive(from.kv, path, call);
  if (secret === undefined) return 'skipped';
  const metadata = from.kv instanceof Kv2 ? await unlessMissing(from.kv.readMetadata(path, call)) : undefined;

  const target = to.path + path.slice(from.path.length);
  // Before the data, so that `cas` catches every write after that read.
  const before = to.kv instanceof Kv2 ? await unlessMissing(to.kv.readMetadata(target, call)) : undefined;
  const found = await readLive(to.kv, target, call);
  if (!isSame(found?.data, secret.data)) {
    if (found !== undefined && !overwrite) return 'conflict';
    if (to.kv instanceof Kv2) {
      if (metadata !== undefined && before === undefined) await copySettings(to.kv, target, metadata, call);
      await writeUnlessChanged(to.kv, target, secret.data, { ...call, cas: before?.current_version ?? 0 });
    } else await to.kv.write(target, secret.data, call);
    if (!isSame((await readLive(to.kv, target, call))?.data, secret.data)) return 'conflict';
  }
  return source === 'keep' ? 'done' : await removeOriginal(transfer, path, secret, metadata);
}

async function writeUnlessChanged(
  kv: Kv2,
  path: string,
  data: SecretData,
  call: CallOptions & { cas: number },
): Promise<void> {
  try {
    await kv.write(path, data, call);
  } catch (error) {
    // Reading it back shows whether the other writer stored something else.
    if (!isVaultError(error, 'CHECK_AND_SET_FAILED')) throw error;
  }
}

/** Sends nothing for default settings, so that most copies need no permission to write metadata. */
async function copySettings(kv: Kv2, path: string, metadata: Kv2Metadata, call: CallOptions): Promise<void> {
  const settings = {
    max_versions: metadata.max_versions || undefined,
    cas_required: metadata.cas_required || undefined,
    metadata_cas_required: metadata.metadata_cas_required || undefined,
    delete_version_after: metadata.delete_version_after === '0s' ? undefined : metadata.delete_version_after,
    custom_metadata: metadata.custom_metadata ?? undefined,
  };
  if (Object.values(settings).some(Boolean))
    await kv.writeMetadata(path, { ...settings, metadata_cas: 0 }, call);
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
    // By number: a version that someone writes at this moment stays.
    const versions = Object.keys(metadata?.versions ?? {}).map(Number);
    await kv.delete(path, { ...call, versions });
    // Only after that delete: if Vault crashes while it purges a live secret, every later read of it fails with 500.
    if (source === 'purge') {
      if ((await readLive(kv, path, call)) !== undefined) return 'changed';
      await kv.deleteMetadata(path, call);
    }
  }
  return 'done';
}
