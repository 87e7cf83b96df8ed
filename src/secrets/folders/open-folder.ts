import type { Envelope } from '../../core/envelope.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { CallOptions, Requester } from '../../routes.ts';
import type { AnyKvSecret } from '../kv/any-kv.ts';
import { Kv1 } from '../kv/kv1.ts';
import { Kv2 } from '../kv/kv2.ts';
import { mountPrefix } from '../kv/mount-prefix.ts';
import { asFolder, type WalkOptions, walkFolders } from '../kv/walk-folders.ts';
import { unlessMissing } from '../unless-missing.ts';

/** A folder in a mount that is known to be a KV engine. */
export interface Folder {
  readonly kv: Kv1 | Kv2;
  /** Identifies the engine, whichever client or namespace it was reached through. */
  readonly uuid: string;
  /** The path with a trailing slash, or `''` for the root of the mount. */
  readonly path: string;
}

interface Mount {
  readonly path: string;
  readonly type: string;
  readonly uuid: string;
  readonly options: { readonly version?: string } | null;
}

/**
 * Looks up the mount and verifies that it is a KV engine. In other engines, a read can create credentials and
 * a delete can remove a key.
 *
 * @param prefix - Goes before `mount` and `path` in messages.
 */
export async function openFolder(
  vault: Requester,
  place: { readonly mount: string; readonly path?: string | undefined },
  options: CallOptions,
  prefix = '',
): Promise<Folder> {
  const { signal, timeoutMs } = options;
  const mount = asFolder(`${prefix}mount`, place.mount);
  const path = asFolder(`${prefix}path`, place.path ?? '');
  const route = 'GET /sys/internal/ui/mounts/{+mount}';
  const { body } = await vault.send({ route, params: { mount }, needs: ['data.uuid'], signal, timeoutMs });
  const found = (body as Envelope<Mount>).data;
  if (found.type !== 'kv' && found.type !== 'generic')
    throw new InvalidInputError(`${prefix}mount`, `is an engine of type ${found.type}, not KV`);
  if (mountPrefix(mount, found.path) !== mount)
    throw new InvalidInputError(
      `${prefix}mount`,
      'must be only the path of the engine; pass a folder as "path", and a namespace to withNamespace',
    );
  return {
    kv: found.options?.version === '2' ? new Kv2(vault, mount) : new Kv1(vault, mount),
    uuid: found.uuid,
    path,
  };
}

/** Returns the sorted paths of all secrets below a folder. */
export async function pathsIn({ kv, path }: Folder, options: WalkOptions): Promise<string[]> {
  const paths: string[] = [];
  for await (const found of walkFolders(path, options, (folder, call) => kv.list(folder, call)))
    paths.push(found);
  return paths.sort();
}

/** Returns the newest data of a secret, unless it is missing or deleted. */
export function readLive(kv: Kv1 | Kv2, path: string, call: CallOptions): Promise<AnyKvSecret | undefined> {
  return unlessMissing<AnyKvSecret>(
    kv instanceof Kv2 ? kv.get(path, call) : kv.read(path, call).then(data => ({ data })),
  );
}
