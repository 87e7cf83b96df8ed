import type { VaultClient } from '../../client.ts';
import { onActiveNode } from '../../cluster/active-node.ts';
import { longWait } from '../../cluster/long-wait.ts';
import { isVaultError } from '../../core/errors.ts';
import { ServerError } from '../../http/errors/error-from-response.ts';
import type { MountInfo, MountTable } from '../../sys/routes.ts';
import type { UpgradeRun } from './upgrade-run.ts';

export interface Mount extends MountInfo {
  readonly kind: 'auth' | 'secret';
  /** Such as `team/`, and empty for the root namespace. */
  readonly namespace: string;
  /** The path including its namespace, such as `team/auth/ldap/`. */
  readonly path: string;
}

/** Returns the secrets engines and auth methods of all namespaces. */
export function readMounts(run: UpgradeRun, hasNamespaces: boolean): Promise<readonly Mount[]> {
  const call = { signal: run.call.signal };
  const report = longWait(run.vault.clock, run.call.onFailure);
  const readNamespace = async (leader: VaultClient, namespace: string): Promise<Mount[]> => {
    const vault = leader.withNamespace(namespace);
    report(() => `reading the mounts of ${namespace || 'the root namespace'}`);
    try {
      const mounts = [
        ...mountsOf(await vault.sys.mounts.list(call), 'secret', namespace),
        ...mountsOf(await vault.sys.auth.list(call), 'auth', namespace),
      ];
      const children = hasNamespaces ? (await vault.list('sys/namespaces', {}, call)).data.keys : [];
      for (const child of children) mounts.push(...(await readNamespace(leader, namespace + child)));
      return mounts;
    } catch (error) {
      const reason = whyClosed(error);
      if (reason === undefined) throw error;
      run.unchecked.add(`the mounts of the namespace ${namespace}: ${reason}`);
      return [];
    }
  };
  return onActiveNode(run.vault, run.call, leader => readNamespace(leader, ''));
}

/** Returns why a namespace serves no requests, or `undefined` if the error is not about the namespace. */
function whyClosed(error: unknown): string | undefined {
  if (isVaultError(error, 'NAMESPACE_SEALED')) return 'it is sealed. Unseal it with its own shares';
  const isLocked =
    error instanceof ServerError && error.errors.some(text => text.includes('namespace has been locked'));
  return isLocked ? 'it is locked' : undefined;
}

function mountsOf(table: MountTable, kind: Mount['kind'], namespace: string): Mount[] {
  const prefix = kind === 'auth' ? `${namespace}auth/` : namespace;
  return Object.entries(table).map(([path, info]) => ({ ...info, kind, namespace, path: prefix + path }));
}

/** A mount whose plugin is missing is still listed, and responds to every request with 404. */
export function isPluginMissing(mount: Mount): boolean {
  return mount.running_plugin_version === '' && !mount.running_sha256;
}
