/** Some secrets engines keep state in other systems, which a restore does not roll back. */
import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/query-nodes.ts';
import { readIfAllowed } from '../../cluster/read-if-allowed.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import type { MountTable } from '../../sys/routes.ts';
import { type Engine, foldersOf } from './stored-tables.ts';

export interface ExternalState {
  readonly kind: 'users' | 'credentials' | 'keys' | 'certificates';
  /** It is empty if the snapshot has such engines, but their paths are unknown. */
  readonly mounts: readonly string[];
}

/** The type of an external plugin is its name in the catalog, such as `openbao-plugin-secrets-aws`. */
const engineTypes: readonly (readonly [ExternalState['kind'], RegExp])[] = [
  ['users', /(?:^|-)(?:database|ldap|openldap|ad)$/],
  [
    'credentials',
    /(?:^|-)(?:alicloud|aws|azure|consul|gcp|kubernetes|mongodbatlas|nomad|rabbitmq|terraform)$/,
  ],
  ['keys', /(?:^|-)(?:gcpkms|keymgmt)$/],
  ['certificates', /(?:^|-)pki$/],
];

interface Evidence {
  readonly snapshot: readonly Engine[] | undefined;
  readonly cluster: readonly Engine[] | undefined;
  readonly credentialFolders: ReadonlySet<string>;
}

/** Includes the cluster's engines, because a restore removes a newer one without revoking its leases. */
export async function findExternalState(
  leader: VaultClient,
  { snapshot, cluster, credentialFolders }: Evidence,
  signal: AbortSignal | undefined,
): Promise<ExternalState[]> {
  // Without unseal shares, the stored mount tables cannot be decrypted. Only the current mounts outside namespaces
  // are then named, and only if the token has `read` on `sys/mounts`.
  const engines = [...(snapshot ?? []), ...(cluster ?? (await requestEngines(leader, signal)))];
  const found = engineTypes.flatMap(([kind, types]): ExternalState[] => {
    const paths = engines.filter(({ type }) => types.test(type)).map(({ path }) => path);
    return paths.length > 0 ? [{ kind, mounts: [...new Set(paths)].sort() }] : [];
  });
  const known = engines.flatMap(({ folders }) => folders);
  const isComplete = [...credentialFolders].every(folder => known.some(one => folder.startsWith(one)));
  return isComplete ? found : [...found, { kind: 'credentials', mounts: [] }];
}

async function requestEngines(leader: VaultClient, signal: AbortSignal | undefined): Promise<Engine[]> {
  const mounts = await optionalRequest(
    leader,
    (node, call) => readIfAllowed<MountTable>(node, 'GET /sys/mounts', call),
    signal,
  );
  return Object.entries(mounts ?? {}).map(([path, mount]) => ({
    path,
    type: String(propertiesOf(mount).type),
    folders: foldersOf('', path, String(propertiesOf(mount).uuid)),
  }));
}
