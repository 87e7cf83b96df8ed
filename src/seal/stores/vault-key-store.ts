import type { VaultClient } from '../../client.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import { pollUntil } from '../../core/poll.ts';
import { isBlocked } from '../../http/ignore-failure.ts';
import { parseMark } from '../key-generation/key-mark.ts';
import { compareKeys } from './compare-keys.ts';
import { type ClusterKeys, type KeyStore, KeysExistError, keysExist } from './key-store.ts';
import { checkClusterKeys } from './parse-cluster-keys.ts';

/** The placeholder that `prepare` writes to the path of the keys. */
const reserved = { reserved_for: 'the keys of a cluster' } as const;

/** The current content of the path. `keys` is `undefined` if it is empty or holds only the reservation. */
interface Content {
  /** The version for check-and-set. It is 0 if the path was never written. */
  readonly version: number;
  readonly keys: ClusterKeys | undefined;
  readonly data?: Readonly<Record<string, unknown>>;
}

/**
 * Creates a key store that keeps the keys of a cluster in another Vault or OpenBao, at one path of a KV v2
 * engine. Every write uses check-and-set, so existing data is never overwritten.
 *
 * `prepare` writes a reservation to the same path and reads it back. It rejects an engine that has
 * `delete_version_after` set.
 *
 * Request: `POST /{kv2}/data/{path}`, `GET /{kv2}/data/{path}`. Permissions: create, update and read on that path.
 * Retries: yes; after a lost response, it reads the path before it writes again.
 *
 * @param source - An authenticated client or session of the other cluster. A cluster cannot store its own
 *   keys, because nobody can read them while it is sealed. `rekeyCluster` rejects such a store.
 *
 * @example
 * ```ts
 * import type { VaultClient } from '@org/vault-lifecycle';
 *
 * declare const otherCluster: VaultClient;
 *
 * const keyStore = vaultKeyStore(otherCluster, 'secret', 'clusters/prod');
 * await unsealNode(vault, storedShares(keyStore));
 * ```
 */
export function vaultKeyStore(source: ClientOrSession<VaultClient>, mount: string, path: string): KeyStore {
  rejectExtra('vaultKeyStore', arguments[3]);
  const vault = clientOf(source);
  const kv = vault.kv(mount);
  if (typeof mount !== 'string' || typeof path !== 'string')
    throw new InvalidInputError(
      'path',
      "must follow the mount, as in vaultKeyStore(vault, 'secret', 'clusters/prod')",
    );
  const place = `${mount.replace(/\/+$/, '')}/${path.replace(/^\/+/, '')}`;
  const name = `${vault.nodes[0]} ${place}`;

  const readContent = async (): Promise<Content> => {
    const found = await kv.read(path).catch((error: unknown) => {
      if (isVaultError(error, 'NOT_FOUND')) return undefined;
      throw error;
    });
    if (found === undefined) return { version: 0, keys: undefined };
    const { data, metadata } = found;
    if (data === null) {
      const problem = `version ${metadata.version} was deleted. If it had keys, undelete it; else delete the metadata of the path, or use another path`;
      throw new KeysExistError(name, problem);
    }
    const free = data['reserved_for'] === reserved.reserved_for;
    return {
      version: metadata.version,
      keys: free ? undefined : checkClusterKeys(data, name),
      data,
    };
  };

  /** Writes `data`, which may replace only a reservation, and returns when it can be read back. */
  const write = async (data: ClusterKeys | typeof reserved, isWritten: (now: Content) => boolean) => {
    for (let attempt = 1; ; attempt++) {
      const before = await readContent();
      if (isWritten(before)) return;
      if (before.keys !== undefined) throw keysExist(name);
      try {
        const { deletion_time } = await kv.write(path, data, { cas: before.version });
        if (deletion_time !== '') {
          const problem = `the engine deletes this version at ${deletion_time}; set delete_version_after of ${place} to 0s`;
          throw new InvalidInputError(name, problem);
        }
        break;
      } catch (error) {
        // Someone else wrote concurrently, or the write was applied and its response was lost. Read the path
        // again.
        if (isVaultError(error, 'INVALID_INPUT') || attempt === 3) throw error;
        if (!isVaultError(error, 'CHECK_AND_SET_FAILED') && !isWritten(await readContent())) throw error;
      }
    }
    // A standby may not have the write yet.
    await pollUntil(readContent, isWritten, {
      clock: vault.clock,
      where: 'vaultKeyStore',
      timeoutMs: 10_000,
      intervalMs: 100,
      missing: () => `${name} does not return what was written`,
    });
  };

  let excluded: string | undefined;
  const rejectOwnCluster = async (): Promise<void> => {
    if (excluded === undefined) return;
    const status = await vault
      .withNamespace('')
      .sys.sealStatus()
      .catch((error: unknown) => {
        // A gateway may allow only the paths of secrets.
        if (isBlocked(error)) return undefined;
        throw error;
      });
    if (status?.cluster_id !== excluded) return;
    throw new InvalidInputError(
      name,
      'is inside the cluster that the keys unseal, so nobody could read them after a restart; use a client of another cluster',
    );
  };

  return {
    name,
    async excludeCluster(clusterId) {
      excluded = clusterId;
    },
    async prepare() {
      await rejectOwnCluster();
      const { keys, version } = await readContent();
      if (keys !== undefined) throw keysExist(name);
      await write(reserved, now => now.keys === undefined && now.version > version);
      if (version > 0) return;
      // The first write needed "create", but saving the keys will need "update". This write tests that
      // capability, and its failing check-and-set changes nothing.
      await kv.write(path, reserved, { cas: 0 }).catch((error: unknown) => {
        if (!isVaultError(error, 'CHECK_AND_SET_FAILED')) throw error;
      });
    },
    async save(keys) {
      await rejectOwnCluster();
      await write(keys, now => now.keys !== undefined && compareKeys(keys, now.keys) === undefined);
    },
    async load() {
      return (await readContent()).keys;
    },
    async saveMark(mark) {
      const { keys, data, version } = await readContent();
      if (keys !== undefined) await kv.write(path, { ...data, mark: parseMark(mark) }, { cas: version });
    },
    async loadMark() {
      return parseMark((await readContent()).data?.['mark']);
    },
  };
}
