import { VaultError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import type { SnapshotEntry } from '../../raft/archive/state-entries.ts';
import type { Kv2VersionInfo } from '../../secrets/routes.ts';
import { catchRecordError, damagedRecord, unknownLayout } from './errors.ts';
import { decryptRecord } from './keyring.ts';
import { parseConfig, parseMetadata } from './kv2-metadata.ts';
import { deriveNamesKey, metadataName, segmentsOf, versionName } from './kv2-names.ts';
import type { StoredMount } from './mounts.ts';
import type { UnsealedNamespace } from './namespaces.ts';
import { ProtobufMessage, readJson, readKey, textOf } from './record-parsers.ts';
import type { RecordReader } from './record-reader.ts';
import { childOf, parseData, type StoredKey, type StoredKv } from './stored-kv.ts';

/** KV v2 stores one metadata record for each secret, and one data record for each version. */
export async function storedKv2(
  reader: RecordReader,
  { prefix, keyring }: UnsealedNamespace,
  mount: StoredMount,
): Promise<StoredKv> {
  const mountPrefix = `${prefix}logical/${mount.info.uuid}/`;
  const base = `${mountPrefix}${mount.backendUuid}/`;

  async function read<Value>(
    name: string,
    parse: (record: string, plain: Uint8Array) => Value,
  ): Promise<Value | undefined> {
    const value = await reader.get(base + name);
    return value && parse(base + name, await decryptRecord(keyring, base + name, value));
  }

  // An engine that was never used may lack any of these.
  const namesKey = await deriveNamesKey((await read('policy/metadata', parseNamesKey)) ?? new Uint8Array());
  const salt = await read('salt', (_, plain) => textOf(plain));
  const isUpgraded = await read(
    'upgrading',
    (record, plain) => new ProtobufMessage(record, plain).number(2) !== 0,
  );
  if (!isUpgraded && (await reader.names(mountPrefix)).some(name => !(mountPrefix + name).startsWith(base)))
    throw unknownLayout(`${base}upgrading`, 'shows an unfinished upgrade from KV 1');

  const nameOf = (path: string) => metadataName(namesKey, mount.backendUuid, path);
  const decodeMetadata = async ({ key, value }: SnapshotEntry) =>
    parseMetadata(key, await decryptRecord(keyring, key, value));

  /**
   * Checks that this engine derives record names as `metadataName` does, since "not found" would otherwise be
   * wrong. Any one of its secrets is enough to check that.
   */
  async function checkNames(): Promise<undefined> {
    for await (const entries of reader.scan(`${base}metadata/`)) {
      for (const entry of entries) {
        const key = await catchRecordError(() => decodeMetadata(entry));
        if (key instanceof VaultError) continue;
        if (entry.key === base + (await nameOf(key.path))) return;
        throw unknownLayout(entry.key, 'is named by an unknown scheme');
      }
    }
  }

  return {
    mount,
    find: async path => (await read(await nameOf(path), parseMetadata)) ?? (await checkNames()),
    async findAll(folder) {
      const found: (StoredKey | VaultError)[] = [];
      for await (const entries of reader.scan(`${base}${await nameOf(folder)}/`))
        found.push(
          ...(await Promise.all(entries.map(entry => catchRecordError(() => decodeMetadata(entry))))),
        );
      if (found.length === 0) await checkNames();
      return found;
    },
    async list(folder) {
      const start = `${base}${await nameOf(folder)}/`;
      const names = new Map<string, string>();
      for await (const entries of reader.scan(start)) {
        for (const entry of entries) {
          // One secret of each subfolder is enough to learn its name.
          const child = childOf(entry.key.slice(start.length));
          if (names.has(child)) continue;
          names.set(
            child,
            childOf(
              segmentsOf((await decodeMetadata(entry)).path)
                .slice(segmentsOf(folder).length)
                .join('/'),
            ),
          );
        }
      }
      if (names.size === 0) await checkNames();
      return [...names.values()];
    },
    choose(key, choice) {
      const number = choice.version || (key.metadata?.current_version ?? 0);
      const found = key.metadata?.versions[number];
      if (found === undefined) return 'no such secret or version';
      const version = { ...found, version: number, custom_metadata: key.metadata?.custom_metadata ?? null };
      if (version.destroyed) return `version ${number} is destroyed`;
      const isDeleted = wasDeleted(version, reader.index.takenAtMs);
      if (isDeleted && choice.includeDeleted !== true)
        return `version ${number} was deleted at ${version.deletion_time}; "includeDeleted" reads it`;
      if (salt === undefined) throw unknownLayout(`${base}salt`, 'is missing');
      // `a%2F%2Fb` is stored as `a//b`, and listed as `a/b`.
      const path = segmentsOf(key.path).join('/');
      return { ...key, path, version, isDeleted, record: base + versionName(salt, key.path, number) };
    },
    async decode(record, value) {
      if (value === undefined) throw damagedRecord(record, 'is missing');
      return parseData(
        record,
        new ProtobufMessage(record, await decryptRecord(keyring, record, value)).text(1),
        true,
      );
    },
    config: () => read('config', parseConfig),
  };
}

function parseNamesKey(record: string, plain: Uint8Array): Uint8Array {
  try {
    const versions = propertiesOf(readJson(record, plain)['keys']);
    return readKey(record, propertiesOf(versions[1]).key);
  } finally {
    plain.fill(0);
  }
}

/**
 * Returns whether a version was deleted when the snapshot was taken. A later deletion time is a pending
 * expiry.
 */
function wasDeleted({ created_time, deletion_time }: Kv2VersionInfo, takenAtMs: number): boolean {
  if (deletion_time === '') return false;
  const endOfSecond = takenAtMs + 1000;
  // A repacked archive can be dated before its own content. Its time is unreliable then, so every deletion
  // time counts as a deletion.
  return Date.parse(deletion_time) < endOfSecond || Date.parse(created_time) >= endOfSecond;
}
