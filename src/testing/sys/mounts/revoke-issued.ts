import type { Mount } from '../../records/mount.ts';
import { revokePrefix } from '../../server/revoke-prefix.ts';
import type { ServerCore } from '../../server/server-core.ts';
import { ErrorResponse } from '../../wire/server-error.ts';

/**
 * Revokes what a mount has issued, before it is disabled or moved. If the engine cannot revoke a lease, this returns the
 * error, and the mount stays tainted until another attempt succeeds.
 */
export function revokeIssued(core: ServerCore, mount: Mount): ErrorResponse | undefined {
  try {
    revokePrefix(core, mount.path, { mayFail: true, tainted: true });
    return undefined;
  } catch (error) {
    if (!(error instanceof ErrorResponse)) throw error;
    core.mounts.put({ ...mount, tainted: true });
    return error;
  }
}
