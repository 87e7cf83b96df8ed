import type { VaultClient } from '../../client.ts';
import { type ClientOrSession, clientOf } from '../../core/client-of.ts';
import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { pollUntil } from '../../core/poll.ts';
import { isBlocked } from '../../http/errors/intermediary.ts';
import { parseMark } from '../marks/key-mark.ts';
import { compareKeys } from './compare-keys.ts';
import { type ClusterKeys, type KeyStore, KeysExistError, keysExist } from './key-store.ts';
import { checkClusterKeys } from './parse-cluster-keys.ts';

/** What `prepare` writes where the keys will be. */
const reserved = { reserved_for: 'the keys of a cluster' } as const;

/** What is at the path now. `keys` is undefined where nothing or only the reservation is. */
interface Content {
  /** For check-and-set; 0 when there never was anything. */
  readonly version: number;
  readonly keys: ClusterKeys | undefined;
  readonly data?: Readonly<Record<string, unknown>>;
}

/**
 * Keeps the keys of a cluster in another Vault or OpenBao: in a KV engine of version 2, at one path. Every write uses
 * check-and-set, so that keys are never written over something else.
 *
 * `prepare` writes a reservation to the same path and reads it back. It refuses an engine that deletes versions after
 * some time.
 *
 * Wire: `POST /{kv2}/data/{path}`, `GET /{kv2}/data/{path}`. Token: create, update and read on that path. Retried: yes;
 * after a lost answer it reads first.
 *
 * @param source - A client or session of the other cluster, with a token. The cluster that the keys open cannot keep them: when it
 *   is sealed, nobody can read them. `rekeyCluster` refuses that.
 */
export function vaultKeyStore(source: ClientOrSession<VaultClient>, mount: string, path: string): KeyStore {
  const vault = clientOf(source);
  const kv = vault.kv(mount);
  const place = `${mount.replace(/\/+$/, '')}/${path.replace(/^\/+/, '')}`;
  const name = `${vault.nodes[0]} ${place}`;

  const look = async (): Promise<Content> => {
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

  /** Writes what may only take the place of a reservation, and returns when it can be read. */
  const write = async (data: ClusterKeys | typeof reserved, isThere: (now: Content) => boolean) => {
    for (let attempt = 1; ; attempt++) {
      const before = await look();
      if (isThere(before)) return;
      if (before.keys !== undefined) throw keysExist(name);
      try {
        const { deletion_time } = await kv.write(path, data, { cas: before.version });
        if (deletion_time !== '') {
          const problem = `the engine deletes this version at ${deletion_time}; set delete_version_after of ${place} to 0s`;
          throw new InvalidInputError(name, problem);
        }
        break;
      } catch (error) {
        // Someone else wrote at the same time, or the answer was lost and the write was not: look again.
        if (isVaultError(error, 'INVALID_INPUT') || attempt === 3) throw error;
        if (!isVaultError(error, 'CHECK_AND_SET_FAILED') && !isThere(await look())) throw error;
      }
    }
    // A standby may be a moment behind.
    await pollUntil(look, isThere, {
      clock: vault.clock,
      where: 'vaultKeyStore',
      timeoutMs: 10_000,
      intervalMs: 100,
      missing: () => `${name} does not return what was written`,
    });
  };

  let excluded: string | undefined;
  const refuseOwnCluster = async (): Promise<void> => {
    if (excluded === undefined) return;
    const status = await vault
      .withNamespace('')
      .sys.sealStatus()
      .catch((error: unknown) => {
        // A gateway may let only the secrets through.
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
      await refuseOwnCluster();
      const { keys, version } = await look();
      if (keys !== undefined) throw keysExist(name);
      await write(reserved, now => now.keys === undefined && now.version > version);
      if (version > 0) return;
      // That needed "create", and the keys will need "update". This write proves the right and changes nothing.
      await kv.write(path, reserved, { cas: 0 }).catch((error: unknown) => {
        if (!isVaultError(error, 'CHECK_AND_SET_FAILED')) throw error;
      });
    },
    async save(keys) {
      await refuseOwnCluster();
      await write(keys, now => now.keys !== undefined && compareKeys(keys, now.keys) === undefined);
    },
    async load() {
      return (await look()).keys;
    },
    async saveMark(mark) {
      const { keys, data, version } = await look();
      if (keys !== undefined) await kv.write(path, { ...data, mark: parseMark(mark) }, { cas: version });
    },
    async loadMark() {
      return parseMark((await look()).data?.['mark']);
    },
  };
}
