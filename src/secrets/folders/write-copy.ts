import { isVaultError } from '../../core/errors.ts';
import type { CallOptions } from '../../routes.ts';
import type { AnyKvSecret } from '../kv/any-kv.ts';
import type { Kv2 } from '../kv/kv2.ts';
import { withOptionalCas } from '../kv/kv2-settings.ts';
import type { Kv2Metadata } from '../routes.ts';

/** The newest version of a secret, with the secret's metadata if its engine has version 2. */
export interface StoredSecret {
  readonly secret: AnyKvSecret;
  readonly metadata: Kv2Metadata | undefined;
}

/** Returns `delete_version_after`, if it is set. */
export function lifetimeOf(metadata: Kv2Metadata | undefined): string | undefined {
  return metadata?.delete_version_after === '0s' ? undefined : metadata?.delete_version_after;
}

/**
 * Writes a copy unless someone has written since `before` was read. A new secret also gets the original's
 * settings.
 */
export async function writeCopy(
  { kv, path, before }: { readonly kv: Kv2; readonly path: string; readonly before: Kv2Metadata | undefined },
  { secret, metadata }: StoredSecret,
  call: CallOptions,
): Promise<void> {
  const wanted = before === undefined ? metadata : undefined;
  const lifetime = lifetimeOf(wanted);
  // `delete_version_after` applies only to later writes. If the original version does not expire, it is
  // therefore set after the copy is written.
  const expires = Boolean(secret.metadata?.deletion_time);
  const settings = {
    max_versions: wanted?.max_versions || undefined,
    cas_required: wanted?.cas_required || undefined,
    metadata_cas_required: wanted?.metadata_cas_required || undefined,
    delete_version_after: expires ? lifetime : undefined,
    custom_metadata: wanted?.custom_metadata ?? undefined,
  };
  // Nothing is sent for default settings, so that most copies need no permission to write metadata.
  if (Object.values(settings).some(Boolean))
    await kv.writeMetadata(path, { ...settings, metadata_cas: 0 }, withOptionalCas(call));
  try {
    await kv.write(path, secret.data, { ...call, cas: before?.current_version ?? 0 });
  } catch (error) {
    // Reading it back shows whether the other writer stored something else.
    if (isVaultError(error, 'CHECK_AND_SET_FAILED')) return;
    throw error;
  }
  if (expires || lifetime === undefined) return;
  const metadata_cas = (await kv.readMetadata(path, call)).current_metadata_version;
  await kv.writeMetadata(path, { delete_version_after: lifetime, metadata_cas }, call);
}
