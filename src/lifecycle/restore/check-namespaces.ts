import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/query-nodes.ts';
import { VaultError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { forceWarning } from './key-change.ts';

/**
 * Checks that the namespaces whose keyrings the restore replaces are sealed. The leader would go on encrypting
 * the writes to an unsealed one with a key that is no longer in storage, before anybody could seal it.
 *
 * @throws {@link VaultError} `RESTORE_NOT_APPLIED` if one is unsealed, or without `force` if that is unknown.
 */
export async function expectSealedNamespaces(
  leader: VaultClient,
  uuids: readonly string[],
  force: boolean,
  signal: AbortSignal | undefined,
): Promise<void> {
  if (uuids.length === 0) return;
  const listed = await optionalRequest(
    leader,
    (node, call) => node.read('sys/namespaces', { scan: true }, call),
    signal,
  );
  const { key_info } = propertiesOf(listed?.data);
  const namespaces = Object.values(propertiesOf(key_info)).map(propertiesOf);
  for (const uuid of uuids) {
    const path = namespaces.find(namespace => namespace.uuid === uuid)?.path;
    const sealed = typeof path === 'string' ? await isSealed(leader, path, signal) : undefined;
    if (sealed ?? force) continue;
    throw new VaultError(
      'RESTORE_NOT_APPLIED',
      `restoreSnapshot: later writes to the namespace ${path ?? `with the UUID ${uuid}`} could be lost; nothing was changed. ` +
        'The snapshot has other keys for its seal, as from before a rotation, and the leader would go on using the current ones. ' +
        `Have its key shares ready, seal that namespace, and ${sealed === false ? 'retry the restore' : `set "force", since its seal status cannot be read. ${forceWarning}`}`,
    );
  }
}

function isSealed(
  leader: VaultClient,
  path: string,
  signal: AbortSignal | undefined,
): Promise<boolean | undefined> {
  // The parent manages the seal of a namespace.
  const [, parent = '', name] = /^(.*\/)?([^/]+)\/$/.exec(path) ?? [];
  return optionalRequest(
    leader,
    async (node, call) => {
      const { sealed } = propertiesOf(
        (await node.read(`${parent}sys/namespaces/${name}/seal-status`, {}, call))?.data,
      );
      return typeof sealed === 'boolean' ? sealed : undefined;
    },
    signal,
  );
}
