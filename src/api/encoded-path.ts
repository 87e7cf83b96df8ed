import { decoded, rejectOtherReading } from '../http/request/other-reading.ts';
import type { CallOptions, Requester } from '../routes.ts';
import { isKv2Path } from './check-fields.ts';

/** Rejects a delete, or a change to a secret in KV version 2, if only its path as a URL names something. */
export async function rejectEncodedPath(
  vault: Requester,
  verb: string,
  path: unknown,
  options: CallOptions,
): Promise<void> {
  if (typeof path !== 'string' || !/[%?]/.test(path)) return;
  // Versions are removed by a write, to a path that cannot be read.
  const readable =
    verb === 'delete' || isKv2Path(path) ? path : path.replace(/\/(?:delete|destroy)\//, '/metadata/');
  const isRemoval = verb === 'delete' || readable !== path;
  if (isRemoval || isKv2Path(path))
    await rejectOtherReading(vault, readable, [decoded(readable, isRemoval)], each => [each], options);
}
